using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Machine;

/// <summary>The timer's command that continues the deletions.</summary>
internal sealed record PurgeEvents;

/// <summary>Deletes events: hides them at once, and removes their rows in steps of bounded size.</summary>
/// <param name="heads">Have each persistence id's sequence number up to which its events are deleted.</param>
/// <param name="chains">The events.</param>
/// <param name="pending">The same number, for the ids that still have such rows.</param>
internal sealed class Deletions(Heads heads, EventChains chains, Table<string, long> pending)
{
    const int LeastCost = 1024;

    public bool ArePending => pending.Count > 0;

    public void Delete(Operation delete, CommandScope scope)
    {
        if (heads.Find(delete.Id) is not { } head) return;
        var to = Math.Min(new ByteReader(delete.Arguments).Number(), head.Last.Highest);
        if (to <= head.DeletedTo) return;
        heads.Put(delete.Id, head = head with { DeletedTo = to }, scope);
        Purge(delete.Id, head, scope);
    }

    public void Continue(CommandScope scope)
    {
        foreach (var id in pending.Keys.TakeWhile(_ => scope.PurgeBudget > 0)) Purge(id, heads.Find(id)!.Value, scope);
    }

    public bool Hides(PageEntry stored) => ArePending && EventRow.Read(stored.Bytes) is var row
        && row.Number <= pending.GetValueOrDefault(row.Id);

    void Purge(string id, Head head, CommandScope scope)
    {
        if (scope.PurgeBudget > 0 && RemoveRows(id, head, scope)) pending.Remove(id);
        else pending[id] = head.DeletedTo;
    }

    /// <summary>Removes deleted rows within the budget, but always a whole run of up to 32 events (a segment), to
    /// ensure progress.</summary>
    /// <returns>Whether none is left.</returns>
    bool RemoveRows(string id, Head head, CommandScope scope)
    {
        scope.PurgeBudget -= LeastCost;
        foreach (var segment in chains.SegmentsOf(id, head, after: 0))
        {
            var isLast = false;
            foreach (var (offset, bytes) in segment)
            {
                var row = EventRow.Read(bytes);
                if (row.Number <= head.DeletedTo) chains.Remove(id, offset, row);
                isLast = row.Number >= head.DeletedTo;
                scope.PurgeBudget -= Math.Max(bytes.Length, LeastCost);
            }

            if (isLast || scope.PurgeBudget <= 0) return isLast;
        }

        return true;
    }
}
