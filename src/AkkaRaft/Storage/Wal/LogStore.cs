using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;
using AkkaRaft.Dispatch;
using AkkaRaft.Journals;
using AkkaRaft.Serialization;

namespace AkkaRaft.Storage;

/// <summary>
/// The log of one data folder, for all groups of one ActorSystem. The plug-in opens it for the first replay; it closes
/// when the last group has left.
/// </summary>
internal sealed class LogStore(IDiskFolder folder, SegmentLogOptions options, Func<ulong> entropy)
{
    /// <summary>A disk that stands must not hold up the end of a node.</summary>
    static readonly TimeSpan LongestClose = TimeSpan.FromSeconds(1);

    /// <summary>A read error may pass, and a repair discards what it hides: it must last so long.</summary>
    static readonly TimeSpan ReadErrorPatience = TimeSpan.FromSeconds(1);

    // By the beginning of their persistence ids.
    readonly Dictionary<string, LogGroup> _groups = new(StringComparer.Ordinal);

    readonly ConcurrentQueue<LogGroup> _leaving = [];

    // Since the log was last opened successfully.
    readonly HashSet<(int Segment, int At)> _failedWrites = [];

    // The first one while the log is being opened. No refusal is final that may rest on it.
    IOException? _readError;
    IDisposable? _lock;
    bool _isOpening;
    TimeSpan? _readErrorSince;

    /// <summary>Whoever uses <see cref="Log"/> or the groups holds it.</summary>
    public Lock Gate { get; } = new();

    /// <summary>Null before it is opened, and after it was closed.</summary>
    public SegmentLog? Log { get; private set; }

    /// <summary>Says of a group in the log, by owner and number, whether its data is needed no more.</summary>
    public Func<string, ulong, bool> IsAbandoned { get; init; } = (_, _) => false;

    public TimeProvider Time { get; init; } = TimeProvider.System;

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
            SegmentLog.Open(folder, options, entropy, later, (log, failure) => Opened(log, failure, done), Read,
                _failedWrites);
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
            _failedWrites.Clear();
            Forget(log.Contents);
        }

        done(failure);
    }

    /// <summary>Why the log lacks all of a group that had data there; null if it does not.</summary>
    public string? WhyLost(LogGroup group, LogContents contents) =>
        group.HasBegun && !contents.Groups.ContainsKey(group.Number)
            ? $"the write-ahead log in {Path} has no data of {group.Owner}, whose folder says that its data is there"
            : null;

    /// <summary>
    /// Opening writes to the log. So it is refused unless some group can go on: what is missing may still be put back.
    /// </summary>
    LogScan Read()
    {
        var found = LogScan.Read(folder, Forget, _failedWrites);
        _readError = found.ReadError;
        var refusal = Refusal(found);
        var now = Time.GetElapsedTime(0);
        _readErrorSince = found.ReadError is null ? null : _readErrorSince ?? now;
        var mayPass = now - _readErrorSince < ReadErrorPatience
            && (found.HasLoss || _groups.Values.Any(group => WhyLost(group, found.Contents) is not null));
        if (_readError is { } error && (refusal is not null || mayPass)) refusal = error;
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
            return damages.Contains(null) ? null : new JournalRefusedException(damages[0]!, Remedies.OfCorruption);
        }

        // Going on makes the loss permanent for all groups of the log, so offline work never does.
        var repairing = _groups.Values.Where(group => VoteOf(group) is { State.Basis.IsOnlyVoter: false }).ToList();
        return repairing.Exists(group => !group.IsOffline) ? null : new JournalRefusedException(
            $"The end of the write-ahead log in {Path} is missing or corrupt: {lost}", repairing.Count == 0
                ? Remedies.OfLostEnd
                : "Start the node: it repairs itself from its peers, and recover can read its data afterwards.");
    }

    string? WhyCannotStart(LogGroup group, LogContents contents)
    {
        var (term, log) = (DamageOf("term"), WhyLost(group, contents) ?? DamageOf("log"));
        if ((term ?? log) is not { } damage || group.IsOffline) return null;
        if (VoteOf(group) is not { State: var state }) return damage;
        return state is { Basis.IsOnlyVoter: true } && !IsRewritten(StreamOf("log")) ? log : null;

        string? DamageOf(string name) => StreamOf(name)?.Damage;

        EventStream? StreamOf(string name) =>
            contents.Streams.FirstOrDefault(stream => stream.Group == group.Number && stream.Name == name);
    }

    VoteCopy? VoteOf(LogGroup group)
    {
        try
        {
            return group.ReadVote();
        }
        catch (Exception unusable) when (unusable is IOException or UnauthorizedAccessException
            or InvalidDataException or SerializationException)
        {
            _readError ??= unusable as IOException;
            return null;
        }
    }

    // A repair has written the log again behind the damage, and the old events are not deleted yet.
    static bool IsRewritten(EventStream? log) => log?.Damage is not null
        && log.Events[log.IndexFrom(log.MissingTo + 1)..].ToArray().Any(place =>
            place.TryRead(new byte[place.Length], out var record)
            && EventRecord.Read(record).Manifest == RaftJournalSerializer.LogRestartedManifest);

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
        // Another process may write to the folder from now on.
        _failedWrites.Clear();
        _lock?.Dispose();
        _lock = null;
    }
}
