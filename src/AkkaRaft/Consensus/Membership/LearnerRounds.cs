namespace AkkaRaft.Consensus;

/// <summary>
/// Decides when a learner has caught up (thesis 4.2.1). A round replicates the log up to where it ended when the round
/// began. If that takes at most the minimum election timeout, the learner would not delay commits as a voter.
/// </summary>
internal sealed class LearnerRounds
{
    readonly SortedDictionary<NodeId, (LogIndex Target, TimeSpan Began, int Number, bool IsClose)> _rounds = [];

    public int RoundsOf(NodeId learner) => _rounds.TryGetValue(learner, out var round) ? round.Number : 0;

    /// <summary>The next learner that is to become a voter, and may; null if none.</summary>
    public static NodeId? CaughtUp(NodeState node, LeaderState leader)
    {
        foreach (var learner in node.Configuration.Learners)
        {
            if (learner is not { PromoteWhenCaughtUp: true, Id: var id } || !MemberStorages.IsKnown(node, learner))
                continue;
            // A leader that is temporarily a learner has the entire log.
            if (id == node.Self || leader.Learners.Advance(node, leader.Peers[id])) return id;
        }

        return null;
    }

    /// <summary>Forgets learners that were removed, or are to stay learners.</summary>
    public void Follow(Configuration configuration)
    {
        foreach (var gone in _rounds.Keys.Where(id => configuration.Learners.All(learner => learner.Id != id
            || !learner.PromoteWhenCaughtUp)).ToList()) _rounds.Remove(gone);
    }

    /// <summary>Whether the peer is replicating, and lacks at most one message's worth of entries.</summary>
    public static bool IsClose(NodeState node, Progress peer) =>
        peer is { State: ProgressState.Replicate } && node.Log.Last.Index - peer.Match <= node.Options.MaxAppendEntries;

    /// <returns>Whether the last round was short, and the learner is still reachable and close.</returns>
    bool Advance(NodeState node, Progress peer)
    {
        var now = node.Now.Monotonic;
        if (!_rounds.TryGetValue(peer.Node, out var round)) round = (node.Log.Last.Index, now, 1, false);
        while (peer.Match >= round.Target)
        {
            round = (node.Log.Last.Index, now, round.Number + 1, now - round.Began <= node.Options.ElectionTimeoutMin);
            if (peer.Match >= round.Target) break;
        }

        _rounds[peer.Node] = round;
        return round.IsClose && IsClose(node, peer) && now - peer.LastContact <= node.Options.ElectionTimeoutMin;
    }
}
