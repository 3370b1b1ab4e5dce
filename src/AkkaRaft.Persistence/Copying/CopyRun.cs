using System.Collections.Concurrent;
using Akka.Persistence;
using Akka.Persistence.Query;

namespace AkkaRaft.Persistence.Copying;

/// <summary>One run of a copy. It needs no checkpoint: the target's highest numbers say what is missing.</summary>
internal sealed class CopyRun(JournalAccess source, JournalAccess target,
    Func<IReadOnlyList<CopiedEvent>, Task> append, bool ignoreManifests, IProgress<CopyProgress>? progress)
{
    readonly Lock _lock = new();
    readonly Comparison _comparison = new(source, target, ignoreManifests);

    CopyProgress _progress = new(CopyPhase.Checking, 0);

    public async Task<CopyProgress> Run(IEnumerable<string> unlistedIds)
    {
        List<string> ids = [.. (await source.Ids().NoContext()).Union(unlistedIds)];
        if (ids.Count == 0)
            throw new InvalidOperationException("The source has no persistence id, so there is nothing to copy. "
                + "Check that its settings name the right database or group.");
        _progress = _progress with { TotalIds = ids.Count };
        await Phase(CopyPhase.Checking, ids, _comparison.RequirePrefix).NoContext();
        Report(now => now with { Phase = CopyPhase.Events, Ids = 0 });
        await foreach (var page in source.Pages().NoContext().WithCancellation(source.Cancel))
            await CopyEvents([.. page]).NoContext();
        await Phase(CopyPhase.Snapshots, ids, async id =>
        {
            await CopyDeletion(id).NoContext();
            await CopySnapshots(id).NoContext();
        }).NoContext();
        // Ids that are new since the start must not go unnoticed.
        await Phase(CopyPhase.Verifying, ids.Union(await source.Ids().NoContext()), async id =>
        {
            var events = await _comparison.RequireEqual(id).NoContext();
            Report(now => now with { VerifiedEvents = now.VerifiedEvents + events });
        }).NoContext();
        Report(now => now with { Phase = CopyPhase.Done });
        return _progress;
    }

    async Task CopyEvents(List<EventEnvelope> page)
    {
        var missing = new ConcurrentDictionary<(string, long), IPersistentRepresentation>();
        await Each(page.GroupBy(envelope => envelope.PersistenceId), async ofId =>
        {
            var (from, to) =
                (await target.Highest(ofId.Key).NoContext() + 1, ofId.Max(envelope => envelope.SequenceNr));
            if (from > to) return;
            var replayed = (await source.Replay(ofId.Key, from, to, ofId.Count() + 1).NoContext()).Events;
            // An event that is written after a later one cannot be copied any more.
            if (!replayed.Select(stored => stored.SequenceNr)
                .SequenceEqual(ofId.Select(envelope => envelope.SequenceNr).Where(number => number >= from)))
                throw new JournalMismatchException(ofId.Key,
                    $"the source's replay and query disagree after {from - 1}");
            foreach (var stored in replayed) missing[(ofId.Key, stored.SequenceNr)] = stored;
        }).NoContext();
        List<CopiedEvent> events =
        [
            .. page.Where(one => missing.ContainsKey((one.PersistenceId, one.SequenceNr)))
                .Select(one => new CopiedEvent(missing[(one.PersistenceId, one.SequenceNr)], one.Tags, one.Timestamp)),
        ];
        await append(events).NoContext();
        Report(now => now with
        {
            CopiedEvents = now.CopiedEvents + events.Count,
            SkippedEvents = now.SkippedEvents + page.Count - events.Count,
        });
    }

    async Task CopyDeletion(string id)
    {
        var (first, highest) = await source.Replay(id, 1, long.MaxValue, 1).NoContext();
        // The protocol can raise an id's highest number only by writing an event, which is then deleted.
        if (first.Count == 0 && await target.Highest(id).NoContext() < highest)
            await append([new CopiedEvent(new Persistent(Array.Empty<byte>(), highest, id), [], 0)]).NoContext();
        var deletedTo = first is [var oldest] ? oldest.SequenceNr - 1 : highest;
        if (deletedTo > 0) await target.DeleteTo(id, deletedTo).NoContext();
    }

    async Task CopySnapshots(string id)
    {
        await foreach (var (number, snapshot) in _comparison.DifferentSnapshots(id).NoContext())
        {
            if (snapshot is null)
            {
                // An earlier run has copied it, and the application has deleted it since.
                await target.DeleteSnapshot(id, number).NoContext();
                continue;
            }

            await target.Save(snapshot).NoContext();
            Report(now => now with { CopiedSnapshots = now.CopiedSnapshots + 1 });
        }
    }

    Task Phase(CopyPhase phase, IEnumerable<string> ids, Func<string, Task> step)
    {
        Report(now => now with { Phase = phase, Ids = 0 });
        return Each(ids, async id =>
        {
            await step(id).NoContext();
            Report(now => now with { Ids = now.Ids + 1 });
        });
    }

    Task Each<T>(IEnumerable<T> items, Func<T, Task> step) => Parallel.ForEachAsync(items,
        new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = source.Cancel },
        async (item, _) => await step(item).NoContext());

    void Report(Func<CopyProgress, CopyProgress> change)
    {
        lock (_lock)
        {
            _progress = change(_progress);
            progress?.Report(_progress);
        }
    }
}
