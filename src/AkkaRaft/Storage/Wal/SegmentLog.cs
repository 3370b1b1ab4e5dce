namespace AkkaRaft.Storage;

/// <summary>Sizes of the log's files.</summary>
internal sealed record SegmentLogOptions
{
    /// <summary>Bytes of a start's first segment; each further one is twice as large.</summary>
    public int FirstSegment { get; init; } = 1024 * 1024;

    public int LargestSegment { get; init; } = 16 * 1024 * 1024;

    /// <summary>Bytes that one batch moves out of a segment that is to go.</summary>
    public int MovedAtOnce { get; init; } = 256 * 1024;
}

/// <summary>
/// A log of events of many persistent actors, in segments. What waits is written as one batch and synced once; the next
/// batch begins after that. Not for several threads.
/// </summary>
/// <remarks>
/// A failed write or sync ends it: open it anew to learn what is stored. Nothing is ever written behind what an earlier
/// life has left: each life begins a new segment.
/// </remarks>
internal sealed class SegmentLog : IDisposable
{
    /// <summary>Holds the last batch that was dropped as a torn write, for diagnosis.</summary>
    const string DroppedName = "dropped";

    readonly IDiskFolder _folder;
    readonly SegmentLogOptions _options;
    readonly Action<Action> _later;
    readonly ulong _mark;
    readonly List<LogSegment> _segments;
    readonly SegmentMover _mover;
    readonly List<EventStream> _recent = [];

    PendingBatch _gathered = new();
    PendingBatch _writing = new();
    ISet<(int Segment, int At)>? _failedWrites;
    LogSegment? _next;
    int _lastFile;
    long _number;
    bool _isWriting;
    bool _isMaking;
    bool _isDisposed;

    // A batch is due though nothing was added: it begins a new segment, or makes the mover look.
    bool _mustWrite;

    SegmentLog(IDiskFolder folder, LogScan found, ulong mark, SegmentLogOptions options, Action<Action> later)
    {
        _folder = folder;
        _options = options;
        _later = later;
        _mark = mark;
        _lastFile = found.LastFile;
        _number = found.LastNumber;
        _segments = [.. found.Segments];
        Contents = found.Contents;
        CutAt = found.CutAt;
        _mover = new SegmentMover(_segments, Contents, options);
    }

    public LogContents Contents { get; }

    /// <summary>Where the last write of the life before was torn; null if it was whole.</summary>
    public string? CutAt { get; }

    /// <summary>Why it takes nothing any more.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Whether <see cref="Write"/> has something to do.</summary>
    public bool HasWork => !_isWriting && !_isDisposed && Failure is null
        && (_gathered.HasAny || _mover.HasWork || _mustWrite) && (!_isMaking || HasRoom);

    /// <summary>The number of the last batch, unless that is a closing batch (<see cref="Close"/>).</summary>
    public long? Unclosed { get; private set; }

    LogSegment Current => _segments[^1];

    int ClosingBytes => LogBatch.HeadBytes + (2 * LogBatch.NoteBytes) + _recent.Sum(LogBatch.MostBytesOf);

    // For the next batch, and for the closing batch behind it, which also names the streams of that one.
    bool HasRoom => !Current.IsDeleted && ClosingBytes is var closing && Current.Bytes - Current.End
        >= SegmentLayout.Blocks(_gathered.Batch.Length + closing) + SegmentLayout.Blocks(2 * closing);

    /// <summary>
    /// Reads the log, and writes its tail anew: what an earlier life wrote at last may never have reached the disk.
    /// </summary>
    /// <param name="folder">Its folder.</param>
    /// <param name="options">Sizes.</param>
    /// <param name="entropy">For the mark of a new log.</param>
    /// <param name="later">Runs the rest of what waits for the disk, never together with another call.</param>
    /// <param name="done">Gets the log, or why there is none.</param>
    /// <param name="read">In place of a plain <see cref="LogScan"/>.</param>
    /// <param name="failedWrites">Gets the place of a batch whose write has failed, for the next scan.</param>
    public static void Open(IDiskFolder folder, SegmentLogOptions options, Func<ulong> entropy, Action<Action> later,
        Action<SegmentLog?, Exception?> done, Func<LogScan>? read = null,
        ISet<(int Segment, int At)>? failedWrites = null)
    {
        LogScan found;
        try
        {
            found = read?.Invoke() ?? LogScan.Read(folder);
        }
        catch (Exception failure) when (IsOfDisk(failure)
            || failure is RaftInvariantException or JournalRefusedException)
        {
            done(null, failure);
            return;
        }

        var mark = found.Mark != 0 ? found.Mark : Math.Max(1, entropy());
        var log = new SegmentLog(folder, found, mark, options, later) { _failedWrites = failedWrites };
        try
        {
            // First: on a full disk the new segment needs their room. Nothing was written to them.
            foreach (var unused in found.Unused) folder.Delete(unused);
            log.CopyLastEvents(found);
        }
        catch (Exception failure) when (IsOfDisk(failure))
        {
            log.GiveUp(failure, done);
            return;
        }

        log.Make(log.RoomFor(log._writing.Batch.Length), options.FirstSegment, failure =>
        {
            if (failure is null) log.Begin(found, done);
            else log.GiveUp(failure, done);
        });
    }

