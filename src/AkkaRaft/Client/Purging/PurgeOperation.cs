namespace AkkaRaft.Client;

/// <summary>One poll of a node's purge. It times out if the node is silent or unavailable all that time.</summary>
internal sealed class PurgeOperation(NodeId node, NodeAddress address, long requestId, LogIndex index)
    : NodeOperation<PurgeReply>(node, address)
{
    string? _lastRefusal;

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
        new PurgeRequest(cluster, group, requestId, index);

    public override Exception? TimeoutError(NodeAddress? at) =>
        _lastRefusal is null ? base.TimeoutError(at) : Unreachable($"cannot purge now. {_lastRefusal}");

    protected override PurgeReply? AnswerIn(INodeReply reply)
    {
        if (reply is not PurgeReply purge || purge.RequestId != requestId) return null;
        if (purge.Outcome != PurgeOutcome.Unavailable) return purge;
        _lastRefusal = purge.Why;
        return null;
    }
}
