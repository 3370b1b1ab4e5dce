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
            if (same && pending.Requests.Count < MaxRequests) pending.Requests.Add(request.RequestId);
            else effects.Add(new TransferEnded(request.RequestId, TransferOutcome.Busy, pending.Target,
                $"leadership is being handed over to node {pending.Target}"));
        }
        else if (request.To is { } installing && GetsSnapshot(leader, installing))
        {
            effects.Add(new TransferEnded(request.RequestId, TransferOutcome.NoTarget, installing,
                $"node {installing} is being sent a snapshot"));
        }
        else if (request.To is { } unhealthy && leader.Peers[unhealthy].Machine != RaftMachineCondition.Healthy)
        {
            effects.Add(new TransferEnded(request.RequestId, TransferOutcome.NoTarget, unhealthy,
                $"the state machine of node {unhealthy} is unhealthy; akkaraft explain says why"));
        }
        else if (request.To is { } silent && Silence(node, leader, silent) is var silence
            && silence > node.Options.ElectionTimeoutMax)
        {
            effects.Add(new TransferEnded(request.RequestId, TransferOutcome.NoTarget, silent,
                $"node {silent} was last heard {silence.TotalMilliseconds:0} ms ago"));
        }
        else if ((request.To ?? MostUpToDate(node, leader)) is { } target)
        {
            leader.Transfer = new PendingTransfer(target, node.Now.Monotonic, node.Options.ElectionTimeoutMax)
                { Requests = { request.RequestId } };
            Advance(node, effects);
        }
        else
        {
            effects.Add(new TransferEnded(request.RequestId, TransferOutcome.NoTarget, null,
                $"no other voter has answered within {node.Options.ElectionTimeoutMin.TotalMilliseconds:0} ms, or each "
                + "that has is receiving a snapshot or has an unhealthy state machine"));
        }
    }

    public static void Begin(NodeState node, LeaderState leader, Effects effects)
    {
        if (leader.Transfer is not null || MostUpToDate(node, leader) is not { } target) return;
        leader.Transfer = new PendingTransfer(target, node.Now.Monotonic, node.Options.ElectionTimeoutMax)
            { Requests = { TransferLeadership.ByItself } };
        Advance(node, effects);
    }

    /// <summary>Whether this node leads, and could transfer to a voter that has reported itself healthy.</summary>
    public static bool HasSuccessor(NodeState node) => node.Leadership is { Transfer: null } leader
        && MostUpToDate(node, leader) is { } target && leader.Peers[target].HasAnswered;

    public static bool CanLead(NodeState node, Progress peer) =>
        node.Configuration.VotesAfter(peer.Node) && peer.State != ProgressState.Snapshot
        && peer.Machine == RaftMachineCondition.Healthy
        && node.Now.Monotonic - peer.LastContact <= node.Options.ElectionTimeoutMin;

    public static void Advance(NodeState node, Effects effects)
    {
        if (node.Leadership is not { Transfer: { } transfer } leader) return;
        var now = node.Now.Monotonic;
        if (!leader.Peers.TryGetValue(transfer.Target, out var peer) || !node.Quorum.Contains(transfer.Target))
        {
            End(leader, TransferOutcome.NotAVoter, $"node {transfer.Target} was removed meanwhile", effects);
            return;
        }

        if (GetsSnapshot(leader, transfer.Target))
        {
            // That may take minutes, and the target does not campaign meanwhile: proposals must not wait.
            End(leader, TransferOutcome.NoTarget, $"node {transfer.Target} is being sent a snapshot", effects);
            return;
        }

        // Without our whole log on its disk the target could not win (Raft 5.4.1; B81). Our log does not grow
        // meanwhile.
        if (peer.Match < node.Log.Last.Index) return;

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

    /// <summary>
    /// The best transfer target: voters with all committed entries first, then by priority, log and last contact.
    /// Voters that have not answered a new leader yet come last.
    /// </summary>
    static NodeId? MostUpToDate(NodeState node, LeaderState leader) =>
        leader.Peers.Values
            .Where(peer => CanLead(node, peer))
            .OrderByDescending(peer => peer.HasAnswered)
            .ThenByDescending(peer => peer.Match >= node.CommitIndex)
            .ThenByDescending(peer => peer.Priority)
            .ThenByDescending(peer => peer.Match)
            .ThenByDescending(peer => peer.LastContact)
            .Select(peer => (NodeId?)peer.Node)
            .FirstOrDefault();

    static bool GetsSnapshot(LeaderState leader, NodeId node) =>
        leader.Peers.GetValueOrDefault(node) is { State: ProgressState.Snapshot };

    static TimeSpan Silence(NodeState node, LeaderState leader, NodeId peer) =>
        node.Now.Monotonic - leader.Peers[peer].LastContact;

    static string WhyNot(NodeState node, LeaderState leader, PendingTransfer transfer)
    {
        var silent = Silence(node, leader, transfer.Target).TotalMilliseconds;
        var behind = node.Log.Last.Index - leader.Peers[transfer.Target].Match;
        if (leader.Peers[transfer.Target].Match == LogIndex.Zero)
            return $"node {transfer.Target} has not reported in this term how much of the log it stores, and was last "
                + $"heard {silent:0} ms ago";
        return behind > 0
            ? $"node {transfer.Target} lacks {behind} entries of the log, and was last heard {silent:0} ms ago"
            : $"node {transfer.Target} was told to start an election but was not elected; it was last heard {silent:0} "
            + "ms ago";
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

    public List<long> Requests { get; } = [];
}

internal enum TransferOutcome
{
    /// <summary>A later term has begun; its leader is most likely the target.</summary>
    Transferred,

    LeadsAlready,

    NotLeader,

    NotAVoter,

    /// <summary>No voter can take over: none is reachable, or it is being sent a snapshot.</summary>
    NoTarget,

    Busy,

    /// <summary>The target did not lead within an election timeout; the old leader remains in office.</summary>
    TimedOut,
}
