using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;
using AkkaRaft.Dispatch;
using AkkaRaft.Serialization;

namespace AkkaRaft.Storage;

/// <summary>
/// Shares the WAL of one data folder among the groups of an ActorSystem. The plug-in opens it for the first replay; it
/// is closed when the last group has left.
/// </summary>
internal sealed class WalStore(IDiskFolder folder, SegmentLogOptions options, Func<ulong> entropy)
{
    /// <summary>A hung disk must not block a node's shutdown.</summary>
    static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// A read error may be transient, and a repair discards the unreadable data. So it must first persist this long.
    /// </summary>
    static readonly TimeSpan ReadErrorGrace = TimeSpan.FromSeconds(1);

    // The groups that use the WAL, by the prefix of their persistence ids.
    readonly Dictionary<string, WalGroup> _groups = new(StringComparer.Ordinal);

    readonly ConcurrentQueue<WalGroup> _leaving = [];

    // The first read error while the WAL is being opened. A refusal to open that it may have caused is not final.
    IOException? _readError;
    IDisposable? _lock;
    bool _isOpening;
    TimeSpan? _readErrorSince;

    /// <summary>The lock for <see cref="Log" /> and the groups.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The open WAL; null before it is opened, and after it was closed.</summary>
    public SegmentLog? Log { get; private set; }

    /// <summary>Whether the data of a group, given by owner and number, is no longer needed.</summary>
    public Func<string, ulong, bool> IsAbandoned { get; init; } = (_, _) => false;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The WAL's folder, for error messages.</summary>
    public string Path => folder.Path;

    /// <summary>Adds a group. The first one locks the WAL's folder.</summary>
    public void Join(WalGroup group, Func<IDisposable?> takeLock)
    {
        lock (Gate)
        {
            if (_groups.Count == 0) _lock ??= takeLock();
            _groups[PersistenceIds.PrefixOf(group.Owner)] = group;
            if (Log is { } log) Forget(log.Contents);
        }
    }

    /// <summary>Removes a group. Call it after the group's journals have stopped.</summary>
    public void Leave(WalGroup group)
    {
        _leaving.Enqueue(group);
        // If the lock is not free, the plug-in removes the group when its disk call returns.
        if (!Gate.TryEnter(CloseTimeout)) return;
        try
        {
            RemoveLeavers();
        }
        finally
        {
            Gate.Exit();
        }
    }

    /// <summary>
    /// Frees the space of a group that has left and whose data is abandoned. If the WAL has other groups' data, its
    /// next write does that. Otherwise its files are deleted now, since that write would need space too.
    /// </summary>
    public void Discard(string owner, Func<IDisposable> takeLock)
    {
        lock (Gate)
        {
            if (Log is { } log) Forget(log.Contents);
            if (_groups.Count > 0 || _isOpening) return;
            using var held = takeLock();
            var found = WalScan.Read(folder);
            found.Close();
            // What cannot be read may be another group's.
            if (found.HasLoss || found.ReadError is not null) return;
            if (found.Contents.Streams.Any(stream => found.Contents.Groups.GetValueOrDefault(stream.Group) != owner))
                return;
            foreach (var name in found.Unused.Concat(found.Segments.Select(one => one.Name))) folder.Delete(name);
        }
    }

    /// <summary>Removes the groups that have left, and closes the WAL after the last. Needs the lock.</summary>
    public void RemoveLeavers()
    {
        if (_leaving.IsEmpty) return;
        while (_leaving.TryDequeue(out var group))
        {
            var ids = PersistenceIds.PrefixOf(group.Owner);
            if (ReferenceEquals(_groups.GetValueOrDefault(ids), group)) _groups.Remove(ids);
        }

        if (_groups.Count == 0 && !_isOpening) Close();
    }

    /// <summary>The plug-in has stopped, so disk operations in flight will never report back.</summary>
    public void Abandon()
    {
        lock (Gate)
        {
            _isOpening = false;
            RemoveLeavers();
            if (_groups.Count == 0) Close();
        }
    }

    /// <summary>Finds the group and stream name of a persistence id. Needs the lock.</summary>
    public bool TryFind(string persistenceId, [NotNullWhen(true)] out WalGroup? group, out string stream)
    {
        var end = persistenceId.LastIndexOf('/') + 1;
        stream = persistenceId[end..];
        return _groups.TryGetValue(persistenceId[..end], out group);
    }

