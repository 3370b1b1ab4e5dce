using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>Client to a process: which groups do you run?</summary>
internal sealed record GroupsRequest : IRaftWireMessage;

/// <summary>Process to client: the nodes that it has started, including those that have stopped since.</summary>
internal sealed record GroupsReply(IReadOnlyList<HostedNode> Nodes) : IRaftWireMessage;

/// <summary>One node of a process.</summary>
internal sealed record HostedNode(ClusterId Cluster, GroupId Group, NodeId Node);
