namespace AkkaRaft.Consensus;

/// <summary>
/// Why a node would not start an election now. It mirrors <c>Timeouts.OnTick</c>, for diagnosis only.
/// </summary>
internal static class ElectionObstacles
{
    public static RaftElectionObstacle Of(NodeState node, TimeSpan now)
    {
        if (node.Role == RaftRole.Leader) return RaftElectionObstacle.Leads;
        if (!node.ReachesFloor(node.Log.Last))
        {
            var follows = node is { Leader: not null, LeaderIsAlive: true };
            return follows ? RaftElectionObstacle.LeaderAlive : RaftElectionObstacle.Repairing;
        }

        if (Bootstrapping.IsRefused(node)) return RaftElectionObstacle.ClusterExists;
        if (!node.MayCampaign) return RaftElectionObstacle.NotAVoter;
        if (node.IsRestoring) return RaftElectionObstacle.InstallingSnapshot;
        if (node.Role is RaftRole.PreCandidate or RaftRole.Candidate)
            return node.TermAndVote.IsVoteDurable ? RaftElectionObstacle.None : RaftElectionObstacle.VoteBeingWritten;
        if (node.LeaderIsAlive) return RaftElectionObstacle.LeaderAlive;
        // The disk is an obstacle only once the timer has expired (B12, B26).
        if (now < node.ElectionDeadline) return RaftElectionObstacle.TimerRunning;
        if (node.Log.IsWriting) return RaftElectionObstacle.LogBeingWritten;
        return node.TermAndVote.IsVoteDurable ? RaftElectionObstacle.None : RaftElectionObstacle.VoteBeingWritten;
    }
}
