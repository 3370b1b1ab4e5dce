using System.Collections.Concurrent;
using Akka.Persistence;

namespace AkkaRaft.Persistence.Copying;

/// <summary>One run of a <see cref="JournalCopy"/>. It resumes at the target's highest sequence numbers.</summary>
internal sealed class CopyRun(JournalAccess source, JournalAccess target, bool ignoreManifests,
    IProgress<CopyProgress>? progress)
{
    static readonly TimeSpan BetweenReports = TimeSpan.FromSeconds(1);

    readonly Lock _lock = new();

    /// <summary>The target's highest numbers, so that it is not asked again for each page.</summary>
    readonly ConcurrentDictionary<string, long> _copiedTo = [];

    readonly Comparison _comparison = new(source, target, ignoreManifests);

    CopyProgress _progress = new(CopyPhase.Checking, 0);

    /// <summary>Writes events directly to the group in an import; null in an export.</summary>
    public ImportWriter? Import { get; init; }

    /// <summary>Chooses the unreadable events that are left out.</summary>
    public Func<UnreadableEventException, bool>? Skip { get; init; }

    public async Task<CopyProgress> Run(IEnumerable<string> unlistedIds)
    {
        var listed = await source.Ids().NoContext();
        List<string> unlisted = [.. unlistedIds.Except(listed)];
        List<string> ids = [.. listed.Union(unlisted)];
        if (ids.Count == 0)
            throw new InvalidOperationException("The source has no persistence id, so there is nothing to copy. "
                + "Check that its settings name the right database or group.");
        _progress = _progress with { TotalIds = ids.Count };
        using var ended = new CancellationTokenSource();
        var reporting = KeepReporting(ended.Token);
        try
        {
            await Each(unlisted, RequireInSource).NoContext();
            await CopyAllEvents(ids).NoContext();
            await Finish(ids).NoContext();
        }
        finally
        {
            await ended.CancelAsync().NoContext();
            await reporting.NoContext(ConfigureAwaitOptions.SuppressThrowing);
        }

        Report(now => now with { Phase = CopyPhase.Done });
        return _progress;
    }

    // A padded or quoted id would be equal on both sides, and the intended one would be left behind.
    async Task RequireInSource(string id)
    {
        if (await source.Highest(id).NoContext() > 0) return;
        if (await source.Snapshot(id, long.MaxValue).NoContext() is not null) return;
        throw new ArgumentException($"The source has neither an event nor a snapshot of the given id \"{id}\". Nothing "
            + "was copied. Give the ids exactly as they are stored, without padding, quotes or a heading.");
    }

    async Task KeepReporting(CancellationToken ended)
    {
        while (true)
        {
            await Task.Delay(BetweenReports, TimeProvider.System, ended).NoContext();
            Report(now => now);
        }
    }

    async Task CopyAllEvents(List<string> ids)
    {
        try
        {
            await Phase(CopyPhase.Checking, ids, async id =>
            {
                if (Skip is not null) await source.Unreadable.Find(id, Skip).NoContext();
                await _comparison.RequirePrefix(id).NoContext();
            }).NoContext();
            Report(now => now with { Phase = CopyPhase.Events, Ids = 0, UnreadableEvents = source.Unreadable.Count });
            var pages = source.Unreadable.Count == 0 ? source.Pages() : source.Pages(await ListById(ids).NoContext());
            await foreach (var page in pages.NoContext().WithCancellation(source.Cancel))
                await CopyEvents([.. page]).NoContext();
        }
        catch (Exception error) when (Import is not null && Skip is null && UnreadableEvents.MayExplain(error))
        {
            // This throws a better error if an event is the cause.
            await Each(ids, id => source.Unreadable.Find(id, _ => false)).NoContext();
            throw;
        }
    }

    /// <summary>Lists events id by id: a query of all stops at an unreadable one, and may lose earlier ones.</summary>
    async Task<IEnumerable<ListedEvent>> ListById(List<string> ids)
    {
        var lists = new IEnumerable<ListedEvent>[ids.Count];
        await Each(ids.Index(), async id => lists[id.Index] = await source.List(id.Item).NoContext()).NoContext();
        return ListedEvent.Merged(lists);
    }

    async Task Finish(List<string> ids)
    {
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
    }

    async Task CopyEvents(List<ListedEvent> page)
    {
        var missing = new ConcurrentDictionary<(string, long), IPersistentRepresentation>();
        await Each(page.GroupBy(envelope => envelope.PersistenceId), async ofId =>
        {
            if (!_copiedTo.TryGetValue(ofId.Key, out var copied)) copied = await target.Highest(ofId.Key).NoContext();
            var (from, to) = (copied + 1, ofId.Max(envelope => envelope.SequenceNr));
            _copiedTo[ofId.Key] = Math.Max(copied, to);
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
        await Append(events, count => Report(now => now with { CopiedEvents = now.CopiedEvents + count })).NoContext();
        Report(now => now with { SkippedEvents = now.SkippedEvents + page.Count - events.Count });
    }

    async Task Append(List<CopiedEvent> events, Action<int> written)
    {
        if (Import is null)
        {
            await target.Append(events, written).NoContext();
            return;
        }

        _comparison.RequireLossless(events.Select(one => one.Stored));
        await Import.Append(events).NoContext();
        written(events.Count);
    }

    async Task CopyDeletion(string id)
    {
        var (first, highest) = await source.Replay(id, 1, long.MaxValue, 1).NoContext();
        // The protocol can raise an id's highest number only by writing an event, which is then deleted.
        if (first.Count == 0 && await target.Highest(id).NoContext() < highest)
            await Append([new CopiedEvent(new Persistent(Array.Empty<byte>(), highest, id), [], 0)], _ => { })
                .NoContext();
        // The number of a skipped last event is not used again: a projection may have seen it.
        if (source.Unreadable.IsSkipped(id, highest)
            && await target.Highest(id).NoContext() is var last && last < highest)
            await Import!.RaiseHighest(id, last, highest).NoContext();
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
