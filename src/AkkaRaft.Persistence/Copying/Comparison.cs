using Akka.Persistence;

namespace AkkaRaft.Persistence.Copying;

/// <summary>Compares one id in two journals, but not the writer ids, which some journals replace.</summary>
internal sealed class Comparison(JournalAccess source, JournalAccess target, bool ignoreManifests)
{
    /// <summary>The target must be empty, or end with an event of the source.</summary>
    public async Task RequirePrefix(string id)
    {
        var last = await target.Highest(id);
        if (last == 0) return;
        var (ours, theirs) = (await source.Replay(id, last, last, 1), await target.Replay(id, last, last, 1));
        if (ours.Highest < last
            || (ours.Events is [var one] && !(theirs.Events is [var other] && AreEqual(one, other))))
            throw new JournalMismatchException(id, $"the target's event {last} is not the source's");
    }

    /// <returns>The number of events.</returns>
    public async Task<long> RequireEqual(string id)
    {
        var (highest, copied) = (await source.Highest(id), await target.Highest(id));
        if (highest != copied)
            throw new JournalMismatchException(id, $"the source's highest number is {highest}, the target's {copied}");
        var count = 0L;
        for (var from = 1L; from <= highest;)
        {
            var (ours, theirs) = (await source.Events(id, from), await target.Events(id, from));
            var equal = ours.TakeWhile((one, place) => place < theirs.Count
                && AreEqual(one.Stored, theirs[place].Stored) && one.Tags.ToHashSet().SetEquals(theirs[place].Tags))
                .Count();
            if ((ours.ElementAtOrDefault(equal) ?? theirs.ElementAtOrDefault(equal)) is { } odd)
                throw new JournalMismatchException(id, $"event {odd.Stored.SequenceNr} is not the same in both");
            if (equal == 0) break;
            foreach (var (one, other) in Enumerable.Zip(ours, theirs)) RequireManifest(one.Stored, other.Stored);
            (count, from) = (count + equal, ours[^1].Stored.SequenceNr + 1);
        }

        await foreach (var snapshot in MissingSnapshots(id))
            throw new JournalMismatchException(id, $"snapshot {snapshot.Metadata.SequenceNr} is not the same in both");
        return count;
    }

    /// <summary>The source's snapshots that the target lacks, or has with another content.</summary>
    public async IAsyncEnumerable<SelectedSnapshot> MissingSnapshots(string id)
    {
        for (var upTo = long.MaxValue; upTo >= 0 && await source.Snapshot(id, upTo) is { } ours;)
        {
            var number = ours.Metadata.SequenceNr;
            if (await target.Snapshot(id, number) is not { } theirs || theirs.Metadata.SequenceNr != number
                || !source.AreEqual(ours.Snapshot, theirs.Snapshot)) yield return ours;
            upTo = number - 1;
        }
    }

    bool AreEqual(IPersistentRepresentation one, IPersistentRepresentation other) =>
        one.SequenceNr == other.SequenceNr && source.AreEqual(one.Payload, other.Payload);

    void RequireManifest(IPersistentRepresentation one, IPersistentRepresentation other)
    {
        if (!ignoreManifests && !string.IsNullOrEmpty(one.Manifest) && one.Manifest != other.Manifest)
            throw new JournalMismatchException(one.PersistenceId, "the target has not kept the manifest "
                + $"\"{one.Manifest}\" of event {one.SequenceNr} (export with ignoreManifests if no adapter reads it)");
    }
}
