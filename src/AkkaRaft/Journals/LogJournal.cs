using Akka.Actor;
using Akka.Persistence;
using AkkaRaft.Storage;

namespace AkkaRaft.Journals;

/// <summary>
/// The persistent actor that stores a node's log (Raft figure 2). Entries that arrive during a write are batched into
/// the next event. A truncation and the entries that follow it are one event, so no crash can separate them (B30).
/// Events that a snapshot covers are deleted a few at a time between the writes, so that no write waits long.
/// </summary>
internal sealed class LogJournal(ClusterId cluster, GroupId group, NodeId node, JournalOptions options)
    : NodeJournal(JournalKind.Log, PersistenceIds.Of(JournalKind.Log, cluster, group, node), options)
{
    const int MaxDeleted = 20;

    /// <summary>Bounds one deletion: a database reads what it deletes, and the next write waits for that.</summary>
    const long MaxDeletedBytes = 2 * 1024 * 1024;

    /// <summary>Under constant writes each deletion removes more than was added since the last.</summary>
    const int WritesBetweenDeletions = MaxDeleted / 2;
    const long BytesBetweenDeletions = MaxDeletedBytes / 2;

    /// <summary>
    /// The deletion rate, unless the log grows faster. Deletion may read from the disk that writes need.
    /// </summary>
    const double DeletedBytesPerSecond = 16 * 1024 * 1024;

    readonly JournalOptions _options = options;

    // The requests that wait to be written, in order. Consecutive appends share one AppendQueue.
    readonly Queue<object> _requests = [];

    // The stored events that are not deleted yet, oldest first.
    readonly Queue<StoredEvent> _events = [];

    AppendQueue? _lastAppends;
    (LogIndex UpTo, long Before) _deletable;
    (int Writes, long Bytes) _sinceDeletion;
    bool _deleting;
    bool _keepsOldData;

    // The last event whose deletion was requested, and the last one that is gone.
    (long Requested, long Done) _deleted;
    LogIndex _lastStored;
    TimeSpan _nextDeletion;
    long _lastWriteId = -1;

    SalvagingReplay? _replay = new();

    // The log's terms and bounds as they will be after all requested writes.
    LogOutline _outline = new();
    StorageId? _storage;
    ulong? _history;
    ulong _lastStart;

    public static Props Props(ClusterId cluster, GroupId group, NodeId node, JournalOptions options) =>
        Akka.Actor.Props.Create(typeof(LogJournal), cluster, group, node, options);

    protected override void Replay(JournalEvent stored)
    {
        if (_replay!.Add(stored, LastSequenceNr) is { } reason) throw Unreadable(reason);
        Remember(stored);
    }

    protected override void Miss(MissingEvents missing)
    {
        _replay!.Miss(missing);
        _events.Enqueue(new StoredEvent(LastSequenceNr, LogIndex.Zero, IsBoundary: false) { First = LogIndex.Zero });
    }

    protected override object Recovered()
    {
        // From now on the node holds the entries.
        if (_replay!.End(out var found) is { } reason) throw Unreadable(reason);
        (_storage, _history) = (found.Storage, found.History);
        _outline = _replay.Result.Outline;
        _lastStart = _replay.Result.Start;
        _replay = null;
        return found;
    }

    protected override ulong LastStart => _lastStart;

    protected override void WriteStartId(Action then)
    {
        var compacted = CompactedTo(_outline.Base);
        Write(compacted, null, () =>
        {
            Remember(compacted);
            then();
        });
    }

    protected override bool Request(object message)
    {
        switch (message)
        {
            case CreateLog create:
                Create(create);
                return true;
            case AppendToLog append:
                Append(append);
                return true;
            case RestartLog restart:
                Restart(restart);
                return true;
            case CompactLog compact:
                Compact(compact);
                return true;
            case KeepHistory keep:
                // Stores the recovery epoch in an event that compacts nothing. Each later compaction repeats it.
                _history = keep.History;
                Enqueue(CompactedTo(_outline.Base));
                return true;
            case RewriteLog rewrite:
                Rewrite(rewrite);
                return true;
            case KeepOldData or ReleaseOldData:
                _keepsOldData = message is KeepOldData;
                return true;
            case PurgeLog purge:
                Purge(purge);
                return true;
            case DeleteMessagesSuccess deleted:
                _deleting = false;
                _deleted.Done = Math.Max(_deleted.Done, deleted.ToSequenceNr);
                return true;
            case DeleteMore:
                return true;
            case DeleteMessagesFailure failed:
                // The next deletion includes these events.
                _deleting = false;
                _deletable = default;
                Context.Parent.Tell(new CompactionFailed(failed.ToSequenceNr, failed.Cause), Self);
                return true;
            default:
                return false;
        }
    }

    protected override void WriteNext()
    {
        if (_options.DeletionIsFree) DeleteSome();
        else if (_deleting || (IsDeletionDue && DeleteSome())) return;
        switch (_requests.TryPeek(out var next) ? next : null)
        {
            case AppendQueue appends:
                var batch = appends.Take();
                if (appends.IsEmpty) Dequeue();
                // The ack names the write, so after a truncation it cannot be taken for that of another entry at the
                // same index (B38).
                var persisted = new EntriesPersisted(batch.WriteId, batch.Entries[^1].Id);
                Store(new EntriesAppended(batch.Previous, batch.Entries), new Written(persisted, batch));
                break;
            case CreateLog create:
                Dequeue();
                Store(new LogStarted(create.Storage) { Start = ThisStart }, new LogCreated(create.Storage));
                break;
            case RestartLog restart:
                Dequeue();
                Store(new LogRestarted(restart.Base), new EntriesPersisted(restart.WriteId, restart.Base));
                break;
            case CompactLog compact:
                Dequeue();
                if (_events.FirstOrDefault(stored => !stored.IsBoundary) is { SequenceNr: > 0 } oldest
                    && oldest.Last <= compact.UpTo.Index) Store(CompactedTo(compact.UpTo), null);
                else WriteNext();
                break;
            case LogCompacted compacted:
                Dequeue();
                Store(compacted, compacted.History is { } history ? new HistoryKept(history) : null);
                break;
            case Boundary boundary:
                Dequeue();
                Store(CompactedTo(boundary.Base), null);
                break;
            case Rewritten done:
                Dequeue();
                Context.Parent.Tell(done, Self);
                WriteNext();
                break;
            case null when _options.DeletionIsFree:
                break;
            case null:
                var wait = _nextDeletion - _options.Time.GetElapsedTime(0);
                if (wait <= TimeSpan.Zero) DeleteSome();
                else if (MayDelete) Timers.StartSingleTimer(nameof(DeleteMore), new DeleteMore(), wait);
                break;
        }
    }

    protected override void DropQueue()
    {
        _requests.Clear();
        _lastAppends = null;
        _deletable = default;
    }

    void Create(CreateLog create)
    {
        if (_storage is not null) Invariant.Broken($"the log of storage {_storage} cannot be created again");
        _storage = create.Storage;
        Enqueue(create);
    }

    void Append(AppendToLog request)
    {
        Check(request.WriteId);
        if (_outline.WhyNot(request.Previous, request.Entries) is { } reason) Invariant.Broken(reason);
        _outline.Replace(request.Previous, request.Entries);
        if (_lastAppends is null)
        {
            var appends = new AppendQueue(_options.MaxEventBytes);
            Enqueue(appends);
            _lastAppends = appends;
        }

        _lastAppends.Add(request);
    }

    void Restart(RestartLog request)
    {
        Check(request.WriteId);
        _outline.Restart(request.Base);
        Enqueue(request);
    }

    // Replaces the log in a repair. A crash midway leaves a shorter log, which is safe: the VoteFloor, the last entry
    // that the node may have acknowledged, is already stored.
    void Rewrite(RewriteLog request)
    {
        (_storage, _keepsOldData) = (request.Storage, true);
        Restart(new RestartLog(_lastWriteId + 1, request.Base));
        Enqueue(CompactedTo(request.Base));
        if (request.Entries.Count > 0) Append(new AppendToLog(_lastWriteId + 1, request.Base, request.Entries));
        Enqueue(Rewritten.Instance);
        // The node's own write ids are still unused.
        _lastWriteId = -1;
    }

    void Compact(CompactLog request)
    {
        if (!_outline.Contains(request.UpTo))
            Invariant.Broken($"the log cannot be compacted to {request.UpTo}, which is not between {_outline.Base} "
                + $"and {_outline.Last}");
        _outline.CompactTo(request.UpTo);
        Enqueue(request);
    }

    void Purge(PurgeLog request)
    {
        if (_deleted.Done < _deleted.Requested || _events.Any(stored => stored.First <= request.Index))
        {
            // A log that has restarted at a snapshot has had no compaction since, and only that deletes events.
            if (!MayDelete && !_deleting && !_keepsOldData) Enqueue(new Boundary(_outline.Base));
            Context.Parent.Tell(new StorePurged(request.Index, PurgeOutcome.Working, "It deletes its old log."), Self);
        }
        else if (_options.DeletionIsFree)
        {
            Journal.Tell(new PurgeSegments(PersistenceId, request, Context.Parent), Self);
        }
        else
        {
            Context.Parent.Tell(new StorePurged(request.Index, PurgeOutcome.Done,
                "Its log is in a database, whose own files and backups may keep the deleted rows."), Self);
        }
    }

    LogCompacted CompactedTo(EntryId upTo) => new(_storage!.Value, upTo) { History = _history, Start = ThisStart };

    void Check(long writeId)
    {
        if (_storage is null) Invariant.Broken("a log is created before entries are appended");
        if (writeId <= _lastWriteId) Invariant.Broken($"write {writeId} comes after write {_lastWriteId}");
        _lastWriteId = writeId;
    }

    void Enqueue(object request)
    {
        _requests.Enqueue(request);
        _lastAppends = null;
    }

    void Dequeue()
    {
        if (ReferenceEquals(_requests.Dequeue(), _lastAppends)) _lastAppends = null;
    }

    void Store(JournalEvent stored, object? acknowledgement)
    {
        _sinceDeletion.Writes++;
        Write(stored, acknowledgement, () => Remember(stored));
    }

    void Remember(JournalEvent stored)
    {
        switch (stored)
        {
            case LogRestarted restarted:
                DiscardAfter(LogIndex.Zero);
                _events.Enqueue(new StoredEvent(LastSequenceNr, restarted.Base.Index, IsBoundary: true));
                break;
            case LogCompacted { UpTo: var upTo }:
                _events.Enqueue(new StoredEvent(LastSequenceNr, upTo.Index, IsBoundary: true));
                _deletable = (upTo.Index, LastSequenceNr);
                break;
            case EntriesAppended appended:
                var bytes = appended.Entries.Size();
                _sinceDeletion.Bytes += bytes;
                if (appended.Previous.Index < _lastStored) DiscardAfter(appended.Previous.Index);
                _lastStored = appended.Entries[^1].Index;
                _events.Enqueue(new StoredEvent(LastSequenceNr, _lastStored, IsBoundary: false, bytes)
                    { First = appended.Previous.Index.Next });
                break;
            default:
                _events.Enqueue(new StoredEvent(LastSequenceNr, LogIndex.Zero, IsBoundary: false));
                break;
        }
    }

    // A restart or a truncation discards entries, so their events may be deleted as soon as the earlier ones may.
    void DiscardAfter(LogIndex kept)
    {
        _lastStored = kept;
        for (var left = _events.Count; left > 0; left--)
        {
            var stored = _events.Dequeue();
            _events.Enqueue(stored with
            {
                First = stored.First > kept ? kept : stored.First, Last = LogIndex.Min(stored.Last, kept),
            });
        }
    }

    /// <summary>Deletes some events that the newest <see cref="LogCompacted"/> covers.</summary>
    bool DeleteSome()
    {
        _sinceDeletion = default;
        var (upTo, bytes) = (0L, 0L);
        for (var count = 0; MayDelete && (_options.DeletionIsFree || (count < MaxDeleted && bytes < MaxDeletedBytes));
            count++)
        {
            var oldest = _events.Dequeue();
            upTo = oldest.SequenceNr;
            bytes += oldest.Bytes;
        }

        if (upTo == 0) return false;
        _deleting = true;
        _deleted.Requested = upTo;
        _nextDeletion = _options.Time.GetElapsedTime(0) + TimeSpan.FromSeconds(bytes / DeletedBytesPerSecond);
        DeleteMessages(upTo);
        return true;
    }

    bool IsDeletionDue => _sinceDeletion.Bytes >= BytesBetweenDeletions
        || (_sinceDeletion.Writes >= WritesBetweenDeletions && _options.Time.GetElapsedTime(0) >= _nextDeletion);

    bool MayDelete => !_keepsOldData
        && _events.TryPeek(out var oldest) && oldest.SequenceNr < _deletable.Before && oldest.Last <= _deletable.UpTo;

    /// <summary>
    /// A boundary (a restart or a compaction) has no entries, and is not worth a deletion of its own.
    /// </summary>
    readonly record struct StoredEvent(long SequenceNr, LogIndex Last, bool IsBoundary, long Bytes = 0)
    {
        /// <summary>Its first entry, or an earlier one if its entries are discarded; null if it has none.</summary>
        public LogIndex? First { get; init; }
    }

    /// <summary>A compaction that is stored even if it covers no new entry.</summary>
    sealed record Boundary(EntryId Base);

    sealed record DeleteMore : INoSerializationVerificationNeeded;
}
