namespace AkkaRaft.Node;

/// <summary>What an autopilot sees when it looks.</summary>
internal sealed record AutopilotView
{
    /// <summary>A leader's status has the health of its peers.</summary>
    public required RaftStatus Status { get; init; }

    /// <summary>Nodes with exactly one claim.</summary>
    public required ImmutableSortedDictionary<NodeId, NodeClaim> Claims { get; init; }

    /// <summary>Ids with several claims, all ignored.</summary>
    public ImmutableSortedSet<NodeId> Disputed { get; init; } = [];

    /// <summary>Monotonic.</summary>
    public required TimeSpan Now { get; init; }

    /// <summary>The longest election timeout: until then a silent node counts as heard.</summary>
    public required TimeSpan SilentAfter { get; init; }

    /// <summary>Then the next leader decides.</summary>
    public bool IsLeaving { get; init; }

    public NodeId Self => Status.Node;

    public bool IsHeard(NodeId node) => node == Self || PeerOf(node)?.HeardAgo is { } ago && ago <= SilentAfter;

    public RaftPeerStatus? PeerOf(NodeId node) => Status.Peers.FirstOrDefault(peer => peer.Node == node);

    /// <summary>Where the node itself answers.</summary>
    public string? SpeaksFrom(NodeId node) =>
        node == Self ? Status.Address : IsHeard(node) ? PeerOf(node)?.Address : null;
}

/// <summary>A process says that it runs a node of the group at this address.</summary>
internal sealed record NodeClaim(string Address)
{
    /// <summary>In words, for a node that is not <see cref="IsUp"/>.</summary>
    public string State { get; init; } = "";

    public bool IsReachable { get; init; } = true;

    /// <summary>Whether it is reachable and may be added.</summary>
    public bool IsUp { get; init; } = true;

    /// <summary>Whether it is reachable and may be moved there.</summary>
    public bool IsServing { get; init; } = true;

    /// <summary>It is never to vote.</summary>
    public bool IsLearner { get; init; }

    /// <summary>Set if the node itself asks to join, with a storage that no member has.</summary>
    public StorageId? Storage { get; init; }

    /// <summary>How long it has asked without a break.</summary>
    public TimeSpan Age { get; init; }
}
