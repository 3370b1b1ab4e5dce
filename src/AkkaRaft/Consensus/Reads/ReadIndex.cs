namespace AkkaRaft.Consensus;

/// <summary>
/// Linearizable reads at the leader (thesis 6.4). A read may be answered once (1) the leader knows what is committed,
/// (2) a majority has confirmed, after the read came, that it still leads, and (3) the state machine that answers has
/// applied what was committed when the read came.
/// </summary>
internal static class ReadIndex
{
    public static void OnRead(NodeState node, Read read, Effects effects)
    {
        if (node.Leadership is not { } leader)
        {
            if (read.Anywhere) FollowerReads.OnRead(node, read, effects);
            else foreach (var id in read.ReadIds) effects.Add(new ReadRefused(id, RequestRefusal.NotLeader));
            return;
        }

        // A client paces its batches to the leader. Other reads come one by one, and share the round after this one.
        var (began, waits) = (false, read.Anywhere && leader.Reads.Count > 0);
        foreach (var id in read.ReadIds)
        {
            if (node.PendingReads >= node.Options.MaxPendingReads)
                effects.Add(new ReadRefused(id, RequestRefusal.Overloaded));
            else if (read.ByLease && HasLease(node, leader))
                node.Reads.Confirmed.Enqueue(new ConfirmedRead(id, node.CommitIndex));
            else began |= Enqueue(node, leader, new Reader(null, id));
        }

        if (began && !waits) BeginRound(node, effects);
        else ReadAnswers.Give(node, effects);
    }

    public static void OnRequest(NodeState node, ReadIndexRequest request, Effects effects)
    {
        // Only the leader of the asker's term can answer; the asker retries, and limits its reads itself.
        if (node.Leadership is not { } leader || request.Term != node.Term) return;
        // Otherwise the asker would wake and quiesce again for each read.
        node.Quiescence.BusyAt = node.Now.Monotonic;
        if ((request.ByLease && HasLease(node, leader)) || IsConfirmedBy(request, node, leader))
        {
            Answer(node, request.From, request.Request, node.CommitIndex, effects);
            return;
        }

        // The asker may want the heartbeat itself, which tells it the age of its state.
        leader.Peers.GetValueOrDefault(request.From)?.AwaitsHeartbeat = true;
        if (Enqueue(node, leader, new Reader(request.From, request.Request))) BeginRound(node, effects);
    }

    public static void OnCommitted(NodeState node, Effects effects)
    {
        var leader = node.Leadership!;
        if (leader.ReadsBeforeNoOp.Count == 0 || node.CommitIndex < leader.FirstIndex) return;
        while (leader.ReadsBeforeNoOp.TryDequeue(out var reader))
            leader.Reads.Enqueue(new PendingRead(reader, leader.Round + 1, node.CommitIndex));
        BeginRound(node, effects);
    }

    /// <summary>
    /// A majority may have answered: the reads of its rounds proceed, and the lease is extended (thesis 6.4.1).
    /// </summary>
    public static void AnswerConfirmed(NodeState node, Effects effects)
    {
        var leader = node.Leadership!;
        if (leader.Reads.Count + node.Reads.Local.Count == 0 && !node.Options.LeaseReads) return;
        var confirmed = LeaderReplication.RoundOfMajority(node, leader);
        leader.Lease.Confirmed(confirmed);
        while (leader.Reads.TryPeek(out var read) && read.Round <= confirmed)
        {
            leader.Reads.Dequeue();
            if (read.Reader.Asker is { } asker) Answer(node, asker, read.Reader.Id, read.Index, effects);
            else node.Reads.Confirmed.Enqueue(new ConfirmedRead(read.Reader.Id, read.Index));
        }

        ReadAnswers.Give(node, effects);
        if (leader.Reads.TryPeek(out var next) && next.Round > leader.Round) BeginRound(node, effects);
    }

    /// <summary>Refuses local reads when leadership ends. Other nodes ask the next leader by themselves.</summary>
    public static void RefuseAll(LeaderState leader, Effects effects)
    {
        foreach (var reader in leader.Reads.Select(read => read.Reader).Concat(leader.ReadsBeforeNoOp))
        {
            if (reader.Asker is null) effects.Add(new ReadRefused(reader.Id, RequestRefusal.NotLeader));
        }

        leader.Reads.Clear();
        leader.ReadsBeforeNoOp.Clear();
    }

    /// <returns>Whether a round has to begin now.</returns>
    static bool Enqueue(NodeState node, LeaderState leader, Reader reader)
    {
        if (node.CommitIndex < leader.FirstIndex)
        {
            // Before its no-op is committed, a leader may know less than its predecessor acknowledged (B75).
            leader.ReadsBeforeNoOp.Enqueue(reader);
            return false;
        }

        leader.Reads.Enqueue(new PendingRead(reader, leader.Round + 1, node.CommitIndex));
        return true;
    }

    /// <summary>
    /// Whether no other node can have led and committed by now. Judged by the time of this very step: the lease may
    /// have expired during a process pause (B91). A leader without a vote has none: an only voter that restarts
    /// campaigns at once, since it has promised nothing (<see cref="NodeState.IsOnlyVoter"/>).
    /// </summary>
    static bool HasLease(NodeState node, LeaderState leader) =>
        node.Options.LeaseReads && node.Quorum.Contains(node.Self) && node.CommitIndex >= leader.FirstIndex
        && leader.Lease.Holds(node.Now.Monotonic, node.Options.LeaseDuration);

    /// <summary>Whether the asker and this leader are a majority, so that no round of heartbeats is needed.</summary>
    /// <remarks>
    /// A round proves that a majority was still in this term after the read began. The request proves the same of its
    /// sender: it has this term, and left after its reads began. This node is in this term now. So if the two are a
    /// majority of each set of voters, no later leader was elected before those reads began, and this leader's commit
    /// index covers every write that was acknowledged by then, once it has committed in its own term (B75). The sender
    /// must be the voter, and not a former node of its id, so it passes the same checks as an answer to a round (B93).
    /// </remarks>
    static bool IsConfirmedBy(ReadIndexRequest request, NodeState node, LeaderState leader) =>
        request.Round > 0
        && leader.FirstIndex <= node.CommitIndex
        && MemberStorages.SenderOf(leader, request, request.Round) is not null
        && node.Quorum.Holds(voter => voter == node.Self || voter == request.From);

    static void Answer(NodeState node, NodeId asker, long request, LogIndex index, Effects effects) =>
        effects.Send(asker, new ReadIndexReply(node.Self, node.Term, request, index));

    static void BeginRound(NodeState node, Effects effects)
    {
        ReadRounds.AskQuorum(node, effects);
        AnswerConfirmed(node, effects);   // an only voter is its own majority
    }
}
