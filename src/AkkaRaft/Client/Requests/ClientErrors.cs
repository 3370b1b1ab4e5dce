namespace AkkaRaft.Client;

/// <summary>Each text says what happened, what is known and what to do.</summary>
internal static class ClientErrors
{
    const string Query = "A query changes nothing: ask again.";
    const string MayBeApplied = "It may have been applied, or may still be. Retry only if the command is idempotent.";

    public static ClientClosedException Closed() =>
        new("The client is closed: it was disposed of, or its actor system ends. Nothing was sent. Create another "
            + "one, or ask another process.");

    public static ClientClosedException SystemEnds(string system, Exception cause) =>
        new($"Actor system \"{system}\" is ending, so no client can be created in it. Nothing was sent. Create the "
            + "client in another one.", cause);

    public static OverloadedException TooMany(string key, long limit, long now) =>
        new(string.Create(CultureInfo.InvariantCulture,
        $"The client is at its limit: akka.raft.client.{key} = {limit}, and {now} are in flight. Nothing was sent. "
        + $"Wait for some to complete, or raise the limit."));

    public static RaftException TooLarge(bool isCommand, Type type, int size, RaftClientSettings settings)
    {
        var (key, limit) = settings.MaxPayloadSize > settings.MaxCommandSize
            ? ("akka.raft.max-payload-size", settings.MaxPayloadSize)
            : ("akka.raft.client.max-command-size", settings.MaxCommandSize);
        var message = string.Create(CultureInfo.InvariantCulture,
            $"The {type} takes {size} bytes when serialized, more than {key} = {limit}. Nothing was sent, and it would "
            + $"fail again. Make it smaller, split it, or raise akka.raft.max-payload-size, up to 16MiB, here and on "
            + $"the nodes.");
        return isCommand
            ? new CommandRejectedException(message) { IsTooLarge = true }
            : new QueryFailedException(message) { IsTooLarge = true };
    }

    public static RaftException HandlerThrew(CommandFailure failure, LogIndex index)
    {
        var failed = CommandFailedException.Of(failure, index);
        return failure.Effect != FailureEffect.Unrecorded ? failed : new OutcomeUnknownException(
            $"{failed.Message} Its leader was lost before it could record that, and a node with another build may "
            + $"not have failed. {MayBeApplied}", failed);
    }

    public static RaftException AnswerNotFetched(StateAnswer answer, bool isCommand, string why) => isCommand
        ? new ResultUnavailableException($"The command was applied (index {answer.Index}), but its large result did "
            + $"not arrive from node \"{answer.Answerer}\": {why} Do not retry.", answer.Index)
        : new OutcomeUnknownException($"The large answer did not arrive from node \"{answer.Answerer}\": {why} {Query}")
            { IsQuery = true };

    public static RaftException NotSerializable(bool isCommand, Type type, Exception cause)
    {
        var message = $"The {type} cannot be serialized: {QuotedError.WithoutOutcome(cause.Message)} Nothing was "
            + "sent, and it would fail again. Register the type with PayloadTypes, or bind a serializer to it.";
        return isCommand ? new CommandRejectedException(message, cause) : new QueryFailedException(message, cause);
    }

    const string Again = "Do not retry if it is a command. ";

    public static ResultUnavailableException Unreadable(StateAnswer answer, Type wanted, Exception cause) => new(
        $"It was done (index {answer.Index}, answered by node \"{answer.Answerer}\"), but its result "
        + $"{answer.Value!.Manifest} cannot be read as {wanted}: {QuotedError.WithoutOutcome(cause.Message)} "
        + Again + "Register the result's type with PayloadTypes in this process.",
        answer.Index, cause);

    public static ResultUnavailableException WrongType(StateAnswer answer, Type wanted, Type? actual) => new(
        $"It was done (index {answer.Index}, answered by node \"{answer.Answerer}\"), but its result is "
        + $"{actual?.ToString() ?? "null"}, not {wanted}. "
        + Again + "Ask for the type that the state machine's handler returns.",
        answer.Index);

    public static RaftException Late(CommandOrQuery operation, LeaderView view, RaftClientSettings settings)
    {
        if (operation.Attempt is { } attempt)
        {
            return new OutcomeUnknownException(operation.IsCommand
                ? $"Node {attempt.Node}={attempt.Address}, leader of term {attempt.Term}, did not answer within "
                + $"{In(operation.Timeout)}. The command was sent. "
                    + MayBeApplied
                : $"Node {attempt.Node}={attempt.Address}, leader of term {attempt.Term}, did not answer the query "
                + $"within {In(operation.Timeout)}. {Query}") { IsQuery = !operation.IsCommand };
        }

        if (operation.MayBeApplied) return MayBeAppliedStill(operation, view);

        return NoLeader(operation.Timeout, view, settings, operation.IsCommand
            ? "The command was definitely not applied: it was never sent, or was rejected by non-leaders."
            : "The query was not answered.");
    }

