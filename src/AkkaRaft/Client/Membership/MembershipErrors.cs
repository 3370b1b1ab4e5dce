namespace AkkaRaft.Client;

/// <summary>The errors of membership changes.</summary>
internal static class MembershipErrors
{
    public static MembershipChangeException Refused(MembershipReply reply, MembershipChangeFailure failure) => new(
        $"The members were not changed: the leader, node \"{reply.From}\", refused: {reply.Why}. Nothing was changed. "
            + (failure == MembershipChangeFailure.ConfigurationChanged
                ? "Read the members again, and decide whether to retry."
                : "Fix that, or force the change if you accept the risk."),
        failure);

    public static OutcomeUnknownException Unknown(RaftMembershipChange change, MembershipReply reply) => new(
        "Whether the members were changed as asked is not known: the leader that was asked first is gone, and the "
        + $"current configuration is that of index {reply.Index}, not {change.ExpectedIndex}. It may result from this "
        + "change or from another one. Read the members again.");

    public static OutcomeUnknownException Unknown(TimeSpan timeout) => new(
        $"Whether the members were changed was not known within {ClientErrors.In(timeout)}. Any leader completes a "
        + "change that has started. Read the members again.");

    public static MembershipChangeException Busy(TimeSpan timeout, string why) => new(
        $"The members were not changed within {ClientErrors.In(timeout)}: {why}. Nothing was changed. Retry when that "
        + "has finished.", MembershipChangeFailure.Busy);

    public static MembershipChangeException AnotherChangeInProgress(RaftConfiguration current) => new(
        $"The members were not changed: another change is in progress, at index {current.Index} ({current}). Nothing "
        + "was changed. Retry when it has finished.", MembershipChangeFailure.Busy);

    public static ResultUnavailableException ChangedButUnread(LogIndex changed, Exception cause) => new(
        $"The members were changed as asked (index {changed}), but the new configuration could not be read: "
        + $"{QuotedError.WithoutOutcome(cause.Message)} Do not retry the change; read the members.", changed, cause);

    public static OutcomeUnknownException HalfReplaced(NodeId old, NodeId by, Exception cause) => new(
        $"Node {by} was added, but whether it has replaced node {old} is not known: "
        + $"{QuotedError.WithoutOutcome(cause.Message)} Retry: the replacement resumes where it stopped.", cause);

    public static MembershipChangeException NeverVoter(NodeId node, RaftConfigurationMember? member) => new(
        $"Node {node} will not become a voter: it is "
        + (member is null ? "not a member. Add it." : "a permanent learner. Promote it."),
        MembershipChangeFailure.Refused);

    public static string? WhyNotReplicated(NodeId node, RaftStatus leader) =>
        leader.Dropped.Any(dropped => dropped.Reason == RaftDroppedMessages.OfOtherHistory(node))
            ? "it has data of another history, since the group was recovered without it. Stop it, empty its folder, "
            + "and start it with akka.raft.join = on; it need not be added again"
            : null;

    public static OutcomeUnknownException NotYetVoter(NodeId node, RaftPeerStatus? peer, string? obstacle)
    {
        if (obstacle is not null) return new OutcomeUnknownException($"Node {node} does not vote yet: {obstacle}.");
        var snapshot = peer?.Transfer is { } sent ? $" and has {sent.Stored} of {sent.Total} bytes of a snapshot" : "";
        var silence = peer?.HeardAgo is null
            ? ", and the leader has not heard from it: check that it runs at that address and was started empty" : "";
        return new OutcomeUnknownException(
            $"Node {node} does not vote yet: it lacks {peer?.Lag ?? 0} entries of the leader's log{snapshot}{silence}. "
            + "The leader promotes it when it has caught up; keep waiting.");
    }

    public static OutcomeUnknownException PromotionUnknown(NodeId node, Exception cause) => new(
        $"Whether node {node} has become a voter is not known: {QuotedError.WithoutOutcome(cause.Message)}", cause);
}
