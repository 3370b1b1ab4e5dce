namespace AkkaRaft.Storage;

/// <summary>The sizes of the WAL's segments.</summary>
internal sealed record SegmentLogOptions
{
    /// <summary>The size of the first segment after opening; each further one is twice as large.</summary>
    public int FirstSegment { get; init; } = 1024 * 1024;

    public int LargestSegment { get; init; } = 16 * 1024 * 1024;

    /// <summary>The bytes that one batch moves out of a segment that is being freed.</summary>
    public int MovedAtOnce { get; init; } = 256 * 1024;

    /// <summary>
    /// While batches average this size, the next segment is only reserved (<see cref="IDiskFolder.Reserve"/>): writing
    /// its zeros would cost more than the metadata of its few syncs.
    /// </summary>
    public int LargeBatch { get; init; } = 128 * 1024;
}

/// <summary>
/// The write-ahead log (WAL): the events of many persistent actors (a stream each), in segment files. Pending events
/// are written as one batch with one sync; the next batch begins after that sync. Not thread-safe.
/// </summary>
/// <remarks>
/// A failed write or sync is final: reopen the WAL to learn what is stored. Each opening begins a new segment, and
/// never appends to an old one.
/// </remarks>
internal sealed class SegmentLog : IDisposable
{
    /// <summary>Holds the last batch that was dropped as a torn write, for diagnosis.</summary>
    const string DroppedName = "dropped";

    readonly IDiskFolder _folder;
    readonly SegmentLogOptions _options;
    readonly Action<Action> _later;
    readonly ulong _walId;
    readonly List<WalSegment> _segments;
    readonly SegmentMover _mover;
    readonly List<EventStream> _recent = [];

    PendingBatch _pending = new();
    PendingBatch _writing = new();
    WalSegment? _next;
    int _lastFile;
    long _number;
    bool _isWriting;
    bool _isCreating;
    bool _isDisposed;

    // A batch is due although nothing was added: it begins a new segment, or lets the mover choose one.
    bool _mustWrite;

    SegmentLog(IDiskFolder folder, WalScan found, ulong walId, SegmentLogOptions options, Action<Action> later)
    {
        _folder = folder;
        _options = options;
        _later = later;
        _walId = walId;
        _lastFile = found.LastFile;
        _number = found.LastNumber;
        _segments = [.. found.Segments];
        Contents = found.Contents;
        TornAt = found.TornAt;
        _mover = new SegmentMover(_segments, Contents, options);
    }

    public WalContents Contents { get; }

    /// <summary>Where the last write before this opening was torn; null if it was intact.</summary>
    public string? TornAt { get; }

    /// <summary>The failure after which it accepts no more writes.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Whether <see cref="Write"/> has something to do.</summary>
    public bool HasWork => !_isWriting && !_isDisposed && Failure is null
        && (_pending.HasAny || _mover.HasWork || _mustWrite) && (!_isCreating || HasSpace);

    /// <summary>The number of the last batch, unless that is a closing batch (<see cref="Close"/>).</summary>
    public long? Unclosed { get; private set; }

    /// <summary>The number of the segment that gets the writes.</summary>
    public int LastSegment => Current.Number;

    WalSegment Current => _segments[^1];

    bool IsWhole => Contents.Streams.All(stream => stream.Corruption is null);

    bool HasLargeBatches => _segments is [.., { Batches: > 0 } last] && last.End / last.Batches >= _options.LargeBatch;

    int ClosingBytes => WalBatch.HeadBytes + (2 * WalBatch.NoteBytes) + _recent.Sum(WalBatch.MaxBytesOf);

    // Space for the next batch, and for the closing batch after it, which also names that batch's streams.
    bool HasSpace => !Current.MustBeLeft && ClosingBytes is var closing && Current.Bytes - Current.End
        >= SegmentLayout.Blocks(_pending.Batch.Length + closing) + SegmentLayout.Blocks(2 * closing);

