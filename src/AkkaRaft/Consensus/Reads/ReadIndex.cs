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

        var began = false;
        foreach (var id in read.ReadIds)
        {
            if (node.PendingReads >= node.Options.MaxPendingReads)
                effects.Add(new ReadRefused(id, RequestRefusal.Overloaded));
            else if (read.ByLease && HasLease(node, leader))
                node.Reads.Confirmed.Enqueue(new ConfirmedRead(id, node.CommitIndex));
            else began |= Enqueue(node, leader, new Reader(null, id));
        }

        if (began) BeginRound(node, effects);
        else ReadAnswers.Give(node, effects);
    }

    public static void OnRequest(NodeState node, ReadIndexRequest request, Effects effects)
    {
        // Only the leader of the asker's term can answer; the asker retries, and limits its reads itself.
        if (node.Leadership is not { } leader || request.Term != node.Term) return;
        if (request.ByLease && HasLease(node, leader))
            Answer(node, request.From, request.Request, node.CommitIndex, effects);
        else if (Enqueue(node, leader, new Reader(request.From, request.Request))) BeginRound(node, effects);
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

    static void Answer(NodeState node, NodeId asker, long request, LogIndex index, Effects effects) =>
        effects.Send(asker, new ReadIndexReply(node.Self, node.Term, request, index));

    static void BeginRound(NodeState node, Effects effects)
    {
        LeaderReplication.SendReadRound(node, effects);
        AnswerConfirmed(node, effects);   // an only voter is its own majority
    }
}
