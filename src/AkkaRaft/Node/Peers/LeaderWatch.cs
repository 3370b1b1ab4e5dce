using AkkaRaft.Transport;

namespace AkkaRaft.Node;

/// <summary>Watches the process of a leader that allows an <see cref="EarlyElection"/>, and reports its end.</summary>
internal sealed class LeaderWatch(NodeContext context, ActiveNode node, PeerLinks peers)
{
    string? _watched;

    // After every message: a node that joins learns its leader's address later, and a quiescent one has no ticks.
    public void FollowLeader() =>
        Watch(node.State is { Rank: > 0, Leader: { } leader } ? peers.AddressOf(leader) : null);

    public void OnGone(ProcessGone gone)
    {
        if (gone.Address == _watched && node.State.Leader is { } leader) node.Step(new LeaderGone(leader));
    }

    public void Close() => Watch(null);

    void Watch(string? address)
    {
        if (address == _watched) return;
        _watched = address;
        context.Options.Processes?.Watch(context.Self, address);
    }
}
