namespace AkkaRaft.Consensus;

/// <summary>Elections (Raft 5.2, 5.4.1) with pre-votes (thesis 9.6).</summary>
internal static class Election
{
    /// <summary>No leader was heard in time (Raft 5.2), or a <see cref="Campaign"/> came.</summary>
    public static void OnElectionTimeout(NodeState node, Effects effects) =>
        StartCampaign(node, $"no leader was heard in term {node.Term}", effects);

    public static void StartCampaign(NodeState node, string reason, Effects effects)
    {
        // A request to campaign does not end the promise to a live leader to vote for no other node.
        if (node.LeaderIsAlive) return;
        // A leader that has been silent this long sends no more chunks. A restore that has begun continues.
        SnapshotReceiving.Abandon(node, effects);
        if (!node.MayCampaign || node.IsRestoring || Bootstrapping.IsRefused(node))
        {
            node.RestartElectionTimer();
            return;
        }

        if (YieldsToHealthyNodes(node))
        {
            node.RestartElectionTimer();
            return;
        }

        // A candidate's log must be durable (B12, B26). The next tick retries.
        if (node.Log.IsWriting || !node.TermAndVote.IsVoteDurable) return;

        RoleChanges.BecomePreCandidate(node, reason, effects);
        Count(node, node.Self, granted: true);
        AskVoters(node, ElectionKind.PreVote, effects);
        Decide(node, effects);
    }

    /// <summary>The voter's side (Raft 5.2, 5.4.1).</summary>
    public static void OnVoteRequest(NodeState node, VoteRequest request, Effects effects)
    {
        var refusal = RefusalOf(node, request);
        if (refusal == VoteRefusal.None && GoesFirst(node, request)) refusal = VoteRefusal.AlreadyVoted;
        if (refusal == VoteRefusal.None && request.Kind == ElectionKind.Vote)
        {
            Grant(node, request, effects);
            if (!node.TermAndVote.IsVoteDurable) return;   // OnVoteDurable answers
        }

        if (request.Kind == ElectionKind.PreVote) EarlyElection.OnAnswered(node, refusal);
        effects.Send(request.From, new VoteReply(node.Self, node.Term, request.Kind, request.Round, refusal)
        {
            CandidateIsRemoved = refusal != VoteRefusal.None && RemovedMembers.IsRemoved(node, request),
        });
    }

    /// <summary>
    /// Grants a vote that raised the term, in one write for both. A refusal waits until the term is durable.
    /// </summary>
    public static bool TryGrantInNewTerm(NodeState node, VoteRequest request, Effects effects)
    {
        if (request.Kind != ElectionKind.Vote || RefusalOf(node, request) != VoteRefusal.None) return false;
        Grant(node, request, effects);
        return true;
    }

    /// <summary>The journal has this term and vote: only now may the vote be announced (B01).</summary>
    public static void OnVoteDurable(NodeState node, Effects effects)
    {
        if (!node.TermAndVote.IsVoteDurable || node.TermAndVote.VotedFor is not { } votedFor) return;
        if (votedFor != node.Self)
        {
            effects.Send(
                votedFor, new VoteReply(node.Self, node.Term, ElectionKind.Vote, node.GrantedRound, VoteRefusal.None));
        }
        else if (node.Role == RaftRole.Candidate && node.VotesGranted.Count == 0)
        {
            Count(node, node.Self, granted: true);
            AskVoters(node, ElectionKind.Vote, effects);
            Decide(node, effects);
        }
    }

    /// <summary>The candidate's side: each voter counts once, and only for this very campaign (B06, B07).</summary>
    public static void OnVoteReply(NodeState node, VoteReply reply, Effects effects)
    {
        node.LastCampaign?.Note(reply, node.Now.Monotonic);
        var expected = node.Role switch
        {
            RaftRole.PreCandidate => ElectionKind.PreVote,
            RaftRole.Candidate => ElectionKind.Vote,
            _ => (ElectionKind?)null,
        };
        if (reply.Kind != expected || reply.Round != node.CampaignRound) return;
        if (reply.CandidateIsRemoved)
        {
            node.IsReportedRemoved = true;
            RoleChanges.BecomeFollower(node, node.Term, $"node {reply.From} says that it was removed", effects);
            return;
        }

        if (reply.Kind == ElectionKind.Vote && reply.Granted && reply.Term != node.Term) return;
        if (MemberStorages.IsOfAnother(node, reply)) return;
        if (EarlyElection.WillAskAgain(node, reply)) return;

        Count(node, reply.From, reply.Granted);
        Decide(node, effects);
    }

