namespace AkkaRaft.Node;

/// <summary>What <c>AutopilotPolicy</c> knows when it decides on an automatic membership change.</summary>
internal sealed record AutopilotView
{
    /// <summary>This node's status. On a leader it includes the health of the peers.</summary>
    public required RaftStatus Status { get; init; }

    /// <summary>The claim of each node id that exactly one process says it runs.</summary>
    public required ImmutableSortedDictionary<NodeId, NodeClaim> Claims { get; init; }

    /// <summary>Ids with several claims, all ignored.</summary>
    public ImmutableSortedSet<NodeId> Disputed { get; init; } = [];

    /// <summary>The monotonic time.</summary>
    public required TimeSpan Now { get; init; }

    /// <summary>The longest election timeout: a node that has been silent for longer is unresponsive.</summary>
    public required TimeSpan SilentAfter { get; init; }

    /// <summary>Whether this node is leaving the cluster. It then leaves all decisions to the next leader.</summary>
    public bool IsLeaving { get; init; }

    public NodeId Self => Status.Node;

    public bool IsResponsive(NodeId node) => node == Self || PeerOf(node)?.HeardAgo is { } ago && ago <= SilentAfter;

    public RaftPeerStatus? PeerOf(NodeId node) => Status.Peers.FirstOrDefault(peer => peer.Node == node);

    /// <summary>The address from which the node responds; null if it does not.</summary>
    public string? RespondingAddress(NodeId node) =>
        node == Self ? Status.Address : IsResponsive(node) ? PeerOf(node)?.Address : null;
}

/// <summary>A process's claim that it runs a node of the group at this address.</summary>
internal sealed record NodeClaim(string Address)
{
    /// <summary>Its state in the cluster, as text, to explain why it is not <see cref="IsUp"/>.</summary>
    public string State { get; init; } = "";

    public bool IsReachable { get; init; } = true;

    /// <summary>Whether it is reachable and may be added.</summary>
    public bool IsUp { get; init; } = true;

    /// <summary>Whether it is reachable and may be moved there.</summary>
    public bool IsServing { get; init; } = true;

    /// <summary>Whether it is a permanent learner.</summary>
    public bool IsLearner { get; init; }

    /// <summary>The node's storage id if it asks to join, which no member has; otherwise null.</summary>
    public StorageId? Storage { get; init; }

    /// <summary>How long it has been asking to join, without interruption.</summary>
    public TimeSpan Age { get; init; }
}
