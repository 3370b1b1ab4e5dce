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
            if (Log is { } log) Forget(log);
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
            if (Log is { } log) Forget(log);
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
            Forget(log);
        }

        done(failure);
    }

    /// <summary>Nothing is written to a log without its end: what is missing may still be put back.</summary>
    LogScan Read()
    {
        var found = LogScan.Read(folder, Abandoned);
        var lost = found.LostEnd ?? (found.Last is null ? "no file of it is there" : null);
        if (lost is null || (found.Contents.Groups.Count == 0 && !_groups.Values.Any(group => group.HasBegun)))
            return found;
        found.Close();
        throw new JournalRefusedException($"The newest part of the log in {Path} is missing or damaged: {lost}",
            "Put back a copy of the whole data-dir that was made after the process last ran. Or remove its nodes from "
            + "their groups, empty the whole data-dir, and add them again.");
    }

    void Forget(SegmentLog log) => log.Contents.Remove(Abandoned);

    bool Abandoned(string owner, ulong number) =>
        _groups.TryGetValue(NodeJournal.PersistenceIdsOf(owner), out var known) ? known.Number != number
            : IsAbandoned(owner, number);

    void Close()
    {
        Log?.Dispose();
        Log = null;
        _lock?.Dispose();
        _lock = null;
    }
}
