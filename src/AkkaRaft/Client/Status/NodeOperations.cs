namespace AkkaRaft.Client;

/// <summary>Asks a node for its status.</summary>
internal sealed class StatusOperation(NodeId node, NodeAddress? address) : NodeOperation<RaftStatus>(node, address)
{
    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) => new StatusRequest(cluster, group);

    protected override RaftStatus? AnswerIn(INodeReply reply) => (reply as StatusReply)?.Status;
}

/// <summary>Asks a node why there is no leader, or why nothing is committed.</summary>
internal sealed class ExplainOperation(NodeId node, NodeAddress? at) : NodeOperation<RaftExplanation>(node, at)
{
    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) => new ExplainRequest(cluster, group);

    protected override RaftExplanation? AnswerIn(INodeReply reply) => (reply as ExplainReply)?.Explanation;
}

/// <summary>Asks a node for its recent events and its counters.</summary>
internal sealed class ActivityOperation(NodeId node, NodeAddress? address) : NodeOperation<RaftActivity>(node, address)
{
    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) => new ActivityRequest(cluster, group);

    protected override RaftActivity? AnswerIn(INodeReply reply) => (reply as ActivityReply)?.Activity;
}

/// <summary>Asks the leader to compare the replicas. That changes nothing, so it is safe to retry.</summary>
internal sealed class VerifyOperation : RequestOperation<RaftStateCheck>
{
    public override Exception? TimeoutError(NodeAddress? at) => Attempt is null ? null : new OutcomeUnknownException(
        $"Node {Attempt}, the leader, did not finish the check within {Phrase.Time(Timeout)}. Nothing was changed. "
        + "Allow more time for a large state.") { IsQuery = true };

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
        new VerifyRequest(cluster, group, RequestId);

    public override void OnReply(INodeReply message, RaftClientActor client)
    {
        if (message is VerifyReply reply && IsAwaiting(reply.RequestId)) AnswerOrRetry(reply.Check, client);
    }
}
