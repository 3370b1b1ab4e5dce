using Akka.Persistence;

namespace AkkaRaft.Persistence.Copying;

/// <summary>Compares a persistence id in two journals, except writer ids, which some journals replace.</summary>
internal sealed class Comparison(JournalAccess source, JournalAccess target, bool ignoreManifests)
{
    readonly PayloadComparison _events = new(source.EventSerializer, target.EventSerializer);
    readonly PayloadComparison _snapshots = new(source.SnapshotSerializer, target.SnapshotSerializer);

    /// <summary>Tries one event of each type before it is written, since a stored event cannot be corrected.</summary>
    public void RequireLossless(IEnumerable<IPersistentRepresentation> events)
    {
        foreach (var one in events.DistinctBy(one => one.Payload.GetType()))
        {
            if (!_events.AreEqual(one.Payload, target.EventSerializer.RoundTrip(one.Payload)))
                throw new JournalMismatchException(one.PersistenceId, $"event {one.SequenceNr} was not copied, since "
                    + $"the target's serializer would change it (bind {one.Payload.GetType()} to the source's "
                    + $"serializer, or name that in {target.EventSerializer.Key})");
        }
    }

    /// <summary>Checks that the target is empty for this id, or ends with an event of the source.</summary>
    public async Task RequirePrefix(string id)
    {
        var last = await target.Highest(id).NoContext();
        if (last == 0) return;
        var (ours, theirs) =
            (await source.Replay(id, last, last, 1).NoContext(), await target.Replay(id, last, last, 1).NoContext());
        if (ours.Highest < last
            || (ours.Events is [var one] && !(theirs.Events is [var other] && AreEqual(one, other))))
            throw new JournalMismatchException(id, $"the target's event {last} is not the source's");
    }

    /// <returns>The number of events.</returns>
    public async Task<long> RequireEqual(string id)
    {
        var (highest, copied) = (await source.Highest(id).NoContext(), await target.Highest(id).NoContext());
        // The highest number may be that of a snapshot saved after a rejected event; other journals do not count it.
        if (highest != copied
            && (highest < copied || (await source.Replay(id, copied + 1, highest, 1).NoContext()).Events.Count > 0
            || (await source.Replay(id, 1, copied, 1).NoContext()).Events.Count == 0))
            throw new JournalMismatchException(id, $"the source's highest number is {highest}, the target's {copied}");
        var count = highest == 0 ? 0 : await RequireEqualEvents(id, highest).NoContext();
        await foreach (var (number, _) in DifferentSnapshots(id).NoContext())
            throw new JournalMismatchException(id, $"snapshot {number} is not the same in both");
        return count;
    }

    /// <summary>The numbers at which the two differ, each with the source's snapshot if it has one.</summary>
    public async IAsyncEnumerable<(long Number, SelectedSnapshot? OfSource)> DifferentSnapshots(string id)
    {
        var (ours, theirs) = (await source.Snapshot(id, long.MaxValue).NoContext(),
            await target.Snapshot(id, long.MaxValue).NoContext());
        while (Math.Max(NumberOf(ours), NumberOf(theirs)) is var number and >= 0)
        {
            var (one, other) = (NumberOf(ours) == number ? ours : null, NumberOf(theirs) == number ? theirs : null);
            if (one is null || other is null || !_snapshots.AreEqual(one.Snapshot, other.Snapshot))
                yield return (number, one);
            if (number == 0) break;
            if (one is not null) ours = await source.Snapshot(id, number - 1).NoContext();
            if (other is not null) theirs = await target.Snapshot(id, number - 1).NoContext();
        }

        static long NumberOf(SelectedSnapshot? snapshot) => snapshot?.Metadata.SequenceNr ?? -1;
    }

    async Task<long> RequireEqualEvents(string id, long highest)
    {
        var count = 0L;
        var theirs = target.Events(id, highest).GetAsyncEnumerator();
        await using var closing = theirs.NoContext();
        await foreach (var one in source.Events(id, highest).NoContext())
        {
            if (!await theirs.MoveNextAsync().NoContext() || !AreEqual(one.Stored, theirs.Current.Stored)
                || !one.Tags.ToHashSet().SetEquals(theirs.Current.Tags)) throw Differs(one);
            RequireManifest(one.Stored, theirs.Current.Stored);
            count++;
        }

        return await theirs.MoveNextAsync().NoContext() ? throw Differs(theirs.Current) : count;

        JournalMismatchException Differs(CopiedEvent different) =>
            new(id, $"event {different.Stored.SequenceNr} is not the same in both");
    }

    bool AreEqual(IPersistentRepresentation one, IPersistentRepresentation other) =>
        one.SequenceNr == other.SequenceNr && _events.AreEqual(one.Payload, other.Payload);

    void RequireManifest(IPersistentRepresentation one, IPersistentRepresentation other)
    {
        if (!ignoreManifests && !string.IsNullOrEmpty(one.Manifest) && one.Manifest != other.Manifest)
            throw new JournalMismatchException(one.PersistenceId, "the target has not kept the manifest "
                + $"\"{one.Manifest}\" of event {one.SequenceNr} (if no adapter reads it, export with "
                + "--ignore-manifests, or ignoreManifests in code)");
    }
}
