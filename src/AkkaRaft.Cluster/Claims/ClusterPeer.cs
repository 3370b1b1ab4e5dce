using Akka.Cluster;

namespace AkkaRaft.Cluster.Claims;

/// <summary>An Akka.Cluster member, as input to <see cref="GossipView"/>. The address is host:port.</summary>
internal sealed record ClusterPeer(string Address, MemberStatus Status, bool IsReachable,
    IReadOnlyCollection<string> Roles);
