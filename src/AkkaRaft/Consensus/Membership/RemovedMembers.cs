namespace AkkaRaft.Consensus;

/// <summary>
/// Handles removals. A leader that loses its vote leads until that is committed and known, then transfers leadership
/// and steps down (thesis 4.2.2; B69). A removed peer is sent entries until it knows that, for a bounded time (B70);
/// later it is told when it asks for votes (B23).
/// </summary>
internal static class RemovedMembers
{
    /// <summary>Retires a leader. Call it only when the loss of its vote is committed.</summary>
    public static void Advance(NodeState node, LeaderState leader, Effects effects)
    {
        var now = node.Now.Monotonic;
        if (leader.Retires is not { } retires)
        {
            LeaderReplication.SendHeartbeats(node, effects);
            leader.Retires = new PendingRetirement(leader.Round, now + (2 * node.Options.ElectionTimeoutMax));
            return;
        }

        if (now >= retires.Deadline)
        {
            RoleChanges.BecomeFollower(node, node.Term, "it is no longer a voter, and no other node has taken over",
                effects);
            return;
        }

        var told = LeaderReplication.RoundOfMajority(node, leader);
        if (told >= retires.Round && now >= retires.NextTry)
        {
            retires.NextTry = now + node.Options.HeartbeatInterval;
            LeadershipTransfer.Begin(node, leader, effects);
        }
    }

    /// <summary>
    /// Marks removed peers as leaving. Forgets a peer that is added again, since it may have another disk.
    /// </summary>
    public static void Follow(NodeState node, LeaderState leader)
    {
        foreach (var peer in leader.Peers.Values.ToList())
        {
            if (node.Configuration.Find(peer.Node) is null)
            {
                if (peer.Leaves is null) peer.LeavesAt(node.Configurations.EffectiveIndex);
            }
            else if (peer.Leaves is not null)
            {
                leader.Peers.Remove(peer.Node);
            }
        }
    }

    /// <summary>A removed peer is forgotten when it knows of its removal, or after a timeout.</summary>
    public static void OnTick(NodeState node, LeaderState leader, Effects effects)
    {
        if (leader.Peers.Values.All(peer => peer.Leaves is null)) return;
        foreach (var peer in leader.Peers.Values.Where(peer => peer.Leaves <= node.CommitIndex).ToList())
        {
            peer.LeaveIsCommitted(node.Now.Monotonic, leader.Round + 1);
            var knows = peer.Match >= peer.Leaves && peer.AckedRound >= peer.LeaveRound;
            if (knows || node.Now.Monotonic - peer.LeaveSince > 2 * node.Options.ElectionTimeoutMax)
                Forget(node, leader, peer, effects);
        }
    }

    public static void Forget(NodeState node, LeaderState leader, Progress peer, Effects effects)
    {
        leader.Peers.Remove(peer.Node);
        if (peer.State != ProgressState.Snapshot) return;
        SnapshotTaking.Retain(node, effects);
        SnapshotTaking.Compact(node, effects);
    }

    /// <summary>
    /// Whether the candidate is certainly not a member: the committed configuration here lacks it, and its log cannot
    /// have a newer one, since it ends within what is committed here, or in a term before that configuration. If it has
    /// been added again, a leader will contact it.
    /// </summary>
    public static bool IsRemoved(NodeState node, VoteRequest request)
    {
        var (index, committed) = node.Configurations.CommittedWithIndex(node.CommitIndex);
        var isOlder = request.LastEntry.Index <= node.CommitIndex
            || (node.Log.TryGetId(index, out var change) && request.LastEntry.Term < change.Term);
        return index > LogIndex.Zero && isOlder && committed.Find(request.From) is null;
    }
}

/// <summary>
/// A leader without a vote stops leading when the <paramref name="round"/> has informed the others and one has taken
/// over, or at the <paramref name="deadline"/>.
/// </summary>
internal sealed class PendingRetirement(long round, TimeSpan deadline)
{
    public long Round => round;

    public TimeSpan Deadline => deadline;

    public TimeSpan NextTry { get; set; }
}
