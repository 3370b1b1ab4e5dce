namespace AkkaRaft.TestSupport;

/// <summary>
/// What the nodes' processes say of them, beside the messages of Raft. Only with <see cref="CoreOptions.QuiesceAfter"/>.
/// </summary>
internal sealed partial class CoreCluster
{
    public static readonly TimeSpan QuiescentTick = TimeSpan.FromSeconds(1);

    readonly Dictionary<(int From, int To), PeerHeartbeat> _heartbeats = [];

    /// <summary>Whether a coalesced heartbeat between two nodes is lost.</summary>
    public Func<int, int, bool> LosesCoalesced { get; set; } = (_, _) => false;

    /// <summary>In each heartbeat interval the node's process tells the others whether it is quiescent.</summary>
    void SendCoalesced(ClusterNode from)
    {
        if (!from.IsRunning || !IsQuiescent(from) || from.Clock - from.CoalescedAt < from.Options.HeartbeatInterval) return;
        from.CoalescedAt = from.Clock;
        var told = Quiescence.AnnouncedTo(from.State).ToHashSet();
        foreach (var to in Nodes.Where(node => node != from && node.IsRunning && IsQuiescent(node)))
        {
            var link = (from.Number, to.Number);
            if (_cut.Contains(link) || LosesCoalesced(from.Number, to.Number)) continue;
            if (told.Contains(to.Id))
                _heartbeats[link] = new PeerHeartbeat(from.Id, new Arrival(to.Clock, to.Clock), from.Clock);
            else if (_heartbeats.Remove(link) && to.State.Quiescence.IsQuiescent) Step(to, AkkaRaft.Consensus.Tick.Instance);
        }
    }

    /// <summary>A quiescent node has few ticks, unless a peer has fallen silent.</summary>
    bool SleepsOn(ClusterNode node) => node.State.Quiescence.IsQuiescent && node.Clock - node.LastTick < QuiescentTick
        && node.State.Quiescence.Heartbeats.All(heartbeat => node.Clock - LastCoalesced(heartbeat.Node, node) <= node.Options.CoalescedTimeout);

    TimeSpan LastCoalesced(NodeId from, ClusterNode to) =>
        _heartbeats.TryGetValue((Nodes.First(node => node.Id == from).Number, to.Number), out var heartbeat)
            ? heartbeat.Arrival.Latest
            : TimeSpan.Zero;

    void HearHeartbeats(ClusterNode node)
    {
        if (IsQuiescent(node))
            Handle(node, new HeartbeatsHeard(node.RanUntil,
                [.. Nodes.Select(from => (from.Number, node.Number)).Where(_heartbeats.ContainsKey)
                    .Select(link => _heartbeats[link])]));
    }

    void ForgetHeartbeats(ClusterNode node)
    {
        foreach (var link in _heartbeats.Keys.Where(link => link.To == node.Number).ToList()) _heartbeats.Remove(link);
    }

    void MeetPeers(ClusterNode node)
    {
        foreach (var peer in Nodes.Where(other => other != node && IsQuiescent(node) && IsQuiescent(other)))
            Handle(node, new PeerFormatSeen(peer.Id, Formats.Oldest));
    }

    static bool IsQuiescent(ClusterNode node) => node.Options.QuiesceAfter is not null;
}