    /// <summary>Opens the WAL, or reopens it after a failure. Needs the lock.</summary>
    public void Open(Action<Action> later, Action<Exception?> done)
    {
        if (_groups.Count == 0)
        {
            // Another process may have the folder by now.
            done(new ObjectDisposedException(nameof(WalStore)));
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
            failure ??= new ObjectDisposedException(nameof(WalStore));
        }
        else if (log is not null)
        {
            Forget(log.Contents);
        }

        done(failure);
    }

    /// <summary>The error if the WAL has lost all data of a group; else null.</summary>
    public string? WhyLost(WalGroup group, WalContents contents) =>
        group.HasBegun && !contents.Groups.ContainsKey(group.Number)
            ? $"the write-ahead log in {Path} has no data of {group.Owner}, whose folder says that its data is there"
            : null;

    /// <summary>
    /// Scans the WAL. Opening writes to it, so that is refused unless some group can start: until then, an operator can
    /// still put the missing files back.
    /// </summary>
    WalScan Read()
    {
        var found = WalScan.Read(folder, Forget);
        _readError = found.ReadError;
        var refusal = Refusal(found);
        var now = Time.GetElapsedTime(0);
        _readErrorSince = found.ReadError is null ? null : _readErrorSince ?? now;
        var mayBeTransient = now - _readErrorSince < ReadErrorGrace
            && (found.HasLoss || _groups.Values.Any(group => WhyLost(group, found.Contents) is not null));
        if (_readError is { } error && (refusal is not null || mayBeTransient)) refusal = error;
        if (refusal is null) return found;
        found.Close();
        throw refusal;
    }

    Exception? Refusal(WalScan found)
    {
        var lost = found.LostEnd ?? (found.HasBatches ? null : "it has no segment file");
        if (found.Contents.Groups.Count == 0 && !_groups.Values.Any(group => group.HasBegun)) return null;
        if (lost is null)
        {
            var reasons = _groups.Values.Select(group => WhyCannotStart(group, found.Contents)).ToList();
            return reasons.Contains(null) ? null : new JournalRefusedException(reasons[0]!, Remedies.OfCorruption);
        }

        // Opening makes the loss permanent for all groups of the WAL, so offline work never does it.
        var repairing = _groups.Values.Where(group => VoteOf(group) is { State.Basis.IsOnlyVoter: false }).ToList();
        return repairing.Exists(group => !group.IsOffline) ? null : new JournalRefusedException(
            $"The end of the write-ahead log in {Path} is missing or corrupt: {lost}", repairing.Count == 0
                ? Remedies.OfLostEnd
                : "Start the node: it repairs itself from its peers, and recover can read its data afterwards.");
    }

    string? WhyCannotStart(WalGroup group, WalContents contents)
    {
        var logStream = contents.Find(group.Number, JournalKind.Log);
        var log = WhyLost(group, contents) ?? logStream?.Corruption;
        var corruption = contents.Find(group.Number, JournalKind.Term)?.Corruption ?? log;
        if (corruption is null || group.IsOffline) return null;
        if (VoteOf(group) is not { State: var state }) return corruption;
        return state is { Basis.IsOnlyVoter: true } && !IsRewritten(logStream) ? log : null;
    }

    VoteCopy? VoteOf(WalGroup group)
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

    // Whether a repair has rewritten the log after the corruption; the old events are just not deleted yet.
    static bool IsRewritten(EventStream? log) => log?.Corruption is not null
        && log.Events[log.IndexFrom(log.MissingTo + 1)..].ToArray().Any(location =>
            location.TryRead(out var record)
            && EventRecord.Read(record).Manifest == RaftJournalSerializer.LogRestartedManifest);

    // If a running group has another number in the WAL, that data is of an earlier node whose folder was emptied. Trust
    // this only if the WAL has the new number, or the group has not written yet: otherwise the marker file may be
    // wrong.
    void Forget(WalContents contents) => contents.Remove((owner, number) =>
        _groups.TryGetValue(PersistenceIds.PrefixOf(owner), out var known)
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
