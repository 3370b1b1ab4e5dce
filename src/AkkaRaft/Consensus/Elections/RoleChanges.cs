namespace AkkaRaft.Consensus;

/// <summary>All changes of role (Raft figure 4). Any other transition is a bug and stops the node.</summary>
internal static class RoleChanges
{
    /// <summary>
    /// Steps down, or adopts a later term (Raft 5.1, 5.2). The election timer keeps running unless this node led: only
    /// a granted vote or a valid leader restarts it (B13).
    /// </summary>
    public static void BecomeFollower(NodeState node, Term term, string reason, Effects effects)
    {
        Invariant.Holds(term >= node.Term);
        var wasLeading = node.Leadership;
        if (wasLeading is not null) GroupClock.OnHeard(node, GroupClock.Next(node).Clock);
        var termRose = term > node.Term;
        if (termRose)
        {
            node.TermAndVote.Raise(term);
            ForgetTermKnowledge(node);
            SnapshotReceiving.Abandon(node, effects);
        }

        node.Leadership = null;
        node.VotesGranted.Clear();
        node.VotesRefused.Clear();
        if (wasLeading is not null)
        {
            node.RestartElectionTimer();
            node.LeaderContact = node.Now.Monotonic;
        }

        ChangeRole(node, RaftRole.Follower, reason, effects);

        // The new term's leader is not known yet. An old leader must not protect itself from votes (B19).
        if (termRose || wasLeading is not null) ChangeLeader(node, null, effects);
        if (wasLeading is null) return;
        ReadIndex.RefuseAll(wasLeading, effects);
        LeadershipTransfer.OnLeadershipLost(wasLeading, termRose, effects);
        Membership.OnLeadershipLost(node, wasLeading, effects);
    }

    /// <summary>Asks first whether an election could be won (thesis 9.6). Nothing durable changes (B04).</summary>
    public static void BecomePreCandidate(NodeState node, string reason, Effects effects)
    {
        StartCampaign(node);
        ChangeRole(node, RaftRole.PreCandidate, reason, effects);
        ChangeLeader(node, null, effects);
    }

    /// <summary>
    /// A new term, and the node's own vote in it (Raft 5.2). It asks for votes in <see cref="Election.OnVoteDurable"/>.
    /// </summary>
    public static void BecomeCandidate(NodeState node, string reason, Effects effects)
    {
        Invariant.Holds(node.Role == RaftRole.PreCandidate);
        Stand(node, reason, effects);
    }

    /// <summary>The leader asked for this election (thesis 3.10): it needs no pre-vote.</summary>
    public static void BecomeCandidateByTransfer(NodeState node, string reason, Effects effects)
    {
        Invariant.Holds(node.Role == RaftRole.Follower);
        Stand(node, reason, effects);
        node.CampaignIsTransfer = true;
        ChangeLeader(node, null, effects);
    }

    static void Stand(NodeState node, string reason, Effects effects)
    {
        StartCampaign(node);
        node.TermAndVote.Raise(node.Term.Next);
        node.TermAndVote.Give(node.Self);
        ForgetTermKnowledge(node);
        ChangeRole(node, RaftRole.Candidate, reason, effects);
    }

    /// <summary>A majority gave its votes of this term: only one candidate can have that (Raft 5.2).</summary>
    public static void BecomeLeader(NodeState node, string reason, Effects effects)
    {
        Invariant.Holds(node.Role == RaftRole.Candidate && node.TermAndVote.IsVoteDurable
            && node.TermAndVote.VotedFor == node.Self);
        var next = node.Log.Last.Index.Next;
        node.FailedCampaigns = 0;
        node.Leadership = new LeaderState
        {
            FirstIndex = next, NextHeartbeat = node.Now.Monotonic + node.Options.HeartbeatInterval,
            Clock = (GroupClock.Latest(node), node.Now.Monotonic),
            ApplyMark = (node.Applied, node.Applied, node.Now.Monotonic),
        };
        LeaderReplication.FollowConfiguration(node, node.Leadership, next);
        ChangeRole(node, RaftRole.Leader, reason, effects);
        ChangeLeader(node, node.Self, effects);

        // Entries of earlier terms are committed only together with one of this term (Raft 5.4.2, 8).
        LeaderReplication.Append(node, MemberStorages.FirstEntries(node, FormatSwitch.FirstEntry(node)), effects);
    }

    public static void ChangeLeader(NodeState node, NodeId? leader, Effects effects)
    {
        if (node.Leader == leader) return;
        node.Leader = leader;
        effects.Add(new LeaderChange(node.Term, leader));
        FollowerReads.OnLeaderChanged(node, effects);
    }

    static void StartCampaign(NodeState node)
    {
        node.CampaignRound++;
        node.CampaignIsTransfer = false;
        node.FailedCampaigns++;
        node.VotesGranted.Clear();
        node.VotesRefused.Clear();
        node.RestartElectionTimer();
    }

    /// <summary>What was learned from one term's leader does not hold for the next one.</summary>
    static void ForgetTermKnowledge(NodeState node)
    {
        node.Verified = LogIndex.Zero;
        node.LeaderCommit = LogIndex.Zero;
        node.LastRound = 0;
        node.Quiescence.LeaderClock = null;
        node.Rank = 0;
    }

    static void ChangeRole(NodeState node, RaftRole to, string reason, Effects effects)
    {
        var from = node.Role;
        var legal = (from, to) switch
        {
            (_, RaftRole.Follower) => true,
            (RaftRole.Follower or RaftRole.PreCandidate or RaftRole.Candidate, RaftRole.PreCandidate) => true,
            (RaftRole.PreCandidate, RaftRole.Candidate) => true,
            (RaftRole.Follower, RaftRole.Candidate) => true,   // in a leadership transfer (thesis 3.10)
            (RaftRole.Candidate, RaftRole.Leader) => true,
            _ => false,
        };
        if (!legal) Invariant.Broken($"a {from} cannot become a {to}");
        node.Role = to;
        effects.Add(new RoleChange(from, to, node.Term, reason));
    }
}
