namespace AkkaRaft.Storage;

/// <summary>
/// Frees files: when the log takes more than twice what is needed, the events of its emptiest segment are written anew
/// at the end, a few with each batch. The file goes when they are durable there. The events of a file that somebody
/// else has deleted move first.
/// </summary>
internal sealed class SegmentMover(List<LogSegment> segments, LogContents contents, SegmentLogOptions options)
{
    LogSegment? _from;
    int _at;

    /// <summary>Whether a segment has events that must move.</summary>
    public bool HasWork => _from is { Live: > 0 } && _at < _from.End;

    /// <summary>Call it after each batch, and when segments have gone.</summary>
    public void Look()
    {
        if (HasWork) return;
        // What is left there cannot be read: the next start looks again.
        if (_from is { Live: > 0 } && segments.Contains(_from)) _from.IsKept = true;
        _from = null;
        long bytes = 0, live = 0;
        LogSegment? emptiest = null;
        for (var i = 0; i < segments.Count - 1; i++)
        {
            var segment = segments[i];
            bytes += segment.Bytes;
            live += segment.Live;
            if (segment.IsKept || segment.Live == 0) continue;
            if (segment.IsDeleted)
            {
                (_from, _at) = (segment, SegmentLayout.Block);
                return;
            }

            if (2 * segment.Live >= segment.Bytes) continue;
            if (emptiest is null || segment.Live < emptiest.Live) emptiest = segment;
        }

        // The last segment, the next one, and what is moved meanwhile come to that.
        if (emptiest is null || bytes <= (2 * live) + options.LargestSegment) return;
        _from = emptiest;
        _at = SegmentLayout.Block;
    }

    /// <summary>What it added to a batch was not written, and nothing is known to be wrong with the disk.</summary>
    public void BeginAgain() => _from = null;

    /// <summary>Adds some of its events to the next batch.</summary>
    public void Move(PendingBatch target)
    {
        try
        {
            MoveSome(target);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            // Nobody needs these events now: the writes of all go on, and the file stays.
            _at = _from!.End;
        }
    }

    void MoveSome(PendingBatch target)
    {
        var before = target.Batch.Length;
        Span<byte> head = stackalloc byte[LogBatch.HeadBytes];
        while (HasWork && target.Batch.Length - before < options.MovedAtOnce)
        {
            _from!.File.Read(head, _at);
            if (LogBatch.ReadHead(head) is not var (length, _, _))
            {
                _at += SegmentLayout.Block;
                continue;
            }

            MoveBatch(_from, _at, length, target);
            _at += SegmentLayout.Blocks(length);
        }
    }

    /// <summary>Adds those events of a batch that are not deleted.</summary>
    void MoveBatch(LogSegment from, int at, int length, PendingBatch target)
    {
        var bytes = new byte[length];
        from.File.Read(bytes, at);
        for (var next = LogBatch.HeadBytes; LogRecord.TryRead(bytes.AsSpan(next), out var record);
            next += record.Whole.Length)
        {
            if (record.Kind != LogRecordKind.Event || contents.Find(record) is not { } stream) continue;
            var place = new EventLocation(EventRecord.SequenceOf(record), from, at + next, record.Whole.Length);
            if (stream.Has(place)) target.AddCopy(stream, place, record.Whole);
        }
    }
}
