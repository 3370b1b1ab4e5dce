namespace AkkaRaft.Node;

/// <summary>
/// Finds out whether a member without a leader is cut off from a working group, or whether the group has no leader. The
/// first must leave the load balancer. The second must stay ready, because nodes that start in turn wait for it.
/// </summary>
/// <remarks>
/// It asks the peers for their status, which every release answers. Refused pre-votes would not do: a learner sends
/// none, and a voter that has just started refuses them without having a leader.
/// </remarks>
internal sealed class CutOffWatch(NodeContext context, ActiveNode node, PeerLinks peers)
{
    readonly RaftSettings _settings = context.Settings;
    TimeSpan? _askedAt;
    (NodeId Leader, TimeSpan At)? _found;

    TimeSpan Silence => node.State is { Role: not RaftRole.Leader, IsRemoved: false } state
        && state.Configuration.Find(context.Id) is not null ? context.Monotonic - state.LeaderContact : TimeSpan.Zero;

    RaftLeaderlessStatus? Status => Silence is var silence && silence >= _settings.LongestSilence
        ? new(silence) { CutOffFrom = PeersLeader }
        : null;

    NodeId? PeersLeader => context.Monotonic - _found?.At < _settings.LongestSilence ? _found?.Leader : null;

    // The answers are in before the node reports, so a node that starts cut off is not ready for a moment.
    bool IsSearching => Silence >= _settings.LongestSilence - _settings.GreetingInterval;

    public void OnTick()
    {
        context.Leaderless = Status;
        if (!IsSearching || context.Monotonic - _askedAt < _settings.GreetingInterval) return;
        _askedAt = context.Monotonic;
        foreach (var voter in node.State.Quorum.Voters.Where(voter => peers.HeardAt(voter) is not null))
            context.Tell(peers.AddressOf(voter), new StatusRequest(_settings.ClusterId, _settings.GroupId));
    }

    public void OnStatus(RaftStatus peer)
    {
        // A peer that may not campaign keeps the name of a dead leader, so the time of its last message decides.
        if (IsSearching && peer.Leader is { } leader && leader != context.Id
            && (leader == peer.Node || peer.LeaderHeardAgo < _settings.ElectionTimeoutMax))
            _found = (leader, context.Monotonic);
    }

    public void Close() => context.Leaderless = null;

    public RaftStatus AddTo(RaftStatus status) => status with { Leaderless = Status };
}
