namespace AkkaRaft.Storage;

/// <summary>One pass over a running node's events in the write-ahead log, and over its small files.</summary>
internal sealed class LogScrub(LogStore store, LogGroup group, IDiskFolder files, VoteFile vote)
{
    readonly Queue<(JournalKind Kind, string Name)> _left = new([(JournalKind.Term, "term"), (JournalKind.Log, "log")]);

    long _next;
    long? _end;
    bool _hasListed;

    public bool IsDone => _left.Count == 0;

    /// <summary>Verifies about so many bytes. Returns the first fault that it finds.</summary>
    public NodeFault? Step(int bytes)
    {
        if (!_hasListed && FindDeleted() is { } deleted) return deleted;
        var (kind, name) = _left.Peek();
        var places = Hold(name, bytes);
        try
        {
            foreach (var place in places)
            {
                if (!place.TryRead(new byte[place.Length], out _))
                    return new NodeFault(kind, FaultType.Corrupt,
                        $"event {place.Sequence} of {name} is corrupt: {Path.Combine(store.Path, $"{place}")}");
            }

            if (places.Count > 0) return null;
            _left.Dequeue();
            (_next, _end) = (0, null);
            return kind == JournalKind.Term ? VerifyFiles() : null;
        }
        catch (Exception failure) when (failure is ReadErrorException or InvalidDataException)
        {
            return NodeFault.Of(kind, $"the {name} journal cannot be read", failure);
        }
        finally
        {
            foreach (var place in places) place.Segment.Release();
        }
    }

    NodeFault? FindDeleted()
    {
        _hasListed = true;
        lock (store.Gate)
        {
            return store.Log is { Failure: null } log && log.RescueDeleted() is [_, ..] names
                ? new NodeFault(JournalKind.Log, FaultType.Rewritten,
                    $"{string.Join(", ", names)} in {store.Path} was deleted while the node ran")
                : null;
        }
    }

    NodeFault? VerifyFiles()
    {
        var mustExist = vote.WasStored;
        // Twice: a read may meet a write.
        if ((VoteFile.TryRead(files) ?? VoteFile.Read(files)) is null && mustExist)
            return new NodeFault(JournalKind.Term, FaultType.Corrupt, $"{vote.Path} is gone");
        if (LogMarker.Read(files) is not { Fault: { } fault } rebuilt) return null;
        rebuilt.Store(files);
        return new NodeFault(JournalKind.Log, FaultType.Rewritten, fault);
    }

    // The files are read outside the lock: no write waits for the scrub.
    List<EventLocation> Hold(string name, int bytes)
    {
        List<EventLocation> places = [];
        lock (store.Gate)
        {
            if (store.Log is not { Failure: null } log) return places;
            var stream = log.Contents.Stream(group.Number, name);
            // Not those written meanwhile: a pass ends however fast the log grows.
            _end ??= stream.Highest;
            foreach (var place in stream.Events[stream.IndexFrom(_next)..])
            {
                if (bytes <= 0 || place.Sequence > _end || !place.Segment.TryHold()) break;
                places.Add(place);
                // A disk reads whole blocks.
                bytes -= SegmentLayout.Blocks(place.Length);
                _next = place.Sequence + 1;
            }
        }

        return places;
    }
}
