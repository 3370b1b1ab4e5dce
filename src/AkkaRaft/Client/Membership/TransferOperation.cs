namespace AkkaRaft.Client;

/// <summary>Asks the leader to transfer its leadership, and waits until the new leader confirms it.</summary>
internal sealed class TransferOperation(NodeId? to) : RequestOperation<LeaderInfo>
{
    const string FindLeaderFirst = "Check which node leads before you retry.";

    Attempt? _lost;

    /// <summary>The last leader that may have started the transfer.</summary>
    Attempt? Asked => Attempt ?? _lost;

    protected override bool MayBeDone => _lost is not null;

    public override Exception ClosedError => Asked is null ? ClientErrors.ClosedUnsent() : new OutcomeUnknownException(
        $"The client was closed during the transfer. Leadership may still change. {FindLeaderFirst}");

    public override Exception? TimeoutError(NodeAddress? at) => Asked is null ? null : new OutcomeUnknownException(
        AwaitsLeader
            ? $"Node {Asked} no longer leads, and no new leader was found within {ClientErrors.In(Timeout)}. "
                + FindLeaderFirst
            : $"Node {Asked} was asked to transfer its leadership and did not answer within "
                + $"{ClientErrors.In(Timeout)}. Leadership may still change. {FindLeaderFirst}");

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
        new TransferRequest(cluster, group, RequestId, to);

    public override void OnReply(INodeReply message, RaftClientActor client)
    {
        if (message is not TransferReply reply || !IsAwaiting(reply.RequestId)) return;
        switch (reply.Outcome)
        {
            case TransferOutcome.Transferred:
                client.OnNotLeader(Attempt!);
                AwaitsLeader = true;
                break;
            case TransferOutcome.LeadsAlready:
                AwaitsLeader = true;   // the hint in this reply confirms it
                break;
            case TransferOutcome.NotLeader:
                client.OnNotLeader(Attempt!);
                OnUndelivered();
                break;
            default:
                client.Fail(this, NotTransferred(reply));
                break;
        }
    }

    /// <summary>
    /// Retries only with a target: one that already leads replies so. Without a target, a retry would make the next
    /// leader transfer again.
    /// </summary>
    public override void OnAttemptLost()
    {
        if (to is null) AwaitsLeader = true;
        else (_lost, Attempt) = (Attempt, null);
    }

    public override void OnUndelivered() => (Attempt, _lost, AwaitsLeader) = (null, null, false);

    static LeadershipTransferException NotTransferred(TransferReply reply)
    {
        var (failure, advice) = reply.Outcome switch
        {
            TransferOutcome.NotAVoter => (LeadershipTransferFailure.NotAVoter, "Name a voter of the group, or none."),
            TransferOutcome.NoTarget => (LeadershipTransferFailure.NoTarget, "Check that other voters are reachable."),
            TransferOutcome.Busy => (LeadershipTransferFailure.Busy, "Wait until that has ended."),
            _ => (LeadershipTransferFailure.TimedOut, "Writes continue. Retry, or name another node."),
        };
        return new($"Node \"{reply.From}\" remains the leader: {reply.Why}. {advice}", failure);
    }
}