    /// <summary>
    /// Scans the WAL, and writes the events of its last batch again: they may never have been synced.
    /// </summary>
    /// <param name="folder">The folder of the segments.</param>
    /// <param name="options">The sizes of the segments.</param>
    /// <param name="entropy">For the id of a new WAL.</param>
    /// <param name="later">Runs the continuation of a disk operation, never concurrently with another call.</param>
    /// <param name="done">Gets the WAL, or the failure.</param>
    /// <param name="read">Replaces the plain <see cref="WalScan" />.</param>
    public static void Open(IDiskFolder folder, SegmentLogOptions options, Func<ulong> entropy, Action<Action> later,
        Action<SegmentLog?, Exception?> done, Func<WalScan>? read = null)
    {
        WalScan found;
        try
        {
            found = read?.Invoke() ?? WalScan.Read(folder);
        }
        catch (Exception failure) when (IsOfDisk(failure)
            || failure is RaftInvariantException or JournalRefusedException)
        {
            done(null, failure);
            return;
        }

        var walId = found.WalId != 0 ? found.WalId : Math.Max(1, entropy());
        var log = new SegmentLog(folder, found, walId, options, later);
        try
        {
            // First, because on a full disk the new segment needs their space. They have no batches.
            foreach (var unused in found.Unused) folder.Delete(unused);
            log.CopyLastEvents(found);
        }
        catch (Exception failure) when (IsOfDisk(failure))
        {
            log.GiveUp(failure, done);
            return;
        }

        log.Create(log.BytesFor(log._writing.Batch.Length), options.FirstSegment, failure =>
        {
            if (failure is null) log.Begin(found, done);
            else log.GiveUp(failure, done);
        });
    }

    /// <summary>
    /// Adds an event to the next batch. <paramref name="last" /> is the new end of the Raft log, if the event changes
    /// it.
    /// </summary>
    /// <exception cref="RaftInvariantException">It does not continue its stream, which has another writer.</exception>
    public void Add(EventStream stream, long sequence, int serializer, string manifest, string writer,
        ReadOnlySpan<byte> payload, EntryId? last = null)
    {
        if (stream.Requested == 0 && sequence > 1) Skip(stream, sequence - 1);
        if (sequence != stream.Requested + 1)
            throw new RaftInvariantException($"Event {sequence} of {stream.Name} does not follow event "
                + $"{stream.Requested}, the last one. Nothing of this write was stored.");
        var at = _pending.Batch.AddEvent(stream, sequence, serializer, manifest, writer, payload);
        _pending.Events.Add((stream, sequence, at, _pending.Batch.Length - at, null));
        _pending.LastEntries.Add((stream, sequence, last));
        stream.Requested = sequence;
    }

    /// <summary>Begins a migrated stream whose first events were already deleted.</summary>
    void Skip(EventStream stream, long to)
    {
        _pending.Batch.AddStream(stream, to, to);
        _pending.Deletions.Add((stream, to));
        stream.Requested = to;
    }

    /// <summary>Deletes a stream's events up to this one with the next batch; its highest number stays.</summary>
    public void Delete(EventStream stream, long to)
    {
        to = Math.Min(to, stream.Requested);
        if (to <= stream.DeletedTo) return;
        _pending.Batch.AddStream(stream, stream.Highest, to);
        _pending.Deletions.Add((stream, to));
    }

    /// <summary>Records the owner of a group number with the next batch.</summary>
    public void Name(ulong group, string owner)
    {
        Contents.Name(group, owner);
        _pending.Batch.AddGroup(group, owner);
    }

    /// <summary>Registers a callback for when all that was added until now is durable, or has failed.</summary>
    public void WhenStored(Action<Exception?> done) => _pending.WhenStored(done);

    /// <summary>Writes the pending batch, unless a write is in flight.</summary>
    public void Write()
    {
        if (!HasWork) return;
        _mover.Move(_pending);
        if (_pending.Batch.IsEmpty && !_mustWrite)
        {
            _pending.End(null);
            return;
        }

        if (HasSpace) _recent.ForEach(stream => _pending.Batch.AddStream(stream, stream.Highest, stream.DeletedTo));
        else if (!Roll()) return;
        (_writing, _pending, _mustWrite) = (_pending, _writing, false);
        WriteBatch(Ended);
    }

    /// <summary>
    /// Writes a closing batch, unless other work waits. It has no events, and proves that the batch before it was
    /// synced: without it, zeros in that batch would look like a torn write, and it would be dropped.
    /// </summary>
    public void Close()
    {
        if (!_isDisposed && !_pending.HasAny) WriteClosingBatch();
    }

    /// <summary>
    /// Returns the segments that another program has deleted since the last call. Writes to such a file still succeed,
    /// but are lost when the process ends. So it gets no more writes, and its events move to a new segment.
    /// </summary>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public IReadOnlyList<string> RescueDeleted()
    {
        var existing = _folder.List().ToHashSet(StringComparer.Ordinal);
        if (_next is { } unused && !existing.Contains(unused.Name))
        {
            unused.Release();
            _next = null;
        }

        var deleted = _segments.FindAll(segment => !segment.IsDeleted && !existing.Contains(segment.Name));
        foreach (var segment in deleted) (segment.IsDeleted, segment.IsKept) = (true, false);
        // Again at each call: an earlier attempt may have found the disk full.
        if (_segments.Exists(segment => segment is { IsDeleted: true, IsKept: false }))
            _later(() => _mustWrite = true);
        return deleted.ConvertAll(segment => segment.Name);
    }

