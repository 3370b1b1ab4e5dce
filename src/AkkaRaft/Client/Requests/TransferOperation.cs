namespace AkkaRaft.Client;

/// <summary>Waits until a leader says that it leads. The search sends the message.</summary>
internal sealed class FindLeaderOperation(TimeSpan timeout, TimeSpan deadline)
    : RequestOperation<LeaderInfo>(timeout, deadline)
{
    public override bool AwaitsLeader => true;

    public override Exception Closed => ClientErrors.ClosedUnanswered();

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) => new WhoLeadsRequest(cluster, group);

    public override void OnReply(INodeReply message, RaftClientActor client)
    {
    }
}

/// <summary>Asks the leader to hand over, and waits until the new leader says that it leads.</summary>
internal sealed class TransferOperation(NodeId? to, TimeSpan timeout, TimeSpan deadline)
    : RequestOperation<LeaderInfo>(timeout, deadline)
{
    Attempt? _lost;

    /// <summary>The last leader that may have obeyed.</summary>
    Attempt? Asked => Attempt ?? _lost;

    public override Exception Closed => Asked is null ? base.Closed : new OutcomeUnknownException(
        "The client was closed while leadership was being handed over. It may still change. Ask who leads before you "
        + "try again.");

    public override Exception? Late(NodeAddress? at) =>
        Asked is { } asked ? ClientErrors.LateTransfer(asked, leadsNoLonger: AwaitsLeader, Timeout) : null;

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
        new TransferRequest(cluster, group, RequestId, to);

    public override void OnReply(INodeReply message, RaftClientActor client)
    {
        if (message is not TransferReply reply || Attempt is null || reply.RequestId != RequestId) return;
        switch (reply.Outcome)
        {
            case TransferOutcome.Transferred:
                client.LeadsNoLonger(Attempt);
                AwaitsLeader = true;
                break;
            case TransferOutcome.LeadsAlready:
                AwaitsLeader = true;   // the reply says too that it leads
                break;
            case TransferOutcome.NotLeader:
                client.LeadsNoLonger(Attempt);
                OnUndelivered();
                break;
            default:
                client.Fail(this, ClientErrors.NotTransferred(reply));
                break;
        }
    }

    /// <summary>
    /// The next leader would hand over once more. It is asked only if the caller names a target, which says if it leads
    /// already.
    /// </summary>
    public override void OnAttemptLost()
    {
        if (to is null) AwaitsLeader = true;
        else (_lost, Attempt) = (Attempt, null);
    }

    public override void OnUndelivered() => (Attempt, _lost, AwaitsLeader) = (null, null, false);
}
