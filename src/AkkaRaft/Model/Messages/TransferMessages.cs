using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>Client to leader: transfer leadership (thesis 3.10), by default to the most up-to-date voter.</summary>
internal sealed record TransferRequest(ClusterId Cluster, GroupId Group, long RequestId, NodeId? To) : IRefusable
{
    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new TransferReply(from, leader, RequestId, TransferOutcome.NotLeader, QuotedError.Short(why));
}

/// <summary>Node to client: whether leadership was transferred, and if not, why.</summary>
internal sealed record TransferReply(NodeId From, LeaderHint Leader, long RequestId, TransferOutcome Outcome,
    string Why) : INodeReply;
