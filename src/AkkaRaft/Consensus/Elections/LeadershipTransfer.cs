namespace AkkaRaft.Consensus;

/// <summary>
/// Leadership transfer (thesis 3.10): the leader stops accepting proposals, lets a voter catch up, and tells it to
/// campaign at once. After an election timeout without success it resumes normal operation.
/// </summary>
internal static class LeadershipTransfer
{
    const int MaxRequests = 64;

    public static void OnRequest(NodeState node, TransferLeadership request, Effects effects)
    {
        if (node.Leadership is not { } leader)
        {
            effects.Add(new TransferEnded(request.RequestId, TransferOutcome.NotLeader, null,
                $"node {node.Self} does not lead"));
        }
        else if (request.To == node.Self)
        {
            effects.Add(new TransferEnded(request.RequestId, TransferOutcome.LeadsAlready, node.Self,
                $"node {node.Self} leads already"));
        }
        else if (request.To is { } named && !node.Configuration.VotesAfter(named))
        {
            var what = node.Quorum.Contains(named)
                ? "a voter for the moment only, and about to leave"
                : "not a voter of this group";
            effects.Add(new TransferEnded(request.RequestId, TransferOutcome.NotAVoter, named,
                $"node {named} is {what}"));
        }
        else if (leader.Transfer is { } pending)
        {
            var same = request.To is null || request.To == pending.Target;
            if (same && pending.Requests.Count < MaxRequests) pending.Join(request);
            else effects.Add(new TransferEnded(request.RequestId, TransferOutcome.Busy, pending.Target,
                $"leadership is being handed over to node {pending.Target}"));
        }
        else if (request.To is { } unfit && WhyRefused(node, leader.Peers[unfit], request.IsOptional) is { } why)
        {
            effects.Add(new TransferEnded(request.RequestId, TransferOutcome.NoTarget, unfit, why));
        }
        else if ((request.To ?? BestTarget(node, request.IsOptional)) is { } target)
        {
            Begin(node, leader, target, request, effects);
        }
        else
        {
            effects.Add(new TransferEnded(request.RequestId, TransferOutcome.NoTarget, null,
                $"no other voter has answered within {node.Options.ElectionTimeoutMin.TotalMilliseconds:0} ms, or each "
                + "that has is receiving a snapshot, has an unhealthy state machine or has a wrong clock"));
        }
    }

    public static void Begin(NodeState node, LeaderState leader, Effects effects)
    {
        if (leader.Transfer is null && BestTarget(node, isOptional: false) is { } target)
            Begin(node, leader, target, new TransferLeadership(TransferLeadership.ByItself, target), effects);
    }

    /// <summary>Whether this node leads, and could transfer to a voter that has reported itself healthy.</summary>
    public static bool HasSuccessor(NodeState node) =>
        node.Leadership is { Transfer: null } && LeaderFitness.Successors(node).Any(peer => peer.HasAnswered);

    public static void Advance(NodeState node, Effects effects)
    {
        if (node.Leadership is not { Transfer: { } transfer } leader) return;
        var now = node.Now.Monotonic;
        if (!leader.Peers.TryGetValue(transfer.Target, out var peer) || !node.Quorum.Contains(transfer.Target))
        {
            End(leader, TransferOutcome.NotAVoter, $"node {transfer.Target} was removed meanwhile", effects);
            return;
        }

        var handicaps = LeaderFitness.Of(node, peer);
        if (handicaps.HasFlag(Handicaps.NeedsSnapshot))
        {
            // That may take minutes, and the target does not campaign meanwhile: proposals must not wait.
            End(leader, TransferOutcome.NoTarget, $"node {transfer.Target} is being sent a snapshot", effects);
            return;
        }

        // Without our whole log on its disk the target could not win (Raft 5.4.1; B81). Our log does not grow
        // meanwhile.
        if (peer.Match < node.Log.Last.Index) return;

        // A new leader answers nothing until it has applied the log, however long that takes.
        if (transfer.IsOptional && handicaps.HasFlag(Handicaps.Backlog)) return;

        // Wait briefly to answer this term's proposals, since no later leader could report their outcome.
        if (node.Applied < node.Log.Last.Index && now < transfer.DrainUntil) return;
        if (now < transfer.NextCall) return;

        // TimeoutNow is repeated, since a lost one would cost the whole attempt; a second one changes nothing.
        transfer.NextCall = now + node.Options.HeartbeatInterval;
        leader.DropLease();
        effects.Send(transfer.Target, new TimeoutNow(node.Self, node.Term, node.Log.Last));
    }

    /// <summary>A transfer may take one election timeout; then proposals resume (B82).</summary>
    public static void OnTick(NodeState node, Effects effects)
    {
        if (node.Leadership is not { Transfer: { } transfer } leader) return;
        if (node.Now.Monotonic < transfer.Deadline) Advance(node, effects);
        else End(leader, TransferOutcome.TimedOut, WhyNot(node, leader, transfer), effects);
    }

