namespace AkkaRaft.Storage;

/// <summary>One pass that verifies a running node's events in the WAL, its vote file and its marker file.</summary>
internal sealed class WalScrub(WalStore store, WalGroup group, IDiskFolder files, VoteFile vote)
{
    readonly Queue<JournalKind> _left = new([JournalKind.Term, JournalKind.Log]);

    long _next;
    long? _end;
    bool _hasListed;

    public bool IsDone => _left.Count == 0;

    /// <summary>Verifies about this many bytes, and returns the first fault found.</summary>
    public NodeFault? Step(int bytes)
    {
        if (!_hasListed && FindDeleted() is { } deleted) return deleted;
        var kind = _left.Peek();
        var name = PersistenceIds.NameOf(kind);
        var locations = Hold(name, bytes);
        try
        {
            if (locations.Find(one => !one.TryRead(out _)) is { Segment: not null } corrupt)
                return new NodeFault(kind, FaultType.Corrupt,
                    $"event {corrupt.Sequence} of {name} is corrupt: {Path.Combine(store.Path, $"{corrupt}")}");
            if (locations.Count > 0) return null;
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
            foreach (var location in locations) location.Segment.Release();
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
        // Read twice, because the first read may overlap a write.
        if ((VoteFile.TryRead(files) ?? VoteFile.Read(files)) is null && mustExist)
            return new NodeFault(JournalKind.Term, FaultType.Corrupt, $"{vote.Path} is gone");
        if (WalMarker.Read(files) is not { Fault: { } fault } rebuilt) return null;
        rebuilt.Store(files);
        return new NodeFault(JournalKind.Log, FaultType.Rewritten, fault);
    }

    // The files are read outside the lock: no write waits for the scrub.
    List<EventLocation> Hold(string name, int bytes)
    {
        List<EventLocation> locations = [];
        lock (store.Gate)
        {
            if (store.Log is not { Failure: null } log) return locations;
            var stream = log.Contents.Stream(group.Number, name);
            // Ignore events written meanwhile, so that a pass ends however fast the log grows.
            _end ??= stream.Highest;
            foreach (var location in stream.Events[stream.IndexFrom(_next)..])
            {
                if (bytes <= 0 || location.Sequence > _end || !location.Segment.TryHold()) break;
                locations.Add(location);
                // A disk reads whole blocks.
                bytes -= SegmentLayout.Blocks(location.Length);
                _next = location.Sequence + 1;
            }
        }

        return locations;
    }
}
