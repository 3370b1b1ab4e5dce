namespace AkkaRaft.Client;

/// <summary>Asks a node for a piece of a large answer.</summary>
internal sealed class PieceOperation(
    NodeId node, NodeAddress? address, long number, int offset, int length, TimeSpan timeout, TimeSpan deadline)
    : NodeOperation<Piece>(node, address, timeout, deadline)
{
    public override TimeSpan? AskAgainAfter => TimeSpan.FromMilliseconds(500);

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
        new PieceRequest(cluster, group, Node!.Value, number, offset, length);

    protected override Piece? AnswerIn(INodeReply reply) =>
        reply is Piece piece && piece.Id == number && piece.Offset == offset
        && (piece.Bytes is null || piece.Bytes.Bytes.Length == length) ? piece : null;
}

/// <summary>
/// Asks the leader to compare the replicas. A check changes nothing, so the next leader is asked again.
/// </summary>
internal sealed class VerifyOperation(TimeSpan timeout, TimeSpan deadline)
    : RequestOperation<RaftStateCheck>(timeout, deadline)
{
    public override Exception Closed => ClientErrors.ClosedUnanswered();

    public override Exception? Late(NodeAddress? at) => Attempt is not { } asked ? null : new OutcomeUnknownException(
        $"Node {asked.Node}={asked.Address}, the leader, did not end the check within {Diagnosis.In(Timeout)}. Nothing "
        + "was changed. Allow more time for a large state.") { IsQuery = true };

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
        new VerifyRequest(cluster, group, RequestId);

    public override void OnReply(INodeReply message, RaftClientActor client)
    {
        if (message is not VerifyReply reply || Attempt is null || reply.RequestId != RequestId) return;
        if (reply.Check is { } check)
        {
            client.Answer(this, check);
            return;
        }

        client.LeadsNoLonger(Attempt);
        (Attempt, SendAt) = (null, client.NextPoll);
    }
}

/// <summary>Asks a node to replace its state, until it has or cannot.</summary>
internal sealed class ResyncOperation(
    NodeId node, NodeAddress address, NodeId source, long requestId, TimeSpan timeout, TimeSpan deadline)
    : NodeOperation<ResyncReply>(node, address, timeout, deadline)
{
    string _last = "It never answered.";

    public override Exception Closed => Unknown("before the client was closed");

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
        new ResyncRequest(cluster, group, requestId, source);

    public override Exception Late(NodeAddress? at) => Unknown($"within {Diagnosis.In(Timeout)}");

    protected override ResyncReply? AnswerIn(INodeReply reply)
    {
        if (reply is not ResyncReply resync || resync.RequestId != requestId) return null;
        _last = resync.Why;
        return resync.Outcome == ResyncOutcome.Working ? null : resync;
    }

    OutcomeUnknownException Unknown(string when) => new(
        $"Node {Node} did not end its resync {when}. {_last} It may still replace its state. Verify the replicas "
        + "before you try again.");
}