    public static NotLeaderException NoLeader(TimeSpan timeout, LeaderView view, RaftClientSettings settings,
        string known) => new(
        $"No node that leads group \"{settings.GroupId}\" of cluster \"{settings.ClusterId}\" was found within "
        + $"{In(timeout)} (contact points {string.Join(", ", settings.ContactPoints)}; last known leader "
        + $"{view.LastKnown?.ToString() ?? "none"}). "
        + $"{(view.LastRefusal is { } said ? $"The last answer: {said} " : "")}{known} Try again; if it goes on, see "
        + "whether a majority of the nodes runs, and whether addresses, cluster id, group, the nodes' ActorSystem "
        + "name (SystemName) and TLS (hocon/tls.conf, on both sides or on none) are right.",
        view.LastKnown);

    public static LeadershipTransferException NotTransferred(TransferReply reply)
    {
        var (failure, advice) = reply.Outcome switch
        {
            TransferOutcome.NotAVoter => (LeadershipTransferFailure.NotAVoter, "Name a voter of the group, or none."),
            TransferOutcome.NoTarget =>
                (LeadershipTransferFailure.NoTarget, "See whether the other voters run and can be reached."),
            TransferOutcome.Busy => (LeadershipTransferFailure.Busy, "Wait until that has ended."),
            _ => (LeadershipTransferFailure.TimedOut, "Writes go on as before. Try again, or name another node."),
        };
        return new LeadershipTransferException($"Node \"{reply.From}\" leads on: {reply.Why}. {advice}", failure);
    }

    public static OutcomeUnknownException LateTransfer(Attempt asked, bool leadsNoLonger,
        TimeSpan timeout) => new(leadsNoLonger
        ? $"Node {asked.Node}={asked.Address} leads no longer, and no new leader was found within {In(timeout)}. Ask "
        + "who leads before you try again."
        : $"Node {asked.Node}={asked.Address} was asked to hand its leadership over and did not answer within "
        + $"{In(timeout)}. Leadership may still change. Ask who leads before you try again.");

    public static MembershipChangeException MembersNotChanged(MembershipReply reply,
        MembershipChangeFailure failure) => new(
        $"The members were not changed: node \"{reply.From}\", which leads, says: {reply.Why}. Nothing was changed. "
            + (failure == MembershipChangeFailure.ConfigurationChanged
                ? "Read the members again and decide anew."
                : "Fix that, or force the change if you accept the risk."),
        failure);

    public static OutcomeUnknownException MembershipUnknown(RaftMembershipChange change, MembershipReply reply) => new(
        "Whether the members were changed as asked is not known: the leader that was asked first is gone, and the "
        + $"configuration in force by now is that of index {reply.Index}, not {change.ExpectedIndex}. It may be this "
        + "change, or somebody else's. Read the members again.");

    public static OutcomeUnknownException MembershipUnknown(TimeSpan timeout) => new(
        $"Whether the members were changed was not known within {In(timeout)}. A change that has begun is finished by "
        + "whoever leads. Read the members again.");

    public static MembershipChangeException MembershipBusy(TimeSpan timeout, string why) => new(
        $"The members were not changed within {In(timeout)}: {why}. Nothing was changed. Try again when that has "
        + "ended.", MembershipChangeFailure.Busy);

    public static ResultUnavailableException MembersChangedUnread(LogIndex changed, Exception cause) => new(
        $"The members were changed as asked (index {changed}), but who belongs to the group by now could not be read: "
        + $"{QuotedError.WithoutOutcome(cause.Message)} Do not ask for the change again; read the members.", changed,
        cause);

    public static OutcomeUnknownException HalfReplaced(NodeId old, NodeId by, Exception cause) => new(
        $"Node {by} was added, and whether it has taken the place of node {old} is not known: "
        + $"{QuotedError.WithoutOutcome(cause.Message)} Ask for the same again: it goes on where it was.", cause);

    public static MembershipChangeException AnotherChangeInProgress(RaftConfiguration now) => new(
        $"The members were not changed: another change is in progress, at index {now.Index} ({now}). Nothing was "
        + "changed. Retry when it has finished.", MembershipChangeFailure.Busy);

    public static MembershipChangeException NotToBeVoter(NodeId node, RaftConfigurationMember? member) => new(
        member is null
            ? $"Node {node} does not become a voter: it is no member. Add it."
            : $"Node {node} does not become a voter: it is a learner that is to stay one. Promote it.",
            MembershipChangeFailure.Refused);

    public static string? WhyNotFed(NodeId node, RaftStatus leader) =>
        leader.Dropped.Any(dropped => dropped.Reason == RaftDroppedMessages.OfOtherHistory(node))
            ? "it has data of another history, since the group was recovered without it. Stop it, empty its folder, "
            + "and start it with akka.raft.join = on; it need not be added again"
            : null;

    public static OutcomeUnknownException NotYetVoter(NodeId node, RaftPeerStatus? peer, string? trouble)
    {
        if (trouble is not null) return new OutcomeUnknownException($"Node {node} does not vote yet: {trouble}.");
        var snapshot = peer?.Transfer is { } sent ? $" and has {sent.Stored} of {sent.Total} bytes of a snapshot" : "";
        var silence = peer?.HeardAgo is null
            ? ", and the leader has not heard it: see whether it runs at that address, started empty" : "";
        return new OutcomeUnknownException(
            $"Node {node} does not vote yet: it lacks {peer?.Lag ?? 0} entries of the leader's log{snapshot}{silence}. "
            + "The leader promotes it when it has caught up; wait on.");
    }