    /// <summary>
    /// Adds an event to what is written next. If it changes the Raft log, that then ends with <paramref name="last"/>.
    /// </summary>
    /// <exception cref="RaftInvariantException">It does not continue its stream: another one wrote there.</exception>
    public void Add(EventStream stream, long sequence, int serializer, string manifest, string writer,
        ReadOnlySpan<byte> payload, EntryId? last = null)
    {
        if (stream.Requested == 0 && sequence > 1) Skip(stream, sequence - 1);
        if (sequence != stream.Requested + 1)
            throw new RaftInvariantException($"Event {sequence} of {stream.Name} does not follow event "
                + $"{stream.Requested}, the last one. Nothing of this write was stored.");
        var at = _gathered.Batch.AddEvent(stream, sequence, serializer, manifest, writer, payload);
        _gathered.Events.Add((stream, sequence, at, _gathered.Batch.Length - at, null));
        _gathered.LastEntries.Add((stream, sequence, last));
        stream.Requested = sequence;
    }

    /// <summary>Begins a stream behind a number whose events were deleted elsewhere.</summary>
    public void Skip(EventStream stream, long to)
    {
        Invariant.Holds(stream.Requested == 0);
        _gathered.Batch.AddStream(stream, to, to);
        _gathered.Deletions.Add((stream, to));
        stream.Requested = to;
    }

    /// <summary>Deletes a stream's events up to this one with the next batch; its highest number stays.</summary>
    public void Delete(EventStream stream, long to)
    {
        to = Math.Min(to, stream.Requested);
        if (to <= stream.DeletedTo) return;
        _gathered.Batch.AddStream(stream, stream.Highest, to);
        _gathered.Deletions.Add((stream, to));
    }

    /// <summary>Tells whose data has this group's number, with the next batch.</summary>
    public void Name(ulong group, string owner)
    {
        Contents.Name(group, owner);
        _gathered.Batch.AddGroup(group, owner);
    }

    /// <summary>Called when all that was added until now is durable, or failed.</summary>
    public void WhenStored(Action<Exception?> done) => _gathered.WhenStored(done);

    /// <summary>Writes what was added, unless a write is under way.</summary>
    public void Write()
    {
        if (!HasWork) return;
        _mover.Move(_gathered);
        if (_gathered.Batch.IsEmpty && !_mustWrite)
        {
            _gathered.End(null);
            return;
        }

        if (HasRoom) _recent.ForEach(stream => _gathered.Batch.AddStream(stream, stream.Highest, stream.DeletedTo));
        else if (!Turn()) return;
        (_writing, _gathered, _mustWrite) = (_gathered, _writing, false);
        WriteBatch(Ended);
    }

    /// <summary>
    /// Writes a closing batch, unless other work waits. It has no events, and proves that the batch before it was
    /// synced: without it, zeros in that batch would look like a torn write, and it would be dropped.
    /// </summary>
    public void Close()
    {
        if (!_isDisposed && !_gathered.HasAny) WriteClosingBatch();
    }

