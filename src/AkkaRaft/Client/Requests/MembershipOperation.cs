namespace AkkaRaft.Client;

/// <summary>
/// Changes the members. The request names the configuration that it changes, so it may be sent again: a later copy
/// finds the change done, or another configuration in force.
/// </summary>
internal sealed class MembershipOperation(RaftMembershipChange change, TimeSpan timeout, TimeSpan deadline)
    : RequestOperation<LogIndex>(timeout, deadline)
{
    // The outcome of an earlier copy is not known. Replies to later ones may be about what it did.
    bool _mayBeDone;
    string? _lastRefusal;

    public override bool GoesLast => true;

    public override Exception Closed =>
        _mayBeDone || Attempt is not null ? new OutcomeUnknownException(
            "The client was closed while the change was in progress. Any leader completes a change that has started. "
            + "Read the members again.")
        : _lastRefusal is not null ? ClientErrors.ClosedUnanswered() : base.Closed;

    public override Exception? Late(NodeAddress? at) =>
        _mayBeDone || Attempt is not null ? ClientErrors.MembershipUnknown(Timeout)
        : _lastRefusal is not null ? ClientErrors.MembershipBusy(Timeout, _lastRefusal) : null;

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
                client.LeadsNoLonger(attempt);
                break;
            case MembershipOutcome.Busy:
                // Another change is under way.
                _lastRefusal = reply.Why;
                SendAt = client.NextPoll;
                break;
            // The configuration in force may come from an earlier copy.
            case MembershipOutcome.Conflict when _mayBeDone:
                client.Fail(this, ClientErrors.MembershipUnknown(change, reply));
                break;
            case MembershipOutcome.Conflict:
                client.Fail(this, ClientErrors.MembersNotChanged(reply, MembershipChangeFailure.ConfigurationChanged));
                break;
            default:
                client.Fail(this, ClientErrors.MembersNotChanged(reply, MembershipChangeFailure.Refused));
                break;
        }
    }

    public override void OnAttemptLost() => (Attempt, _mayBeDone) = (null, true);
}