    public static OutcomeUnknownException VoterUnseen(NodeId node, Exception cause) => new(
        $"Whether node {node} votes by now is not known: {QuotedError.WithoutOutcome(cause.Message)}", cause);

    public static OutcomeUnknownException NodeGone(Attempt attempt) => new(
        $"The connection to node {attempt.Node}={attempt.Address} was lost while the command was in flight. "
        + $"{MayBeApplied}");

    public static OutcomeUnknownException Deposed(Attempt attempt, LeaderView view) => new(
        $"Node {attempt.Node}={attempt.Address} led term {attempt.Term} when the command was sent to it; by now "
        + $"{view.LastKnown} leads. {MayBeApplied}");

    public static RaftException ClosedMeanwhile(CommandOrQuery operation) => operation switch
    {
        { IsCommand: true, Attempt: not null } or { MayBeApplied: true } =>
            new OutcomeUnknownException($"The client was closed while the command was in flight. {MayBeApplied}"),
        { IsCommand: true } =>
            new NotLeaderException("The client was closed before the command was sent. It was definitely not applied. "
                + "Use another client."),
        _ => new OutcomeUnknownException($"The client was closed before the query was answered. {Query}")
            { IsQuery = true },
    };

    public static ClientClosedException ClosedUnanswered() =>
        new("The client was closed before it had an answer. Nothing was changed. Ask another client.");

    public static NodeUnreachableException UnknownNode(NodeId node, RaftClientSettings settings) => new(
        $"Node \"{node}\" was not asked: no address of it is known. It is none of this client's contact points "
        + $"({string.Join(", ", settings.ContactPoints)}), nor the leader that it has found. Name a contact point, or "
        + "add the node to them.",
        node);

    public static RaftException NoAnswerOfNode(CommandOrQuery operation, string? refusal, NodeAddress? address)
    {
        if (refusal is not null)
            return new NotLeaderException($"The query was not answered within {In(operation.Timeout)}. The last "
                + $"answer: {QuotedError.WithoutOutcome(refusal)}");
        if (operation.From.Id is not { } node)
            return new OutcomeUnknownException($"No node answered the query within {In(operation.Timeout)}. {Query}")
                { IsQuery = true };
        return new NodeUnreachableException($"Node \"{node}\" did not answer the query within "
            + $"{In(operation.Timeout)}: it was asked at {address}. {Query}", node);
    }

    public static NodeUnreachableException NoAccount(NodeId node, TimeSpan timeout, NodeAddress address) => new(
        $"Node \"{node}\" did not say how it is within {In(timeout)}: it was asked at {address}. See whether it runs, "
        + "and calls itself exactly so.", node);

    /// <summary>The node's own text, or ours if it sent none.</summary>
    public static string FromNode(NodeId node, string? error, string otherwise) =>
        $"Node \"{node}\": {error ?? otherwise}";

    /// <summary>Quotes a node in the error of another request, whose outcome may be another one.</summary>
    public static string Quoted(NodeId node, string error) => FromNode(node, QuotedError.WithoutOutcome(error), error);

    public static string UnknownByNode =>
        $"The command was appended, and the node cannot say whether it will be committed. {MayBeApplied}";

    public static NotLeaderException NoSession(CommandOrQuery operation, Attempt opening, LeaderView view) => new(
        $"Node {opening.Node}={opening.Address}, leader of term {opening.Term}, did not open a session for the "
        + $"client's commands within {In(operation.Timeout)}: it may be partitioned from the others, or down. The "
        + "command was definitely not applied: it was never sent. Try again.",
        view.LastKnown);

    /// <summary>The command was sent, no reply came, and there is no leader to send it to again.</summary>
    static OutcomeUnknownException MayBeAppliedStill(CommandOrQuery operation, LeaderView view) => new(
        $"The command was sent, but its outcome did not arrive within {In(operation.Timeout)}; no leader was available "
        + $"for a retry (last known leader {view.LastKnown?.ToString() ?? "none"}"
        + $"{(view.LastRefusal is { } said ? $"; the last answer: {said.TrimEnd('.')}" : "")}). {MayBeApplied}");

    public static OutcomeUnknownException SessionExpired(LogIndex session, NodeId from, string? error) => new(
        $"The session of the command has expired, and with it what is known of the command. {MayBeApplied}",
        new SessionExpiredException($"{Quoted(from, error ?? "It does not know the session.")} Commands that were "
            + "never sent go on in another one.", session));

    public static OutcomeUnknownException RefusedAfterSent(NodeId from, string? error) => new(
        $"The command was sent, but no reply arrived, and the retry was rejected: "
            + $"{Quoted(from, error ?? "It cannot take the command.")} {MayBeApplied}");

    static string In(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0.###} ms");
}
