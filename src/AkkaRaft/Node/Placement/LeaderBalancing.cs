namespace AkkaRaft.Node;

/// <summary>
/// Collects the facts by which the <see cref="PlacementPolicy"/> weighs priority and load: since when each voter has
/// been fit to lead, and how many groups its process leads (<see cref="LeaderCensus"/>).
/// </summary>
/// <remarks>
/// A transfer holds up requests, so three rules keep them rare. The target must have been fit to lead for a while. That
/// time doubles with each transfer that this node makes, in case the target fails whenever it leads. And a leadership
/// that was handed over on purpose stays for much longer, unless the purpose was the restart of the old leader.
/// </remarks>
internal sealed class LeaderBalancing(NodeContext context, ActiveNode node, PeerLinks peers, Agreement agreement,
    TransferBackoff backoff)
{
    // In multiples of the setting rebalance-after.
    const int HoldAfterTransfer = 20;
    const int LongestWait = 32;
    const int ForgetMovesAfter = 4 * LongestWait;

    const int ChecksPerWait = 100;

    readonly Dictionary<NodeId, (PeerStart? Process, TimeSpan Since)> _fit = [];

    (Term Term, TimeSpan At, PeerStart? From)? _handedOver;
    TimeSpan _checkedAt;
    (Configuration? Of, string Addresses) _voters;
    NodeId? _reported;

    /// <summary>Whether this node leads by a transfer whose purpose was not the restart of the old leader.</summary>
    public bool WasPlacedHere
    {
        get
        {
            if (_handedOver is not var (term, _, from) || term != node.State.Term) return false;
            return from is not { } old || peers.StartOf(old.Node) == old;
        }
    }

    public bool MayRebalance => context.Settings.Rebalance && !IsHeld;

    /// <inheritdoc cref="LeaderFacts.GroupsLed" />
    public int? OwnGroups => GroupsLedBy(context.Id, unlessLostAfter: TimeSpan.MaxValue);

    TimeSpan Now => node.State.Now.Monotonic;

    TimeSpan Wait => context.Settings.RebalanceAfter;

    bool IsHeld => WasPlacedHere && Now - _handedOver?.At < HoldAfterTransfer * Wait;

    bool HasNewVoters => !ReferenceEquals(_voters.Of, node.State.Configuration);

    /// <summary>Notices the inputs of the core that place the leadership here on purpose.</summary>
    public void OnInput(Input input)
    {
        if (input is TimeoutNow call && node.State.Role == RaftRole.Candidate)
            _handedOver = (call.Term.Next, Now, peers.StartOf(call.From));
        else if (input is TransferLeadership request && request.To == context.Id)
            _handedOver = (node.State.Term, Now, null);
    }

    /// <summary>Brings the facts up to date, if that is due. Call it at each tick.</summary>
    /// <returns>Whether this node leads, and has new facts.</returns>
    public bool TryRefresh()
    {
        if (node.State.Leadership is not { } leader)
        {
            // During an election, the last leader still counts.
            if (node.State.Leader is { } known && (known != _reported || HasNewVoters)) Report(known);
            return false;
        }

        if (leader.Transfer is not null || Now - _checkedAt < Wait / ChecksPerWait) return false;
        _checkedAt = Now;
        UpdateFitness(leader);
        // A group that lacks a voter is missing from that voter's census. If it counted here, each of two processes
        // could take itself for the busier one.
        Report(_fit.Count == node.State.Quorum.Voters.Length - 1 ? context.Id : null);
        if (Now - backoff.LastAt >= ForgetMovesAfter * Wait) backoff.Forget(PlacementReason.Priority);
        return true;
    }

    public MemberFacts AddTo(MemberFacts member)
    {
        var wait = Math.Min(backoff.FactorOf(PlacementReason.Priority), LongestWait) * Wait;
        if (!_fit.TryGetValue(member.Id, out var fit) || Now - fit.Since < wait) return member;
        // The groups that a process gave up before its restart do not count against it.
        var holdBegan = Now - (HoldAfterTransfer * Wait);
        var groups = GroupsLedBy(member.Id, unlessLostAfter: fit.Since > holdBegan ? fit.Since : holdBegan);
        return member with { IsSettled = true, GroupsLed = groups };
    }

    /// <summary>Counts the group for its next leader.</summary>
    /// <returns>False if another group of this process has just moved, so that the counts are outdated.</returns>
    public bool TryCountFor(NodeId target) => context.Options.Census.TryMove(context.Settings.GroupId,
        AddressOf(target)!, Now, pause: 2 * context.Settings.HeartbeatInterval);

    /// <summary>Every voter must prove its fitness again.</summary>
    public void ForgetFitness() => _fit.Clear();

    public void Close() => Report(null);

    void UpdateFitness(LeaderState leader)
    {
        foreach (var id in _fit.Keys.Union(node.State.Quorum.Voters).ToList())
        {
            if (!leader.Peers.TryGetValue(id, out var peer) || !IsFit(peer)) _fit.Remove(id);
            else if (!_fit.TryGetValue(id, out var known) || known.Process != peers.StartOf(id))
                _fit[id] = (peers.StartOf(id), Now);
        }
    }

    bool IsFit(Progress peer) => LeaderFitness.IsFit(node.State, peer) && agreement.RunsThisBuild(peer.Node);

    int? GroupsLedBy(NodeId member, TimeSpan unlessLostAfter) => AddressOf(member) is { } address
        ? context.Options.Census.LedBy(context.Settings.GroupId, address, unlessLostAfter, Now)
        : null;

    void Report(NodeId? leader)
    {
        _reported = leader;
        if (HasNewVoters)
            _voters = (node.State.Configuration,
                string.Join(' ', node.State.Quorum.Voters.Select(AddressOf).Order(StringComparer.Ordinal)));
        context.Options.Census.Report(context.Settings.GroupId,
            leader is { } id && AddressOf(id) is { } address ? new(address, _voters.Addresses) : null, Now);
    }

    string? AddressOf(NodeId member) => node.State.Configuration.Find(member)?.Address;
}