    /// <summary>Gives up the corrupt files if no event is missing, as the next start would.</summary>
    public void ReleaseCorrupt()
    {
        if (IsWhole) _segments.ForEach(segment => segment.IsKept = false);
    }

    /// <summary>
    /// Moves the events of the segments up to this number into new ones, so that those files are deleted, and with them
    /// the bytes of deleted events. Call it until none is left.
    /// </summary>
    /// <returns>The segments that still exist.</returns>
    public IReadOnlyList<WalSegment> Retire(int last)
    {
        var left = _segments.FindAll(segment => segment.Number <= last);
        // Without a next segment, a full disk would fail writes that the current one has room for.
        if (_next is null && left.Contains(Current))
        {
            var bytes = Math.Max(BytesFor(0), Math.Min(Current.Bytes, _options.LargestSegment));
            if (!_isCreating) CreateNext(bytes, bytes);
            return left;
        }

        left.ForEach(segment => segment.IsRetired = true);
        _mustWrite |= left.Exists(segment => !segment.IsKept);
        return left;
    }

    /// <summary>
    /// After <see cref="Retire"/>: deletes what the scan could not read, and makes all deletions in the folder durable.
    /// </summary>
    /// <returns>The name of a corrupt file that must stay, because events are missing; else null.</returns>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public string? DeleteUnreadable(int last)
    {
        var unreadable = _folder.List().Where(name => SegmentLayout.NumberOf(name) <= last).ToList();
        if (!IsWhole && unreadable is [var first, ..]) return first;
        unreadable.ForEach(_folder.Delete);
        _folder.ReplaceNow(DroppedName, []);
        _folder.Delete(DroppedName);
        return null;
    }

    void WriteClosingBatch()
    {
        if (Unclosed is null || _isWriting || Failure is not null) return;
        Unclosed = null;
        if (Current.Bytes - Current.End < SegmentLayout.Blocks(ClosingBytes)) return;
        foreach (var stream in _recent) _writing.Batch.AddStream(stream, stream.Highest, stream.DeletedTo);
        WriteBatch(Ended, isClosing: true);
    }

    /// <summary>Closes the files; if no write is in flight, after a closing batch.</summary>
    public void Dispose()
    {
        if (_isDisposed) return;
        _isDisposed = true;
        WriteClosingBatch();
        foreach (var segment in _segments) segment.Release();
        _next?.Release();
    }

    static bool IsOfDisk(Exception failure) => failure is IOException or UnauthorizedAccessException;

    void CopyLastEvents(WalScan found)
    {
        foreach (var (stream, location) in found.LastEvents.Where(last => last.Stream.Has(last.Location)))
        {
            if (location.TryRead(out var record)) _writing.AddCopy(stream, location, record.Bytes);
        }
    }

    void Begin(WalScan found, Action<SegmentLog?, Exception?> done)
    {
        // Only for diagnosis, so a failure is ignored.
        if (found.Dropped.Length > 0) _folder.Replace(DroppedName, found.Dropped, _ => { });
        Enter(_writing.Batch);
        WriteBatch(failure =>
        {
            Ended(failure);
            if (failure is null) done(this, null);
            else GiveUp(failure, done);
        });
    }

    void GiveUp(Exception failure, Action<SegmentLog?, Exception?> done)
    {
        Failure ??= failure;
        Dispose();
        done(null, failure);
    }

    /// <summary>Switches to the next segment. Returns false if the batch must wait for its creation.</summary>
    bool Roll()
    {
        var needed = BytesFor(_pending.Batch.Length);
        if (_next is null || _next.Bytes < needed)
        {
            if (_next is { } tooSmall) TryDelete(tooSmall);
            _next = null;
            if (!_isCreating) CreateNext(needed, Math.Min(2 * Current.Bytes, _options.LargestSegment));
            return false;
        }

        Enter(_pending.Batch);
        return true;
    }

    /// <summary>Bytes of a segment that begins with a batch of this length.</summary>
    int BytesFor(int batch)
    {
        var checkpoint = WalBatch.HeadBytes + (2 * WalBatch.NoteBytes) + Contents.CheckpointBytes;
        return SegmentLayout.Block + SegmentLayout.Blocks(batch + checkpoint) + SegmentLayout.Blocks(checkpoint);
    }

