namespace AkkaRaft.Client;

/// <summary>Asks a node for its status.</summary>
internal sealed class StatusOperation(NodeId node, TimeSpan timeout, TimeSpan deadline, NodeAddress? address = null)
    : NodeOperation<RaftStatus>(node, address, timeout, deadline)
{
    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) => new StatusRequest(cluster, group);

    protected override RaftStatus? AnswerIn(INodeReply reply) => (reply as StatusReply)?.Status;
}

/// <summary>Asks a node why there is no leader, or no commit.</summary>
internal sealed class ExplainOperation(NodeId node, TimeSpan timeout, TimeSpan deadline, NodeAddress? address = null)
    : NodeOperation<RaftExplanation>(node, address, timeout, deadline)
{
    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) => new ExplainRequest(cluster, group);

    protected override RaftExplanation? AnswerIn(INodeReply reply) => (reply as ExplainReply)?.Explanation;
}

/// <summary>Asks a node what it has done since it started.</summary>
internal sealed class ActivityOperation(NodeId node, TimeSpan timeout, TimeSpan deadline, NodeAddress? address = null)
    : NodeOperation<RaftActivity>(node, address, timeout, deadline)
{
    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) => new ActivityRequest(cluster, group);

    protected override RaftActivity? AnswerIn(INodeReply reply) => (reply as ActivityReply)?.Activity;
}