    /// <summary>
    /// Returns the segments that somebody else has deleted since the last call. Writes to such a file still succeed,
    /// and are lost with the process. So nothing more goes there, and its events move to a new segment.
    /// </summary>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public IReadOnlyList<string> RescueDeleted()
    {
        var there = _folder.List().ToHashSet(StringComparer.Ordinal);
        if (_next is { } unused && !there.Contains(unused.Name))
        {
            unused.Release();
            _next = null;
        }

        var deleted = _segments.FindAll(segment => !segment.IsDeleted && !there.Contains(segment.Name));
        foreach (var segment in deleted) (segment.IsDeleted, segment.IsKept) = (true, false);
        // Again at each call: an earlier attempt may have found the disk full.
        if (_segments.Exists(segment => segment is { IsDeleted: true, IsKept: false }))
            _later(() => _mustWrite = true);
        return deleted.ConvertAll(segment => segment.Name);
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

    void CopyLastEvents(LogScan found)
    {
        foreach (var (stream, place) in found.LastEvents.Where(last => last.Stream.Has(last.Place)))
        {
            if (place.TryRead(new byte[place.Length], out var record)) _writing.AddCopy(stream, place, record.Whole);
        }
    }

    void Begin(LogScan found, Action<SegmentLog?, Exception?> done)
    {
        // Only for operators: the log goes on without it.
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

    /// <summary>Goes over to the next segment, if it is there; else the batch waits for it.</summary>
    bool Turn()
    {
        var needed = RoomFor(_gathered.Batch.Length);
        if (_next is null || _next.Bytes < needed)
        {
            if (_next is { } tooSmall) TryDelete(tooSmall);
            _next = null;
            if (!_isMaking) MakeNext(needed, Math.Min(2 * Current.Bytes, _options.LargestSegment));
            return false;
        }

        Enter(_gathered.Batch);
        return true;
    }

    /// <summary>Bytes of a segment that begins with a batch of this length.</summary>
    int RoomFor(int batch)
    {
        var told = LogBatch.HeadBytes + (2 * LogBatch.NoteBytes) + Contents.BytesToTell;
        return SegmentLayout.Block + SegmentLayout.Blocks(batch + told) + SegmentLayout.Blocks(told);
    }

    void Enter(LogBatch first)
    {
        _segments.Add(_next!);
        _next = null;
        Contents.Tell(first);
    }

    void MakeNext(int needed, int wanted) => Make(needed, wanted, failure =>
    {
        if (failure is null || _isWriting || HasRoom) return;
        _mover.BeginAgain();
        _mustWrite = false;
        _gathered.End(failure);
    });

    /// <summary>On a disk that is nearly full a smaller one may do.</summary>
    void Make(int needed, int wanted, Action<Exception?> done) => Make(Math.Max(needed, wanted), failure =>
    {
        if (failure is null || wanted <= needed || _isDisposed) done(failure);
        else Make(needed, SegmentLayout.Blocks(wanted / 2) is var half && half < wanted ? half : 0, done);
    });

    void Make(int bytes, Action<Exception?> done)
    {
        var number = ++_lastFile;
        _isMaking = true;
        _folder.Create(SegmentLayout.NameOf(number), bytes, SegmentLayout.Head(number, _mark),
            (file, failure) => _later(() =>
            {
                _isMaking = false;
                if (_isDisposed) file?.Dispose();
                else if (file is not null) _next = new LogSegment(number, file, bytes);
                done(_isDisposed ? failure ?? new ObjectDisposedException(nameof(SegmentLog)) : failure);
            }));
    }

    void WriteBatch(Action<Exception?> ended, bool isClosing = false)
    {
        _isWriting = true;
        Unclosed = isClosing ? null : _number + 1;
        SyncResult? result;
        try
        {
            Current.File.Write(_writing.Batch.Finish(++_number, _mark, isClosing), Current.End);
            result = Current.File.Sync(late => _later(() => ended(late.Failure)));
        }
        catch (Exception failure) when (IsOfDisk(failure))
        {
            _failedWrites?.Add((Current.Number, Current.End));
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
            _gathered.End(failure);
            return;
        }

        foreach (var (stream, sequence, at, length, from) in _writing.Events)
        {
            var place = new EventLocation(sequence, Current, Current.End + at, length);
            if (from is { } before) stream.Move(before, place);
            else stream.Add(place);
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
        DropEmpty();
        _mover.Look();
        if (_next is null && !_isMaking && Current.End > Current.Bytes / 2)
            MakeNext(Math.Min(_options.FirstSegment, Current.Bytes),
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
        if (stream.LastBatch > _number - LogScan.BatchesNamed) return false;
        stream.IsRecent = false;
        return true;
    }

    /// <summary>A segment without events is not needed: the later ones know all streams.</summary>
    void DropEmpty()
    {
        for (var i = _segments.Count - 2; i >= 0; i--)
        {
            if (_segments[i].Live == 0 && !_segments[i].IsKept && TryDelete(_segments[i])) _segments.RemoveAt(i);
        }
    }

    /// <summary>Else it is tried again after the next batch.</summary>
    bool TryDelete(LogSegment segment)
    {
        try
        {
            _folder.Delete(segment.Name);
            segment.Release();
            return true;
        }
        catch (Exception held) when (IsOfDisk(held))
        {
            return false;
        }
    }
}
