namespace AkkaRaft.Consensus;

/// <summary>The leader's side of log replication (Raft 5.3).</summary>
internal static class LeaderReplication
{
    /// <summary>The leader's journal and the peers get new entries at the same time (thesis 10.2.1).</summary>
    public static void Append(NodeState node, IReadOnlyList<LogEntry> entries, Effects effects)
    {
        var leader = node.Leadership!;
        Invariant.Holds(node.TermAndVote.IsTermDurable && entries[0].Term == node.Term);
        if (!node.Log.IsWriting) leader.LastWriteProgress = node.Now.Monotonic;
        if (node.CommitIndex == node.Log.Last.Index || entries[0].Index == leader.FirstIndex)
            leader.WaitingSince = node.Now.Monotonic;
        var write = node.Log.Append(entries);
        var reconfigured = node.Configurations.OnAppended(write);
        if (reconfigured)
        {
            FollowConfiguration(node, leader, node.Log.Last.Index.Next);
            leader.Lease.Restart();   // what one majority has promised says nothing of another
        }

        leader.Appended(entries);
        effects.Add(write);
        foreach (var peer in leader.Peers.Values) SendAppends(node, peer, effects);
        if (reconfigured) AdvanceCommit(node, effects);   // a smaller majority may have been reached already (B49)
    }

    /// <summary>Every member is sent entries, and a removed one until it knows of its removal (B70).</summary>
    public static void FollowConfiguration(NodeState node, LeaderState leader, LogIndex next)
    {
        RemovedMembers.Follow(node, leader);
        leader.Learners.Follow(node.Configuration);
        foreach (var gone in leader.MetStorages.Keys.Where(id => node.Configuration.Find(id) is not { Storage: null })
            .ToList()) leader.MetStorages.Remove(gone);
        if (node.Quorum.Contains(node.Self)) leader.Retires = null;
        var newcomers = node.Configuration.Members.Where(member => member.Id != node.Self
            && !leader.Peers.ContainsKey(member.Id)).ToList();
        // An answer to an earlier round is from another node that had a newcomer's id (B93). A leadership begins
        // without such answers.
        if (newcomers.Count > 0 && next > leader.FirstIndex) leader.Round++;
        foreach (var newcomer in newcomers)
        {
            leader.Peers.Add(newcomer.Id,
                new Progress(newcomer.Id, next, node.Now.Monotonic, node.Options)
                    { FirstRound = leader.Round, FirstTransfer = leader.LastTransfer + 1 });
        }
    }

    /// <summary>The periodic heartbeat (Raft 5.2), to all peers that are not quiescent.</summary>
    public static void SendHeartbeats(NodeState node, Effects effects)
    {
        node.Leadership!.NextHeartbeat = node.Now.Monotonic + node.Options.HeartbeatInterval;
        EarlyElection.RankFollowers(node);
        // An idle (quiescent) group relies on one heartbeat per process, so only unreachable peers get one here. They
        // are a minority, so such a round confirms nothing.
        if (node.Quiescence.IsQuiescent)
            BeginRound(node, peer => Quiescence.IsUnreachable(node, peer), effects, isForLease: false);
        else BeginRound(node, _ => true, effects);
    }

    /// <summary>Sends numbered heartbeats. An answer proves that the peer followed after they were sent.</summary>
    public static void BeginRound(NodeState node, Func<Progress, bool> takesPart, Effects effects,
        bool isForLease = true)
    {
        var leader = node.Leadership!;
        leader.Round++;
        if (node.Options.LeaseReads && isForLease) leader.Lease.Sent(leader.Round, node.Now.Monotonic);
        var clock = GroupClock.Next(node).Clock;
        foreach (var peer in leader.Peers.Values.Where(takesPart))
        {
            // A compacted entry has no id to send. Index 0 matches every log, so a peer that lacks entries would never
            // reject it: it gets a snapshot instead.
            if (!node.Log.TryGetId(peer.Next.Previous, out var previous))
            {
                if (peer.State != ProgressState.Snapshot && peer.Leaves is null)
                    SnapshotSending.Begin(node, peer, effects);
                previous = EntryId.Zero;
            }

            var heartbeat = new AppendEntries(node.Self, node.Term, leader.Round, previous, [], node.CommitIndex)
                { Clock = clock, SentAt = node.Now.Monotonic, Repair = peer.RepairToTell, Rank = peer.Rank };
            effects.Send(peer.Node, heartbeat);
            peer.AwaitsHeartbeat = false;
        }
    }

    public static long RoundOfMajority(NodeState node, LeaderState leader) => node.Quorum.ReachedByMajority(
        voter => leader.Of(node, voter, leader.Round, peer => peer.AckedRound, 0L), 0L);

