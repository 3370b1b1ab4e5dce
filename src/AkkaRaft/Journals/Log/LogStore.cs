using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Dispatch;

namespace AkkaRaft.Journals;

/// <summary>
/// The log of one data folder, for all groups of one ActorSystem. The plug-in opens it for the first replay; it closes
/// when the last group has left.
/// </summary>
internal sealed class LogStore(IDiskFolder folder, SegmentLogOptions options, Func<ulong> entropy)
{
    /// <summary>A disk that stands must not hold up the end of a node.</summary>
    static readonly TimeSpan LongestClose = TimeSpan.FromSeconds(1);

    // By the beginning of their persistence ids.
    readonly Dictionary<string, LogGroup> _groups = new(StringComparer.Ordinal);

    readonly ConcurrentQueue<LogGroup> _leaving = [];

    IDisposable? _lock;
    bool _isOpening;
    int _readErrors;

    /// <summary>Whoever uses <see cref="Log"/> or the groups holds it.</summary>
    public Lock Gate { get; } = new();

    /// <summary>Null before it is opened, and after it was closed.</summary>
    public SegmentLog? Log { get; private set; }

    /// <summary>Says of a group in the log, by owner and number, whether its data is needed no more.</summary>
    public Func<string, ulong, bool> IsAbandoned { get; init; } = (_, _) => false;

    /// <summary>For messages.</summary>
    public string Path => folder.Path;

    /// <summary>A group that uses the log. The first one brings the lock of the folder.</summary>
    public void Join(LogGroup group, Func<IDisposable?> takeLock)
    {
        lock (Gate)
        {
            if (_groups.Count == 0) _lock ??= takeLock();
            _groups[NodeJournal.PersistenceIdsOf(group.Owner)] = group;
            if (Log is { } log) Forget(log.Contents);
        }
    }

    /// <summary>Call it after the group's journals have ended.</summary>
    public void Leave(LogGroup group)
    {
        _leaving.Enqueue(group);
        // Else the plug-in lets it go when its disk has answered.
        if (!Gate.TryEnter(LongestClose)) return;
        try
        {
            LetGo();
        }
        finally
        {
            Gate.Exit();
        }
    }

    /// <summary>
    /// Frees the room of a group that has left, and whose data counts nowhere. A log with data of others does that with
    /// its next write; else its files go now, since that write needs room, too.
    /// </summary>
    public void Discard(string owner, Func<IDisposable> takeLock)
    {
        lock (Gate)
        {
            if (Log is { } log) Forget(log.Contents);
            if (_groups.Count > 0 || _isOpening) return;
            using var held = takeLock();
            var found = LogScan.Read(folder);
            found.Close();
            if (found.Contents.Streams.Any(stream => found.Contents.Groups.GetValueOrDefault(stream.Group) != owner))
                return;
            foreach (var name in found.Unused.Concat(found.Segments.Select(one => one.Name))) folder.Delete(name);
        }
    }

    /// <summary>Hold the gate. Lets those go who have left; behind the last one the log closes.</summary>
    public void LetGo()
    {
        if (_leaving.IsEmpty) return;
        while (_leaving.TryDequeue(out var group))
        {
            var ids = NodeJournal.PersistenceIdsOf(group.Owner);
            if (ReferenceEquals(_groups.GetValueOrDefault(ids), group)) _groups.Remove(ids);
        }

        if (_groups.Count == 0 && !_isOpening) Close();
    }

    /// <summary>The plug-in has ended: nobody hears any more what the disk answers.</summary>
    public void Abandon()
    {
        lock (Gate)
        {
            _isOpening = false;
            LetGo();
            if (_groups.Count == 0) Close();
        }
    }

    /// <summary>Hold the gate. Finds group and stream name of a persistence id.</summary>
    public bool TryFind(string persistenceId, [NotNullWhen(true)] out LogGroup? group, out string stream)
    {
        var end = persistenceId.LastIndexOf('/') + 1;
        stream = persistenceId[end..];
        return _groups.TryGetValue(persistenceId[..end], out group);
    }

