using WriteKind = AkkaRaft.Serialization.Proto.WriteKind;

namespace AkkaRaft.StateMachine;

/// <summary>Decides whether the outbox and the heap have room for all that a client's command has written.</summary>
internal sealed class RoomCheck(TableStore tables, TimerSection timers)
{
    /// <summary>Marks the start of a command.</summary>
    public int Mark => tables.Undo.Count;

    /// <returns>Null if there is room.</returns>
    public BuildGap? Missing(EvaluationRules rules, int mark, List<StateWrite> writes) =>
        rules.IsOutboxFull && writes.Exists(write => write.Kind == WriteKind.Send) ? BuildGap.FullOutbox
        : rules.IsHeapFull && Grows(mark, writes) ? BuildGap.FullHeap
        : null;

    // A command that frees rows or timers passes with its idempotency key, its messages and its changes. Those have
    // limits of their own, and refusing it would keep the heap full.
    bool Grows(int mark, List<StateWrite> writes)
    {
        var lasting = GrowthOfTables(mark, ofLibrary: false) + GrowthOfTimers(writes);
        return lasting > 0 || (lasting == 0 && 0 < GrowthOfTables(mark, ofLibrary: true)
            + writes.Where(write => write.Kind is WriteKind.Send or WriteKind.Publish).Sum(write => write.Size));
    }

    // Rows on disk take no heap, except for the write buffers, which are bounded.
    long GrowthOfTables(int mark, bool ofLibrary) => tables.Disk is not null ? 0
        : tables.Undo.GrowthSince(mark, table => StoredTable.IsHidden(table.Name) == ofLibrary);

    // The last write of each name counts.
    long GrowthOfTimers(List<StateWrite> writes) => writes
        .Where(write => write.Kind is WriteKind.SetTimer or WriteKind.CancelTimer).Reverse()
        .DistinctBy(write => Encoding.UTF8.GetString(write.Key))
        .Sum(write => (write.Kind == WriteKind.SetTimer ? SizeOfTimer(write.Row) : 0)
            - SizeOfTimer(timers.View.All.Find(write.Key)));

    // Without its times, whose length varies: extending a deadline is no growth.
    static long SizeOfTimer(Storage.Row row) =>
        row.Exists ? row.Key.Length + ActionRows.TimerIn(row).Command.CalculateSize() : 0;
}
