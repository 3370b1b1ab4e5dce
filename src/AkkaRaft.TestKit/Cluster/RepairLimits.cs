namespace AkkaRaft.TestKit.Cluster;

/// <summary>Decides whether corruption has destroyed more than a group can repair by itself.</summary>
internal static class RepairLimits
{
    /// <summary>Whether the group must wait. Call it after the faults, once all nodes could start.</summary>
    public static bool AreExceeded(IReadOnlyList<SimulatedNode> nodes)
    {
        if (nodes.Any(node => node.IsBeyondRepair)) return true;
        List<NodeState> states = [.. nodes.Where(node => !node.IsWiped && !node.IsLeftBehind)
            .Select(node => node.View.State).OfType<NodeState>()];
        if (nodes.Any(HasOnlySuspectCopy)) return true;
        // Uses the vote floors on the disks (the last entry that a node may have lost), not the rules under test.
        var floors = nodes.Where(node => node.View.Disk.Floor is not null)
            .ToDictionary(node => node.Id, node => node.View.Disk.Floor!.Value);
        return floors.Count > 0 && !states.Exists(CouldWin);

        // A majority needs this leader's snapshot, which is corrupt. Its memory cannot replace that: a handler threw,
        // so the machine's output is held back, and no replica is left that could confirm the failure.
        bool HasOnlySuspectCopy(SimulatedNode node) =>
            node.View.State is { Role: RaftRole.Leader, ReplaceSnapshotAt: not null } leader
            && node.AppliedUpTo > leader.Applied
            && !leader.Quorum.Holds(voter =>
                states.Exists(state => state.Self == voter && state.Log.Last.Index >= leader.Log.Base.Index));

        bool CouldWin(NodeState candidate) => !candidate.Configuration.Members.IsEmpty
            && candidate.Configurations.MayVote(candidate.Self, candidate.Storage, candidate.CommitIndex)
            && Grants(candidate.Self, candidate.Log.Last)
            && candidate.Quorum.Holds(voter => Grants(voter, candidate.Log.Last) && !IsUnmet(voter, candidate));

        // An initial member that no leader has met looks like one with a wiped disk, so its vote does not count (B71).
        bool IsUnmet(NodeId voter, NodeState candidate) => candidate.Log.Last != EntryId.Zero
            && candidate.Configuration.Find(voter)?.Storage is null
            && states.Exists(state => state.Self == voter && state.Log.Last == EntryId.Zero);

        bool Grants(NodeId voter, EntryId last) =>
            states.Find(state => state.Self == voter) is { } state && last.IsAtLeastAsUpToDateAs(state.Log.Last)
            && (!floors.TryGetValue(voter, out var floor) || last.IsAtLeastAsUpToDateAs(floor.Last));
    }
}
