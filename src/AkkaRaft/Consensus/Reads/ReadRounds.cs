namespace AkkaRaft.Consensus;

/// <summary>
/// Chooses who is asked in a round of heartbeats for reads (thesis 6.4). Any majority confirms a read, so a round asks
/// only the quickest one. The choice affects how soon a read is confirmed, and never whether it may be.
/// </summary>
internal static class ReadRounds
{
    /// <summary>Asks the fewest voters that complete a quorum, and the peers that wait for a heartbeat.</summary>
    public static void AskQuorum(NodeState node, Effects effects)
    {
        var leader = node.Leadership!;
        if (QuickestQuorum(node, leader) is not { } chosen)
        {
            AskAll(node, effects);
            return;
        }

        LeaderReplication.BeginRound(node, peer => chosen.Contains(peer.Node) || peer.AwaitsHeartbeat, effects);
        leader.LastNarrowRound = leader.Round;
    }

    /// <summary>Leaves out silent peers: messages would pile up there, and the next heartbeat reaches them.</summary>
    public static void AskAll(NodeState node, Effects effects) =>
        LeaderReplication.BeginRound(node, peer => IsLive(node, peer), effects);

    /// <summary>A chosen voter may have failed or paused, so the others are asked too.</summary>
    public static void OnTick(NodeState node, Effects effects)
    {
        var leader = node.Leadership!;
        if (leader.Reads.Count > 0 && leader.LastNarrowRound == leader.Round) AskAll(node, effects);
    }

    /// <returns>Null if the voters that have answered lately are no quorum.</returns>
    static List<NodeId>? QuickestQuorum(NodeState node, LeaderState leader)
    {
        List<NodeId> chosen = [node.Self];
        // In a joint configuration, a voter that is chosen for one set may count in the other too.
        while (node.Quorum.Lacking(chosen.Contains) is { } set)
        {
            Progress? quickest = null;
            foreach (var voter in set.Voters)
            {
                if (chosen.Contains(voter) || !leader.Peers.TryGetValue(voter, out var peer)) continue;
                // A new leader takes all peers for live, also the leader that has just failed.
                if (!peer.HasAnswered || !IsLive(node, peer)) continue;
                if (quickest is null || IsQuicker(peer, quickest)) quickest = peer;
            }

            if (quickest is null) return null;
            chosen.Add(quickest.Node);
        }

        return chosen;
    }

    // Each periodic heartbeat goes to all peers, and so is a new race.
    static bool IsQuicker(Progress peer, Progress other) =>
        peer.AckedRound == other.AckedRound ? peer.AckedAt < other.AckedAt : peer.AckedRound > other.AckedRound;

    static bool IsLive(NodeState node, Progress peer) =>
        node.Now.Monotonic - peer.LastContact <= 2 * node.Options.HeartbeatInterval;
}
