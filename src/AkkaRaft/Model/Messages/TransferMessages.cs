using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>Client to leader (thesis 3.10). Without a target the most up-to-date voter is to lead.</summary>
internal sealed record TransferRequest(ClusterId Cluster, GroupId Group, long RequestId, NodeId? To) : IRefusable
{
    public IRaftWireMessage Refuse(NodeId from, LeaderHint leader, string why) =>
        new TransferReply(from, leader, RequestId, TransferOutcome.NotLeader, QuotedError.Short(why));
}

internal sealed record TransferReply(NodeId From, LeaderHint Leader, long RequestId, TransferOutcome Outcome,
    string Why) : INodeReply;