    /// <summary>Hold the gate. Opens the log anew if it has failed.</summary>
    public void Open(Action<Action> later, Action<Exception?> done)
    {
        if (_groups.Count == 0)
        {
            // Another process may have the folder by now.
            done(new ObjectDisposedException(nameof(LogStore)));
            return;
        }

        Log?.Dispose();
        Log = null;
        _isOpening = true;
        DiskWait.Begin();
        try
        {
            SegmentLog.Open(folder, options, entropy, later, (log, failure) => Opened(log, failure, done), Read);
        }
        finally
        {
            DiskWait.End();
        }
    }

    void Opened(SegmentLog? log, Exception? failure, Action<Exception?> done)
    {
        _isOpening = false;
        Log = log;
        if (_groups.Count == 0)
        {
            Close();
            failure ??= new ObjectDisposedException(nameof(LogStore));
        }
        else if (log is not null)
        {
            Forget(log.Contents);
        }

        done(failure);
    }

    /// <summary>Why the log lacks all of a group that had data there; null if it does not.</summary>
    public string? WhyLost(LogGroup group, LogContents contents) =>
        group.HasBegun && !contents.Groups.ContainsKey(group.Number)
            ? $"the log in {Path} has nothing of {group.Owner}, whose folder says that its data is there"
            : null;

    /// <summary>
    /// Opening writes to the log. So it is refused unless some group can go on: what is missing may still be put back.
    /// </summary>
    LogScan Read()
    {
        var found = LogScan.Read(folder, Forget);
        var refusal = Refusal(found);
        // A read error may pass, and a repair discards what it hides.
        _readErrors = found.ReadError is null ? 0 : _readErrors + 1;
        var isLoss = refusal is not null || found.Contents.Streams.Any(stream => stream.Damage is not null);
        if (found.ReadError is { } error && isLoss
            && (refusal is not null || _readErrors < ReadErrorException.MaxAttempts)) refusal = error;
        if (refusal is null) return found;
        found.Close();
        throw refusal;
    }

    Exception? Refusal(LogScan found)
    {
        var lost = found.LostEnd ?? (found.HasBatches ? null : "no file of it is there");
        if (found.Contents.Groups.Count == 0 && !_groups.Values.Any(group => group.HasBegun)) return null;
        if (lost is null)
        {
            var damages = _groups.Values.Select(group => WhyCannotStart(group, found.Contents)).ToList();
            return damages.Contains(null) ? null : new JournalRefusedException(damages[0]!, WaysOut.OfCorruption);
        }

        return _groups.Values.Any(group => group.ReadVote() is { State.Basis.IsOnlyVoter: false })
            ? null
            : new JournalRefusedException($"The newest part of the log in {Path} is missing or damaged: {lost}",
                WaysOut.OfLostEnd);
    }

    string? WhyCannotStart(LogGroup group, LogContents contents)
    {
        var (term, log) = (DamageOf("term"), WhyLost(group, contents) ?? DamageOf("log"));
        if ((term ?? log) is not { } damage || group.IsOffline) return null;
        if (group.ReadVote() is not { State: var state }) return damage;
        // With a floor, a repair has begun: the log may have been written again behind the damage.
        return state is { Basis.IsOnlyVoter: true, Floor: null } ? log : null;

        string? DamageOf(string name) =>
            contents.Streams.FirstOrDefault(stream => stream.Group == group.Number && stream.Name == name)?.Damage;
    }

    // Another number of a group that runs here is of an earlier node, whose folder was emptied. But that is believed
    // only if the log knows the new number or need not: else the number in the folder may be the wrong one.
    void Forget(LogContents contents) => contents.Remove((owner, number) =>
        _groups.TryGetValue(NodeJournal.PersistenceIdsOf(owner), out var known)
            ? known.Number != number && WhyLost(known, contents) is null
            : IsAbandoned(owner, number));

    void Close()
    {
        Log?.Dispose();
        Log = null;
        _lock?.Dispose();
        _lock = null;
    }
}