    void Enter(WalBatch first)
    {
        _segments.Add(_next!);
        _next = null;
        Contents.WriteCheckpoint(first);
    }

    void CreateNext(int needed, int wanted) => Create(needed, wanted, failure =>
    {
        if (failure is null || _isWriting || HasSpace) return;
        _mover.Reset();
        _mustWrite = false;
        _pending.End(failure);
    });

    /// <summary>If a segment of the wanted size cannot be created, retries with smaller ones.</summary>
    void Create(int needed, int wanted, Action<Exception?> done) => Create(Math.Max(needed, wanted), failure =>
    {
        if (failure is null || wanted <= needed || _isDisposed) done(failure);
        else Create(needed, SegmentLayout.Blocks(wanted / 2) is var half && half < wanted ? half : 0, done);
    });

    void Create(int bytes, Action<Exception?> done)
    {
        var number = ++_lastFile;
        _isCreating = true;
        var (name, head) = (SegmentLayout.NameOf(number), SegmentLayout.Head(number, _walId));
        if (HasLargeBatches) _folder.Reserve(name, bytes, head, Created);
        else _folder.Create(name, bytes, head, Created);

        void Created(IDiskFile? file, Exception? failure) => _later(() =>
        {
            _isCreating = false;
            if (_isDisposed) file?.Dispose();
            else if (file is not null) _next = new WalSegment(number, file, bytes);
            done(_isDisposed ? failure ?? new ObjectDisposedException(nameof(SegmentLog)) : failure);
        });
    }

    void WriteBatch(Action<Exception?> ended, bool isClosing = false)
    {
        _isWriting = true;
        Unclosed = isClosing ? null : _number + 1;
        SyncResult? result;
        try
        {
            Current.File.Write(_writing.Batch.Finish(++_number, _walId, isClosing), Current.End);
            result = Current.File.Sync(late => _later(() => ended(late.Failure)));
        }
        catch (Exception failure) when (IsOfDisk(failure))
        {
            result = new SyncResult(failure);
        }

        if (result is { } now) ended(now.Failure);
    }

    void Ended(Exception? failure)
    {
        _isWriting = false;
        if (_isDisposed) return;
        if (failure is not null)
        {
            Failure = failure;
            _writing.End(failure);
            _pending.End(failure);
            return;
        }

        foreach (var (stream, sequence, at, length, from) in _writing.Events)
        {
            var location = new EventLocation(sequence, Current, Current.End + at, length);
            if (from is { } before) stream.Move(before, location);
            else stream.Add(location);
            Remember(stream);
        }

        foreach (var (stream, sequence, last) in _writing.LastEntries)
        {
            if ((last ?? stream.LastEntryAfter(sequence - 1)) is { } entry) stream.NoteLastEntry(sequence, entry);
        }

        foreach (var (stream, to) in _writing.Deletions)
        {
            stream.Raise(to, to);
            Remember(stream);
        }

        _recent.RemoveAll(IsForgotten);
        if (Current.End == SegmentLayout.Block) new SegmentWitness(Current.Number, Current.Bytes).Store(_folder);
        Current.End += SegmentLayout.Blocks(_writing.Batch.Length);
        Current.Batches++;
        DropEmpty();
        _mover.ChooseSegment();
        if (_next is null && !_isCreating && Current.End > Current.Bytes / 2)
            CreateNext(Math.Min(_options.FirstSegment, Current.Bytes),
                Math.Min(2 * Current.Bytes, _options.LargestSegment));
        _writing.End(null);
    }

    void Remember(EventStream stream)
    {
        stream.LastBatch = _number;
        if (stream.IsRecent) return;
        stream.IsRecent = true;
        _recent.Add(stream);
    }

    bool IsForgotten(EventStream stream)
    {
        if (stream.LastBatch > _number - WalScan.RecentBatches) return false;
        stream.IsRecent = false;
        return true;
    }

    /// <summary>
    /// Deletes segments without live events. The checkpoints of later ones have the state of all streams.
    /// </summary>
    void DropEmpty()
    {
        for (var i = _segments.Count - 2; i >= 0; i--)
        {
            if (_segments[i].Live == 0 && !_segments[i].IsKept && TryDelete(_segments[i])) _segments.RemoveAt(i);
        }
    }

    /// <summary>Deletes a segment's file. After a failure, the next batch retries it.</summary>
    bool TryDelete(WalSegment segment)
    {
        if (FileErrors.Try(() => _folder.Delete(segment.Name)) is not null) return false;
        segment.Release();
        return true;
    }
}
