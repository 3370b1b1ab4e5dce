using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>A request to a node, from a client or a peer, that names the cluster and group it is for.</summary>
internal interface IGroupRequest : IRaftWireMessage
{
    ClusterId Cluster { get; }

    GroupId Group { get; }
}

/// <summary>A request that a node refuses at once if it cannot serve it, so the client can try another.</summary>
internal interface IRefusable : IGroupRequest
{
    /// <summary>The refusal; <paramref name="why"/> is a sentence, such as "Node 2 is recovering."</summary>
    IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why);
}

/// <summary>A node's reply to a single request, as opposed to a batch of commands or queries.</summary>
internal interface INodeReply : IRaftWireMessage
{
    NodeId From { get; }

    /// <summary>The leader that the node knows; null in replies without a hint.</summary>
    LeaderHint? Leader => null;
}

/// <summary>Node to client: its certificate allows no request with this manifest in the group.</summary>
internal sealed record RequestDenied(NodeId From, string Manifest, string Why) : INodeReply;

/// <summary>A request for another cluster or group: the client has a wrong address or cluster id.</summary>
internal static class StrayRequest
{
    public static bool Is(IGroupRequest request, ClusterId cluster, GroupId group) =>
        request.Cluster != cluster || request.Group != group;

    public static string What(IGroupRequest request) =>
        $"A request for group \"{request.Group}\" of cluster \"{request.Cluster}\"";

    /// <summary>The refusal, if any. It names no leader: this cluster's terms could hide the true one.</summary>
    public static IRaftWireMessage? Answer(IGroupRequest request, NodeId me, ClusterId cluster, GroupId group)
    {
        var why = $"this is node {me} of group \"{group}\" in cluster \"{cluster}\". Check the client's addresses and "
            + "cluster id.";
        return request switch
        {
            IClientBatch batch => ClientReplyBatch.Refusal(
                me, LeaderHint.Nobody(), batch, ClientOutcome.Rejected, $"{What(request)} was not appended: {why}"),
            WhoLeadsRequest =>
                new LeaderReply(me, LeaderHint.Nobody(), QuotedError.Short(why)) { IsOtherCluster = true },
            _ => null,
        };
    }
}