    static VoteRefusal RefusalOf(NodeState node, VoteRequest request)
    {
        // Neither node need be a member here: the configuration that made it one may still be in flight (thesis 4.1;
        // B22, B23).
        var over = request.Kind == ElectionKind.PreVote ? request.ElectionTerm <= node.Term : request.Term < node.Term;
        if (over) return VoteRefusal.StaleTerm;
        if (node.LeaderIsAlive && !request.IsTransfer) return VoteRefusal.LeaderAlive;
        if (!MemberStorages.MayVote(node, request) || MemberStorages.IsOfAnother(node, request))
            return VoteRefusal.NotAdmitted;
        if (request.Kind == ElectionKind.Vote && node.TermAndVote.VotedFor is { } votedFor && votedFor != request.From)
            return VoteRefusal.AlreadyVoted;
        if (Bootstrapping.IsRefused(node) && request.LastEntry == EntryId.Zero) return VoteRefusal.NotAdmitted;
        if (!node.ReachesFloor(request.LastEntry)) return VoteRefusal.LogBehind;
        return request.LastEntry.IsAtLeastAsUpToDateAs(node.Log.Last) ? VoteRefusal.None : VoteRefusal.LogBehind;
    }

    /// <summary>
    /// Two nodes that campaign at the same moment would each vote for themselves, and waste an election timeout. So one
    /// of them yields, but only briefly, since the other one may be unable to win.
    /// </summary>
    static bool GoesFirst(NodeState node, VoteRequest request) =>
        request.Kind == ElectionKind.PreVote && node.Role == RaftRole.PreCandidate
        && node.Self.CompareTo(request.From) < 0
        && node.Log.Last.IsAtLeastAsUpToDateAs(request.LastEntry)
        && node.Now.Monotonic - node.ElectionTimerStarted < node.Options.ElectionTimeoutMin / 4;

    /// <summary>
    /// A node whose state machine cannot serve leaves the others time for several elections. Then it campaigns too: its
    /// log may be the only one that can win, and it transfers leadership once a healthy voter has that log. A diverged
    /// node goes before the others: it applies entries, so it can lead the comparison of states that shows which
    /// replicas are right.
    /// </summary>
    static bool YieldsToHealthyNodes(NodeState node) => node.Machine != RaftMachineCondition.Healthy
        && !node.IsOnlyVoter && node.Now.Monotonic - node.LeaderContact
        < (node.Machine == RaftMachineCondition.Diverged ? 3 : 5) * node.Options.ElectionTimeoutMax;

    static void Grant(NodeState node, VoteRequest request, Effects effects)
    {
        // A node that votes for another no longer wants an election itself.
        if (node.Role == RaftRole.PreCandidate)
            RoleChanges.BecomeFollower(node, node.Term, $"it votes for node {request.From}", effects);
        Invariant.Holds(node.Role == RaftRole.Follower);
        node.TermAndVote.Give(request.From);
        node.GrantedRound = request.Round;
        node.RestartElectionTimer();
    }

    static void AskVoters(NodeState node, ElectionKind kind, Effects effects)
    {
        Invariant.Holds(!node.Log.IsWriting);
        var term = kind == ElectionKind.PreVote ? node.Term.Next : node.Term;
        node.LastCampaign = new CampaignRecord(kind, term, node.CampaignRound, node.Now.Monotonic,
            [.. node.Quorum.Voters.Where(voter => voter != node.Self)]);
        foreach (var voter in node.Quorum.Voters)
        {
            if (voter != node.Self) Ask(node, voter, kind, effects);
        }
    }

    public static void Ask(NodeState node, NodeId voter, ElectionKind kind, Effects effects) =>
        effects.Send(voter, new VoteRequest(node.Self, node.Term, kind, node.CampaignRound, node.Log.Last)
        {
            IsTransfer = node.CampaignIsTransfer,
            VoterStorage = node.Configuration.Find(voter)?.Storage,
        });

    static void Count(NodeState node, NodeId voter, bool granted) =>
        (granted ? node.VotesGranted : node.VotesRefused).Add(voter);

    static void Decide(NodeState node, Effects effects)
    {
        var needsAll = Bootstrapping.NeedsAllVotes(node);
        switch (needsAll ? Bootstrapping.CountAllVotes(node) : node.Quorum.Count(node.VotesGranted, node.VotesRefused))
        {
            case VoteOutcome.Won when node.Role == RaftRole.PreCandidate:
                RoleChanges.BecomeCandidate(node, "a majority would vote for it", effects);
                break;
            case VoteOutcome.Won:
                RoleChanges.BecomeLeader(node, $"a majority voted for it: {string.Join(", ", node.VotesGranted)}",
                    effects);
                break;
            case VoteOutcome.Lost when needsAll:
                RoleChanges.BecomeFollower(node, node.Term, "an initial member would not vote for it", effects);
                break;
            case VoteOutcome.Lost:
                RoleChanges.BecomeFollower(node, node.Term, "a majority would not vote for it", effects);
                break;
            case VoteOutcome.Pending:
                break;
        }
    }
}
