namespace AkkaRaft.Consensus;

/// <summary>The state machine gets committed entries in log order, each once (Raft 5.3), in bounded batches.</summary>
internal static class MachineFeed
{
    public static void Feed(NodeState node, Effects effects)
    {
        // A state machine that restores a snapshot is given nothing (B56).
        if (node.IsMachineRestoring || node.Buffers.AreFull || SnapshotTaking.WaitsForDisk(node)) return;
        var last = LogIndex.Min(node.CommitIndex, node.Applied + node.Options.MaxApplyEntries);
        if (last <= node.Applying || node.Budget.Room() is not (> 0 and var room)) return;
        var entries = node.Log.Slice(node.Applying.Next, last, int.MaxValue, room);
        effects.Add(new ApplyCommitted(entries));
        node.Applying = entries[^1].Index;
        node.Budget.OnFed(entries);
        SnapshotTaking.TakeIfDue(node, effects);
    }

    public static void OnApplied(NodeState node, Applied applied, Effects effects)
    {
        Invariant.Holds(applied.Index >= node.Applied && applied.Index <= node.Applying);
        node.Applied = applied.Index;
        if (applied.Obsolete > node.Obsolete) node.Archive.OnObsolete(node.Now.Monotonic);
        node.Obsolete = LogIndex.Max(node.Obsolete, applied.Obsolete);
        node.Leadership?.ReleasePending(node);
        // A replica in doubt (a handler threw, perhaps only here) takes no snapshots: it must apply these again.
        if (node.Machine != RaftMachineCondition.InDoubt) node.Backlog.Release(applied.Index);
        node.Buffers.OnApplied(applied, node.LastSnapshotTry);
        if (node.Options.TablesOnDisk) SnapshotTaking.TakeIfDue(node, effects);
        Feed(node, effects);
        node.Leadership?.HasDeadlines = applied.HasDeadlines;
        ReadAnswers.Give(node, effects);
        if (node.Role == RaftRole.Leader) LeadershipTransfer.Advance(node, effects);
    }
}
