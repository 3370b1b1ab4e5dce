using Akka.Actor;
using AkkaRaft.Persistence.Client;
using AkkaRaft.Persistence.Copying;
using AkkaRaft.Persistence.Formats;
using AkkaRaft.Persistence.Slicing;

namespace AkkaRaft.Persistence.Plugins;

/// <summary>The reads of one actor's recovery. Fails rather than skip events that vanish meanwhile.</summary>
internal sealed class Replay(RaftPersistence shared, IActorRef actor, string id)
{
    readonly JournalGroup _group = shared.For(id);
    readonly Writer _writer = shared.Writers.Begin(actor, id);
    readonly SnapshotLoad? _load = shared.SnapshotLoads.Take(actor, id);

    long _history;
    long _deletedTo;

    /// <param name="after">The number of the actor's snapshot, or 0.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<long> ReadHighest(long after, CancellationToken cancel)
    {
        if (id == StoredRange.Id)
            throw new ArgumentException($"The persistence id \"{id}\" is reserved. Give the actor another one.");
        if (shared.All.Count > 1) RememberedEntities.RefuseRecovery(actor, id);
        _group.Outage.ThrowIfDown();
        return shared.EventLanes.Run(id, () => ReadHead(after, cancel));
    }

    /// <summary>Replays the events in a range. Call <see cref="ReadHighest"/> first.</summary>
    public async Task ReadEvents(long from, long to, long max, Action<PageEntry> take)
    {
        var after = Math.Max(from, 1) - 1;
        if (max <= 0) return;
        await foreach (var page in
            _group.Link.Pages(new(PageKind.EventsOfId, id, after, to), CancellationToken.None).NoContext())
        {
            if (page.End < to || page.History != _history || page.DeletedTo > Math.Max(after, _deletedTo))
                throw Overtaken();
            foreach (var entry in page.Entries.TakeWhile(_ => max-- > 0)) take(entry);
            if (max <= 0) return;
            after = page.Cursor;
        }
    }

    async Task<long> ReadHead(long after, CancellationToken cancel)
    {
        // Again, since the recovery may have waited for a write that failed.
        _group.Outage.ThrowIfDown();
        var head = await _group.Link.Read(PageQuery.HeadOf(id), cancel).NoContext();
        // Before an actor starts as empty, make sure that its group was not split or replaced under this process.
        var (guard, timeout) = (_group.Link.Guard!, _group.Link.Timeouts.Request);
        if (head.Writer == SliceCopy.Moved) throw await guard.Moved(id, timeout, cancel).NoContext();
        if (head.End == 0) await guard.Confirm(timeout, cancel).NoContext();
        (_history, _deletedTo) = (head.History, head.DeletedTo);
        // Fail if the group was restored since the snapshot was loaded. Events may be deleted without a snapshot, so a
        // gap after the loaded one is an error only if a newer snapshot exists now.
        if (_load is not null && ((_load.History ?? _history) != _history
            || (_deletedTo > after && await HasNewer(_load).NoContext()))) throw Overtaken();
        _writer.Recover(new LastEvent(head.End, head.Writer));
        return head.End;

        ValueTask<bool> HasNewer(SnapshotLoad load) =>
            _group.Link.Pages(load.Newer, cancel).AnyAsync(page => page.Entries.Count > 0, cancel);
    }

    InvalidOperationException Overtaken() => new($"Events of \"{id}\" were deleted or lost during its recovery, which "
        + "would have given a wrong state. Start the actor again.");
}
