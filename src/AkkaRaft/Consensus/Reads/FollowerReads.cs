namespace AkkaRaft.Consensus;

/// <summary>
/// Reads at a node that does not lead (thesis 6.4): it asks the leader what is committed, never itself (B80), and
/// answers when its state machine has applied that (B77).
/// </summary>
internal static class FollowerReads
{
    public static void OnRead(NodeState node, Read read, Effects effects)
    {
        foreach (var id in read.ReadIds)
        {
            if (node.PendingReads >= node.Options.MaxPendingReads)
                effects.Add(new ReadRefused(id, RequestRefusal.Overloaded));
            else if (node.IsLeaderlessAt(node.Now.Monotonic)) effects.Add(new ReadRefused(id, RequestRefusal.NoLeader));
            else node.Reads.Forwarded.Enqueue(new ForwardedRead(id, node.Reads.LastRequest + 1, read.ByLease));
        }

        if (!node.Reads.IsAsked) Ask(node, effects);
    }

    /// <summary>A leader of any release answers a request for its commit index with a round of heartbeats.</summary>
    public static void AskForHeartbeat(NodeState node, Effects effects)
    {
        node.Reads.NeedsHeartbeat = true;
        if (!node.Reads.IsAsked) Ask(node, effects);
    }

    /// <summary>
    /// The leader's commit index is from after the request left. So it holds for every read that came before, and a
    /// late or duplicate reply is harmless (B76).
    /// </summary>
    public static void OnReply(NodeState node, ReadIndexReply reply, Effects effects)
    {
        var reads = node.Reads;
        if (reply.Term != node.Term || reply.From != node.Leader) return;
        // an answer from before a restart
        if (reply.Request <= reads.RequestsBefore || reply.Request > reads.LastRequest) return;
        while (reads.Forwarded.TryPeek(out var read) && read.Request <= reply.Request)
        {
            reads.Forwarded.Dequeue();
            reads.Confirmed.Enqueue(new ConfirmedRead(read.ReadId, reply.Index));
        }

        // A leader that has answered without a round has sent no heartbeat that carries this index.
        FollowerReplication.OnLeaderCommit(node, reply.Index, effects);
        ReadAnswers.Give(node, effects);
        if (reply.Request != reads.LastRequest) return;
        reads.IsAsked = false;
        Ask(node, effects);
    }

    /// <summary>Waiting reads go to the new leader, or are confirmed here if this node leads.</summary>
    public static void OnLeaderChanged(NodeState node, Effects effects)
    {
        node.Reads.IsAsked = false;
        if (node.Leadership is { } leader)
        {
            while (node.Reads.Forwarded.TryDequeue(out var read))
                leader.ReadsBeforeNoOp.Enqueue(new Reader(null, read.ReadId));
            return;
        }

        Ask(node, effects);
    }

    /// <summary>Repeats a request that may be lost, and refuses waiting reads if there is no leader.</summary>
    public static void OnTick(NodeState node, Effects effects)
    {
        var reads = node.Reads;
        if (node.Leadership is not null || (reads.Count == 0 && !reads.IsAsked)) return;
        if (node.IsLeaderlessAt(node.Now.Monotonic))
        {
            while (reads.Forwarded.TryDequeue(out var read))
                effects.Add(new ReadRefused(read.ReadId, RequestRefusal.NoLeader));
            while (reads.Confirmed.TryDequeue(out var read))
                effects.Add(new ReadRefused(read.ReadId, RequestRefusal.NoLeader));
            reads.IsAsked = false;
        }
        else if (reads.IsAsked && node.Now.Monotonic - reads.AskedAt >= 2 * node.Options.HeartbeatInterval)
        {
            reads.IsAsked = false;
            Ask(node, effects);
        }
    }

    /// <summary>One request for all waiting reads, with a number that this node never used before (B76).</summary>
    static void Ask(NodeState node, Effects effects)
    {
        var reads = node.Reads;
        var needsHeartbeat = reads.NeedsHeartbeat && reads.Local.Count > 0;
        reads.NeedsHeartbeat = false;
        if ((reads.Forwarded.Count == 0 && !needsHeartbeat) || node.Leader is not { } leader) return;
        reads.LastRequest++;
        reads.IsAsked = true;
        reads.AskedAt = node.Now.Monotonic;
        effects.Send(leader, new ReadIndexRequest(node.Self, node.Term, reads.LastRequest,
            !needsHeartbeat && reads.Forwarded.All(read => read.ByLease))
            { Round = needsHeartbeat ? 0 : node.LastRound });
    }
}