    public static void OnReply(NodeState node, AppendEntriesReply reply, Effects effects)
    {
        // Answers to a former leadership say nothing about this one (B36).
        if (node.Role != RaftRole.Leader || reply.Term != node.Term || reply.Outcome == AppendOutcome.StaleTerm) return;
        var leader = node.Leadership!;
        if (MemberStorages.SenderOf(leader, reply, reply.Round) is not { } peer) return;

        if (reply.Round > leader.Round)
            Invariant.Broken($"node {reply.From} answers round {reply.Round}, and the newest is {leader.Round}");
        peer.Answered(node.Now.Monotonic, reply.Round);
        peer.Followed(node.Arrival.Earliest);
        (peer.Priority, peer.Machine, peer.IsFull) = (reply.Priority, reply.Machine, reply.IsFull);
        MemberStorages.OnAnswer(leader, reply);
        Repairing.OnReport(node, peer, reply.Repair, effects);
        if (reply.Outcome == AppendOutcome.Accepted)
        {
            if (reply.Match > node.Log.Last.Index || reply.Verified > node.Log.Last.Index)
                Invariant.Broken($"node {reply.From} claims to hold {reply.Match} (verified {reply.Verified}) of a "
                    + $"log that ends at {node.Log.Last}");
            peer.Applied = new LogIndex(Math.Max(0, reply.Match.Value - reply.Unapplied));
            if (peer.Accepted(reply.Match, reply.Verified)) AdvanceCommit(node, effects);
            if (peer.FollowsSnapshot && peer.Match >= node.Snapshot?.Last.Index) peer.StopRetainingLog();
        }
        else
        {
            // Both sides jump over whole terms: the follower to its hint, we to our last possible match (Raft 5.3).
            peer.Rejected(reply.Rejected.Index, node.Log.LastPossibleMatch(reply.Hint).Index);
        }

        if (node.Role != RaftRole.Leader) return;
        SnapshotSending.OnHeard(node, peer, effects);
        SendAppends(node, peer, effects);
        ReadIndex.AnswerConfirmed(node, effects);
        LeadershipTransfer.Advance(node, effects);
        Membership.Advance(node, effects);
        FormatSwitch.Advance(node, effects);
    }

    /// <summary>The peer has a snapshot: up to <paramref name="match"/> its log is committed and durable.</summary>
    public static void OnMatched(NodeState node, Progress peer, LogIndex match, Effects effects)
    {
        if (match > node.Log.Last.Index)
            Invariant.Broken($"node {peer.Node} claims to hold {match} of a log that ends at {node.Log.Last}");
        if (peer.Accepted(match, match)) AdvanceCommit(node, effects);
        if (node.Role != RaftRole.Leader) return;
        // The log and the snapshot that were kept for this peer may go.
        SnapshotTaking.Retain(node, effects);
        SnapshotTaking.Compact(node, effects);
        SendAppends(node, peer, effects);
    }

    /// <summary>Our own journal counts like any voter's answer (B40).</summary>
    public static void OnDurable(NodeState node, Effects effects)
    {
        node.Leadership!.LastWriteProgress = node.Now.Monotonic;
        AdvanceCommit(node, effects);
        // The commit may have removed the voter that reads waited for. If only we are left, no answer comes any more
        // (B49).
        if (node.Role == RaftRole.Leader) ReadIndex.AnswerConfirmed(node, effects);
    }

    static void SendAppends(NodeState node, Progress peer, Effects effects)
    {
        while (peer.MaySend)
        {
            if (!node.Log.TryGetId(peer.Next.Previous, out var previous))
            {
                if (peer.Leaves is null) SnapshotSending.Begin(node, peer, effects);
                return;
            }

            var most = Math.Max(node.Options.MaxAppendEntries, MemberStorages.InseparableAfter(node, previous));
            var entries = node.Log.SliceToSend(peer.Next, most, node.Options.MaxAppendBytes);
            if (entries.Count == 0 && peer.State == ProgressState.Replicate) return;
            effects.Send(peer.Node, new AppendEntries(node.Self, node.Term, node.Leadership!.Round, previous, entries,
                node.CommitIndex));
            peer.Sent(previous.Index + entries.Count, entries.Count, (int)entries.Size());
        }
    }

    /// <summary>
    /// A majority must have the entry durably. Only entries of the leader's own term are counted; those before are
    /// committed with them (Raft 5.4.2, figure 8; B28).
    /// </summary>
    static void AdvanceCommit(NodeState node, Effects effects)
    {
        var leader = node.Leadership!;
        var onMajority = node.Quorum.ReachedByMajority(voter => leader.StoredBy(node, voter), LogIndex.Zero);
        if (onMajority <= node.CommitIndex || node.Log[onMajority].Term != node.Term) return;

        Commitment.RaiseTo(node, onMajority, effects);
        ReadIndex.OnCommitted(node, effects);
        Membership.Advance(node, effects);
        FormatSwitch.Advance(node, effects);
    }
}
