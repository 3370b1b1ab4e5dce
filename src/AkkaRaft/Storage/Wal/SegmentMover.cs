namespace AkkaRaft.Storage;

/// <summary>
/// Compacts the WAL. When it is more than twice as large as its live events, the events of its emptiest segment are
/// copied to the end, a few with each batch; the segment is deleted once the copies are durable. Segments whose file
/// another program has deleted, or that a purge has retired, come first.
/// </summary>
internal sealed class SegmentMover(List<WalSegment> segments, WalContents contents, SegmentLogOptions options)
{
    readonly Queue<(EventStream Stream, EventLocation Location)> _left = [];

    WalSegment? _from;

    /// <summary>Whether a segment has events that must move.</summary>
    public bool HasWork => _from is { Live: > 0 } && _left.Count > 0;

    /// <summary>Picks the segment to empty next. Call it after each batch, and when segments have gone.</summary>
    public void ChooseSegment()
    {
        if (HasWork) return;
        // The remaining events are unreadable. Keep the segment for the scan at the next start.
        if (_from is { Live: > 0 } && segments.Contains(_from)) _from.IsKept = true;
        Reset();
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
                Begin(segment);
                return;
            }

            if (2 * segment.Live >= segment.Bytes) continue;
            if (emptiest is null || segment.Live < emptiest.Live) emptiest = segment;
        }

        // The current segment, the next one and the copies in flight come on top of this limit.
        if (emptiest is not null && bytes > (2 * live) + options.LargestSegment) Begin(emptiest);
    }

    /// <summary>Forgets its progress, after its copies were dropped for lack of a new segment.</summary>
    public void Reset()
    {
        _from = null;
        _left.Clear();
    }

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
            // and the unreadable event may be deleted before the others have moved.
            if (!_from!.IsRetired) _left.Clear();
        }
    }

    // From the index and not from the file, where a corrupt record would hide the intact ones behind it.
    void Begin(WalSegment segment)
    {
        List<(EventStream Stream, EventLocation Location)> events = [];
        foreach (var stream in contents.Streams)
        {
            foreach (var location in stream.Events)
            {
                if (location.Segment == segment) events.Add((stream, location));
            }
        }

        _from = segment;
        foreach (var found in events.OrderBy(found => found.Location.Offset)) _left.Enqueue(found);
    }

    void MoveSome(PendingBatch target)
    {
        var before = target.Batch.Length;
        while (HasWork && target.Batch.Length - before < options.MovedAtOnce)
        {
            var (stream, location) = _left.Dequeue();
            if (!stream.Has(location) || !location.TryRead(out var record)) continue;
            // A misdirected write could have put another intact record there.
            if (record.Kind == WalRecordKind.Event && contents.Find(record) == stream
                && EventRecord.SequenceOf(record) == location.Sequence && record.Bytes.Length == location.Length)
                target.AddCopy(stream, location, record.Bytes);
        }
    }
}