    /// <summary>Ends a pending transfer. If a later term has begun, most likely the target leads.</summary>
    public static void OnLeadershipLost(LeaderState leader, bool termRose, Effects effects)
    {
        if (termRose) End(leader, TransferOutcome.Transferred, "", effects);
        else End(leader, TransferOutcome.NotLeader, "it stopped leading for another reason", effects);
    }

    /// <summary>
    /// The target campaigns without a pre-vote (thesis 3.10), but only for its own leader, in that term, and with
    /// exactly the log that the leader meant: the request is stale once the leader has appended more.
    /// </summary>
    public static void OnTimeoutNow(NodeState node, TimeoutNow call, Effects effects)
    {
        if (call.Term != node.Term || node.Role != RaftRole.Follower || node.Leader != call.From) return;
        if (!node.MayCampaign || node.IsInstalling || node.Machine != RaftMachineCondition.Healthy) return;

        // The request waited during a process pause, and the leader has abandoned the transfer (B91).
        if (node.Now.Monotonic - node.LastTick > node.Options.PauseThreshold) return;
        if (node.Log.Last != call.Last || node.Log.IsWriting || !node.TermAndVote.IsVoteDurable) return;
        RoleChanges.BecomeCandidateByTransfer(node, $"node {call.From} transfers its leadership", effects);
    }

    static void Begin(NodeState node, LeaderState leader, NodeId target, TransferLeadership request, Effects effects)
    {
        leader.Transfer = new PendingTransfer(target, node.Now.Monotonic, node.Options.ElectionTimeoutMax);
        leader.Transfer.Join(request);
        Advance(node, effects);
    }

    static NodeId? BestTarget(NodeState node, bool isOptional) =>
        LeaderFitness.Successors(node).FirstOrDefault(peer => WhyRefused(node, peer, isOptional) is null)?.Node;

    /// <summary>A backlog or a late answer is no reason, because it may end before the transfer's deadline.</summary>
    static string? WhyRefused(NodeState node, Progress peer, bool isOptional) => LeaderFitness.Of(node, peer) switch
    {
        >= Handicaps.NeedsSnapshot => $"node {peer.Node} is being sent a snapshot",
        >= Handicaps.UnhealthyMachine =>
            $"the state machine of node {peer.Node} is unhealthy or in standby; akkaraft status says why",
        >= Handicaps.Silent =>
            $"node {peer.Node} was last heard {Silence(node, node.Leadership!, peer.Node).TotalMilliseconds:0} ms ago",
        var others when isOptional && others.HasFlag(Handicaps.WrongClock) =>
            $"the clock of node {peer.Node} differs from that of the majority, and must be corrected first",
        _ => null,
    };

    static TimeSpan Silence(NodeState node, LeaderState leader, NodeId peer) =>
        node.Now.Monotonic - leader.Peers[peer].LastContact;

    static string WhyNot(NodeState node, LeaderState leader, PendingTransfer transfer)
    {
        var (peer, silent) = (leader.Peers[transfer.Target], Silence(node, leader, transfer.Target).TotalMilliseconds);
        var last = node.Log.Last.Index;
        var what = peer.Match == LogIndex.Zero ? "has not reported in this term how much of the log it stores, and"
            : peer.Match < last ? $"lacks {last - peer.Match} entries of the log, and"
            : transfer is { IsOptional: true, WasCalled: false }
                ? $"has yet to apply {last - peer.Applied} entries of the log, and"
            : "was told to start an election but was not elected; it";
        return $"node {transfer.Target} {what} was last heard {silent:0} ms ago";
    }

    static void End(LeaderState leader, TransferOutcome outcome, string why, Effects effects)
    {
        if (leader.Transfer is not { } transfer) return;
        leader.Transfer = null;
        foreach (var request in transfer.Requests)
            effects.Add(new TransferEnded(request, outcome, transfer.Target, why));
    }
}

/// <summary>A leadership transfer in progress, with the requests that wait for its outcome.</summary>
internal sealed class PendingTransfer(NodeId target, TimeSpan begun, TimeSpan limit)
{
    public NodeId Target => target;

    public TimeSpan Deadline => begun + limit;

    /// <summary>Until then the transfer also waits for the leader's state machine to apply the log.</summary>
    public TimeSpan DrainUntil => begun + (limit / 2);

    public TimeSpan NextCall { get; set; }

    public bool WasCalled => NextCall > TimeSpan.Zero;

    public List<long> Requests { get; } = [];

    /// <summary>Whether all its requests are <see cref="TransferLeadership.IsOptional"/>.</summary>
    public bool IsOptional { get; private set; } = true;

    public void Join(TransferLeadership request)
    {
        Requests.Add(request.RequestId);
        IsOptional &= request.IsOptional;
    }
}

internal enum TransferOutcome
{
    /// <summary>A later term has begun; its leader is most likely the target.</summary>
    Transferred,

    LeadsAlready,

    NotLeader,

    NotAVoter,

    /// <summary>No voter can take over (<see cref="LeaderFitness"/>).</summary>
    NoTarget,

    Busy,

    /// <summary>The target did not lead within an election timeout; the old leader remains in office.</summary>
    TimedOut,
}
