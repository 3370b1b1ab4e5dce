namespace AkkaRaft.Client;

/// <summary>
/// Changes the members. The request names the configuration that it changes, so it is safe to retry: a later copy finds
/// either the change done or another configuration.
/// </summary>
internal sealed class MembershipOperation(RaftMembershipChange change) : RequestOperation<LogIndex>
{
    // The outcome of an earlier copy is unknown, so a conflict may have been caused by that copy.
    bool _mayBeDone;
    string? _lastRefusal;

    public override bool GoesLast => true;

    protected override bool MayBeDone => _mayBeDone;

    public override Exception ClosedError =>
        _mayBeDone || Attempt is not null ? new OutcomeUnknownException(
            "The client was closed while the change was in progress. Any leader completes a change that has started. "
            + "Read the members again.")
        : _lastRefusal is not null ? ClientErrors.ClosedUnanswered() : ClientErrors.ClosedUnsent();

    public override Exception? TimeoutError(NodeAddress? at) =>
        _mayBeDone || Attempt is not null ? MembershipErrors.Unknown(Timeout)
        : _lastRefusal is not null ? MembershipErrors.Busy(Timeout, _lastRefusal) : null;

    public override IGroupRequest MessageTo(ClusterId cluster, GroupId group) =>
        new MembershipRequest(cluster, group, RequestId, change.Voters, change.Learners, change.ExpectedIndex)
        {
            Joint = change.Joint switch
            {
                RaftJointUse.WhenNeeded => JointUse.WhenNeeded,
                RaftJointUse.Always => JointUse.Always,
                _ => JointUse.AlwaysAndStay,
            },
            Force = change.Force,
        };

    public override void OnReply(INodeReply message, RaftClientActor client)
    {
        if (message is not MembershipReply reply || Attempt is not { } attempt || reply.RequestId != RequestId) return;
        Attempt = null;
        switch (reply.Outcome)
        {
            case MembershipOutcome.Changed or MembershipOutcome.Unchanged:
                client.Answer(this, reply.Index);
                break;
            case MembershipOutcome.NotLeader or MembershipOutcome.Interrupted:
                if (reply.Outcome == MembershipOutcome.Interrupted) _mayBeDone = true;
                client.OnNotLeader(attempt);
                break;
            case MembershipOutcome.Busy:
                _lastRefusal = reply.Why;
                SendAt = client.NextPoll;
                break;
            case MembershipOutcome.Conflict when _mayBeDone:
                client.Fail(this, MembershipErrors.Unknown(change, reply));
                break;
            case MembershipOutcome.Conflict:
                client.Fail(this, MembershipErrors.Refused(reply, MembershipChangeFailure.ConfigurationChanged));
                break;
            default:
                client.Fail(this, MembershipErrors.Refused(reply, MembershipChangeFailure.Refused));
                break;
        }
    }

    public override void OnAttemptLost() => (Attempt, _mayBeDone) = (null, true);
}
