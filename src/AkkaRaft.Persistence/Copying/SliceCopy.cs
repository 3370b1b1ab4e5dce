using AkkaRaft.Persistence.Client;
using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Copying;

/// <summary>
/// Moves persistence ids from one group to another. It copies the stored bytes, so it needs neither the types nor the
/// serializers of the events.
/// </summary>
internal sealed class SliceCopy(GroupLink source, GroupLink target, CancellationToken cancel)
{
    /// <summary>The last writer of an id that has left its group. The tokens of actors are random.</summary>
    public const ulong Moved = ulong.MaxValue;

    /// <summary>
    /// The snapshot of an id that has left its group. A reader without ranges and <see cref="Moved"/>
    /// would start the actor as empty. It fails to load this snapshot instead, and logs the manifest.
    /// </summary>
    public static readonly Payload Tombstone =
        new(int.MaxValue, "moved to another group by JournalCopy.Split; use AkkaRaft 0.6 or later", default);

    public Task<Page> SourceHead(string id) => source.Read(PageQuery.HeadOf(id), cancel);

    public Task<Page> TargetHead(string id) => target.Read(PageQuery.HeadOf(id), cancel);

    /// <summary>Appends events in their order.</summary>
    public Task Append(IEnumerable<EventRow> rows) => ImportWriter.Append(target, rows);

    /// <summary>Copies the id's highest number and deletions. Call it after its events are copied.</summary>
    public async Task CopyHead(string id, Page head)
    {
        if ((await TargetHead(id).NoContext()).End is var copied && copied < head.End)
            await ImportWriter.RaiseHighest(target, id, copied, head.End).NoContext();
        if (head.DeletedTo > 0) await target.Write([Operation.DeleteEvents(id, default, head.DeletedTo)]).NoContext();
    }

    /// <returns>The number of snapshots.</returns>
    public async Task<int> CopySnapshots(string id)
    {
        // The source may have deleted or replaced those that an earlier run copied.
        await DeleteSnapshots(target, SnapshotsOf(id)).NoContext();
        var count = 0;
        await foreach (var snapshot in Snapshots(source, id).NoContext())
        {
            var reader = new ByteReader(snapshot.Bytes);
            var key = new SnapshotKey(snapshot.Position, reader.Number());
            await target.Write([Operation.SaveSnapshot(id, default, key, Payload.Read(reader))]).NoContext();
            count++;
        }

        return count;
    }

    /// <returns>The number of events.</returns>
    /// <exception cref="JournalMismatchException">The groups differ in the id.</exception>
    public async Task<long> RequireEqual(string id)
    {
        var (ours, theirs) = (await SourceHead(id).NoContext(), await TargetHead(id).NoContext());
        if (ours.End != theirs.End)
            throw new JournalMismatchException(id,
                $"the source's highest number is {ours.End}, the target's {theirs.End}");
        await RequireEqual(id, "snapshot", Snapshots(source, id), Snapshots(target, id)).NoContext();
        return await RequireEqual(id, "event", Events(source, id), Events(target, id)).NoContext();
    }

    /// <summary>
    /// Deletes the id's events and snapshots in the source, and makes <see cref="Moved"/> its last writer. That stops
    /// its actor in a process that was left running: the next write is fenced, and the next recovery fails.
    /// </summary>
    /// <param name="id">The persistence id.</param>
    /// <param name="head">What the source had before the copy. If it has more now, nothing is deleted.</param>
    public async Task Remove(string id, Page head)
    {
        var mark = head.Writer == Moved ? head.End : head.End + 1;
        if (head.Writer != Moved)
        {
            var fence = new Fence(new LastEvent(head.End, head.Writer), Moved);
            var refused = await source.Write([
                Operation.SaveSnapshot(id, fence, new SnapshotKey(mark, 0), Tombstone),
                Operation.DeleteEvents(id, fence, mark),
            ]).NoContext();
            if (refused.Count > 0) throw new JournalMismatchException(id, "the source was written during the split");
        }

        await DeleteSnapshots(source, SnapshotsOf(id) with { Through = mark - 1 }).NoContext();
    }

    static async Task<long> RequireEqual(string id, string what, IAsyncEnumerable<PageEntry> ours,
        IAsyncEnumerable<PageEntry> copies)
    {
        var count = 0L;
        var theirs = copies.GetAsyncEnumerator();
        await using var closing = theirs.NoContext();
        await foreach (var one in ours.NoContext())
        {
            if (!await theirs.MoveNextAsync().NoContext() || one.Position != theirs.Current.Position
                || !one.Bytes.Span.SequenceEqual(theirs.Current.Bytes.Span)) throw Differs(one);
            count++;
        }

        return await theirs.MoveNextAsync().NoContext() ? throw Differs(theirs.Current) : count;

        JournalMismatchException Differs(PageEntry entry) =>
            new(id, $"{what} {entry.Position} is not the same in both");
    }

    static PageQuery SnapshotsOf(string id) =>
        new(PageKind.Snapshots, id, -1, long.MaxValue) { IsBackward = true, Ticks = (0, long.MaxValue) };

    /// <summary>The bodies of the id's events.</summary>
    IAsyncEnumerable<PageEntry> Events(GroupLink link, string id) =>
        link.Stored(new PageQuery(PageKind.EventsOfId, id, 0, long.MaxValue), cancel)
            .Select(row => row with { Bytes = EventRow.Read(row.Bytes).Body });

    /// <summary>The time and payload of each snapshot of the id.</summary>
    async IAsyncEnumerable<PageEntry> Snapshots(GroupLink link, string id)
    {
        await foreach (var (number, _) in link.Stored(SnapshotsOf(id), cancel).NoContext())
        {
            var query = SnapshotsOf(id) with { Kind = PageKind.NewestSnapshot, After = number - 1, Through = number };
            foreach (var found in (await link.Read(query, cancel).NoContext()).Entries) yield return found;
        }
    }

    /// <summary>One at a time, since the state machine holds in memory what a command removes.</summary>
    async Task DeleteSnapshots(GroupLink link, PageQuery which)
    {
        await foreach (var (number, row) in link.Stored(which, cancel).NoContext())
        {
            var key = new SnapshotKey(number, new ByteReader(row).Number());
            await link.Write([Operation.DeleteSnapshots(which.Name, default, [key])]).NoContext();
        }
    }
}
