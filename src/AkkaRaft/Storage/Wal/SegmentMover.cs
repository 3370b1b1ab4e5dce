namespace AkkaRaft.Storage;

/// <summary>
/// Compacts the WAL. When it is more than twice as large as its live events, the events of its emptiest segment are
/// copied to the end, a few with each batch; the segment is deleted once the copies are durable. Segments whose file
/// another program has deleted, or that a purge has retired, come first.
/// </summary>
internal sealed class SegmentMover(List<WalSegment> segments, WalContents contents, SegmentLogOptions options)
{
    WalSegment? _from;
    int _at;

    /// <summary>Whether a segment has events that must move.</summary>
    public bool HasWork => _from is { Live: > 0 } && _at < _from.End;

    /// <summary>Picks the segment to empty next. Call it after each batch, and when segments have gone.</summary>
    public void ChooseSegment()
    {
        if (HasWork) return;
        // The remaining events are unreadable. Keep the segment for the scan at the next start.
        if (_from is { Live: > 0 } && segments.Contains(_from)) _from.IsKept = true;
        _from = null;
        long bytes = 0, live = 0;
        WalSegment? emptiest = null;
        for (var i = 0; i < segments.Count - 1; i++)
        {
            var segment = segments[i];
            bytes += segment.Bytes;
            live += segment.Live;
            if (segment.IsKept || segment.Live == 0) continue;
            if (segment.MustBeLeft)
            {
                (_from, _at) = (segment, SegmentLayout.Block);
                return;
            }

            if (2 * segment.Live >= segment.Bytes) continue;
            if (emptiest is null || segment.Live < emptiest.Live) emptiest = segment;
        }

        // The current segment, the next one and the copies in flight come on top of this limit.
        if (emptiest is null || bytes <= (2 * live) + options.LargestSegment) return;
        _from = emptiest;
        _at = SegmentLayout.Block;
    }

    /// <summary>Forgets its progress, after its copies were dropped for lack of a new segment.</summary>
    public void Reset() => _from = null;

    /// <summary>Copies some live events of the chosen segment into the next batch.</summary>
    public void Move(PendingBatch target)
    {
        try
        {
            MoveSome(target);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            // No reader needs these events now, so writes continue and the file is kept. A purge needs the file gone,
            // and the unreadable block may have no live event.
            _at = _from!.IsRetired ? _at + SegmentLayout.Block : _from.End;
        }
    }

    void MoveSome(PendingBatch target)
    {
        var before = target.Batch.Length;
        Span<byte> head = stackalloc byte[WalBatch.HeadBytes];
        while (HasWork && target.Batch.Length - before < options.MovedAtOnce)
        {
            _from!.File.Read(head, _at);
            if (WalBatch.ReadHead(head) is not var (length, _, _))
            {
                _at += SegmentLayout.Block;
                continue;
            }

            MoveBatch(_from, _at, length, target);
            _at += SegmentLayout.Blocks(length);
        }
    }

    /// <summary>Adds those events of a batch that are not deleted.</summary>
    void MoveBatch(WalSegment from, int at, int length, PendingBatch target)
    {
        var bytes = new byte[length];
        from.File.Read(bytes, at);
        for (var next = WalBatch.HeadBytes; WalRecord.TryRead(bytes.AsSpan(next), out var record);
            next += record.Bytes.Length)
        {
            if (record.Kind != WalRecordKind.Event || contents.Find(record) is not { } stream) continue;
            var location = new EventLocation(EventRecord.SequenceOf(record), from, at + next, record.Bytes.Length);
            if (stream.Has(location)) target.AddCopy(stream, location, record.Bytes);
        }
    }
}
