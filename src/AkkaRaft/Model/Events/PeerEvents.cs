namespace AkkaRaft.Events;

/// <summary>
/// A peer is unreachable; published once per outage. A leader notices after <c>akka.raft.election-timeout-max</c>. Any
/// node notices a peer that it has not heard since it joined, after 10 s or ten heartbeats, whichever is longer.
/// Otherwise followers expect nothing of each other.
/// </summary>
/// <param name="Peer">The unreachable peer.</param>
/// <param name="Address">Where the node looks for it, <c>host:port</c>.</param>
/// <param name="Silence">How long the peer has been unreachable.</param>
public sealed record PeerUnreachable(NodeId Peer, string Address, TimeSpan Silence) : RaftEvent;

/// <summary>A peer's first message since this node joined, or since <see cref="PeerUnreachable"/>.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Address">Where it is, <c>host:port</c>.</param>
public sealed record PeerReachable(NodeId Peer, string Address) : RaftEvent;
