namespace AkkaRaft.Consensus;

/// <summary>The follower's side of log replication (Raft 5.3).</summary>
internal static class FollowerReplication
{
    public static void OnAppendEntries(NodeState node, AppendEntries request, Effects effects)
    {
        // A deposed leader's message must not touch the election timer (B14).
        if (request.Term < node.Term)
        {
            effects.Send(request.From, AppendEntriesReply.StaleTerm(node.Self, node.Term));
            return;
        }

        CheckForm(request);
        HearLeader(node, request, effects);
        node.LastRound = Math.Max(node.LastRound, request.Round);
        if (request.Rank > 0) node.Rank = request.Rank;
        Repairing.OnAnswer(node, request.Repair, effects);
        LocalReads.OnHeard(node, request.CommitIndex, effects);
        // As if the network had lost it. The reply to the next heartbeat makes the leader pause.
        if (request.Entries.Count > 0 && ApplyBacklog.IsFull(node)) return;

        if (!node.Log.Matches(request.Previous))
        {
            // The hint jumps over a whole term, so that a long divergence takes one round per term (Raft 5.3).
            var hint = node.Log.LastPossibleMatch(request.Previous);
            var conflict = AppendEntriesReply.Conflict(node.Self, node.Term, node.LastRound, request.Previous, hint);
            effects.Send(request.From, Signed(node, conflict));
            return;
        }

        var appended = node.Log.AppendAfter(request.Previous, request.Entries, node.CommitIndex);
        // A leader never overwrites what it has sent (Raft 5.3).
        Invariant.Holds(appended is null || appended.Previous.Index >= node.Verified);
        node.Verified = LogIndex.Max(node.Verified, request.LastIndex);
        node.LeaderCommit = LogIndex.Max(node.LeaderCommit, request.CommitIndex);
        GroupClock.OnHeard(node, request.Clock);
        if (request.Entries.Count == 0) node.Quiescence.LeaderClock = (request.Clock, request.SentAt);

        if (appended is null)
        {
            AdvanceCommit(node, effects);
            Acknowledge(node, effects);   // at once: liveness and reads never wait for our disk
        }
        else
        {
            node.Backlog.Add(appended.Entries);
            node.Configurations.OnAppended(appended);
            effects.Add(appended with { LeaderTerm = request.Term });   // its confirmation acknowledges
            AdvanceCommit(node, effects);
        }
    }

    /// <summary>This term's leader has reported its commit index outside of an append.</summary>
    public static void OnLeaderCommit(NodeState node, LogIndex commit, Effects effects)
    {
        if (commit <= node.LeaderCommit) return;
        node.LeaderCommit = commit;
        AdvanceCommit(node, effects);
    }

    public static void OnDurable(NodeState node, Effects effects)
    {
        AdvanceCommit(node, effects);
        if (node.Role == RaftRole.Follower && node.Leader is not null && node.TermAndVote.IsTermDurable)
            Acknowledge(node, effects);
    }

    /// <summary>
    /// Accepted entries are taken for the leader's log, so validate them: no leader sends gaps, or entries of later
    /// terms.
    /// </summary>
    static void CheckForm(AppendEntries request)
    {
        var previous = request.Previous;
        foreach (var part in request.Entries.Parts())
        {
            Invariant.Holds(part.Index == previous.Index.Next);
            previous = part.Last;
        }

        Invariant.Holds(request.Entries.Count == 0 || request.Entries[^1].Term <= request.Term);
    }

    /// <summary>This term's leader was heard (Raft 5.2).</summary>
    public static void HearLeader(NodeState node, RaftMessage request, Effects effects)
    {
        if (node.Role == RaftRole.Leader || (node.Leader is { } known && known != request.From))
            Invariant.Broken($"nodes {node.Leader} and {request.From} both lead term {node.Term}");
        if (node.Role != RaftRole.Follower)
            RoleChanges.BecomeFollower(node, node.Term, $"node {request.From} leads term {node.Term}", effects);
        RoleChanges.ChangeLeader(node, request.From, effects);
        NoteContact(node, node.Arrival.Latest);
    }

    public static void NoteContact(NodeState node, TimeSpan at)
    {
        // The leader's lease began before this message arrived, so the promise may begin at its arrival. The election
        // timer also starts there, however long the message then waited for our disk.
        node.LeaderContact = at;
        node.Promise(at);
        node.FailedCampaigns = 0;
        node.IsReportedRemoved = false;
        node.RestartElectionTimer(at);
    }

    /// <summary>Never beyond what equals the leader's log, nor beyond our own journal (Raft 5.3; B31, B41).</summary>
    static void AdvanceCommit(NodeState node, Effects effects)
    {
        Commitment.RaiseTo(node, LogIndex.Min(node.LeaderCommit, LogIndex.Min(node.Verified, node.Log.Durable)),
            effects);
        SnapshotReceiving.OnCommitted(node, effects);
    }

    // Computed when it is sent, never stored: after a truncation or a new term it would acknowledge other entries (B34,
    // B37, B38).
    static void Acknowledge(NodeState node, Effects effects) =>
        effects.Send(node.Leader!.Value, Signed(node, AppendEntriesReply.Accepted(
            node.Self, node.Term, node.LastRound, LogIndex.Min(node.Verified, node.Log.Durable),
            node.Verified)));

    static AppendEntriesReply Signed(NodeState node, AppendEntriesReply reply) => reply with
    {
        Priority = node.Options.ElectionPriority, Repair = node.Repair?.Id ?? 0,
        Machine = node.Machine, IsFull = ApplyBacklog.IsFull(node),
        Unapplied = Math.Max(0, reply.Match - node.Applied),
    };
}
