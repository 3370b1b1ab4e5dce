namespace AkkaRaft.Client;

/// <summary>The errors that the client raises itself. Each says what happened, what is known and what to do.</summary>
internal static class ClientErrors
{
    const string Query = "A query changes nothing, so it is safe to retry.";
    const string NoRetry = "Do not retry if it is a command.";

    public const string MayBeApplied =
       "It may have been applied, or may still be. Retry only if the command is idempotent.";

    /// <summary>Replaces the advice of a command's error by one about idempotency keys.</summary>
    public static OutcomeUnknownException WithKeyAdvice(OutcomeUnknownException unknown, bool hasKey) => new(
        $"{QuotedError.WithoutOutcome(unknown.Message)} " + (hasKey
            ? "It may have been applied, or may still be. Propose it again with the same idempotency key: it is "
            + "applied only once."
            : $"{MayBeApplied} With a TransactionalStateMachine, command.WithIdempotencyKey(key) makes it so."),
        unknown.InnerException) { HasIdempotencyKey = hasKey };

    public static ClientClosedException Closed() =>
        new("The client is closed: it was disposed of, or its actor system is terminating. Nothing was sent. Create "
            + "another one, or ask another process.");

    public static ClientClosedException SystemTerminating(string system, Exception cause) =>
        new($"Actor system \"{system}\" is ending, so no client can be created in it. Nothing was sent. Create the "
            + "client in another one.", cause);

    public static OverloadedException TooMany(string key, long limit, long now) =>
        new(string.Create(CultureInfo.InvariantCulture,
        $"The client is at its limit: akka.raft.client.{key} = {limit}, and {now} are in flight. Nothing was sent. "
        + $"Wait for some to complete, or raise the limit."));

    public static OverloadedException Backlogged() => new("The group is overloaded: earlier requests of this client "
        + "are still waiting, and this one would not get its turn in time. Nothing was done. Retry later, or send "
        + "fewer requests.");

    public static OverloadedException QueueFull() => new("The group's actor has its limit of messages without a "
        + "reply, so this one was not sent. Wait for replies before you send more, or use ProposeFlow, which has "
        + "backpressure.");

    public static NotLeaderException ClosedWhileQueued() => new("The group's actor stopped before the message was "
        + "sent: its client was closed, or its actor system is terminating. It was definitely not applied.");

    public static RaftException TooLarge(bool isCommand, Type type, int size, RaftClientSettings settings)
    {
        var (key, limit) = settings.MaxPayloadSize > settings.MaxCommandSize
            ? ("akka.raft.max-payload-size", settings.MaxPayloadSize)
            : (settings.Nodes.PathOf(Settings.SettingKeys.MaxCommandSize), settings.MaxCommandSize);
        var message = string.Create(CultureInfo.InvariantCulture,
            $"The {type} takes {size} bytes when serialized, more than {key} = {limit}. Nothing was sent, and it would "
            + $"fail again. Make it smaller, split it, or raise akka.raft.max-payload-size, up to 16MiB, here and on "
            + $"the nodes.");
        return isCommand
            ? new CommandRejectedException(message) { IsTooLarge = true }
            : new QueryFailedException(message) { IsTooLarge = true };
    }

    public static RaftException AnswerNotFetched(StateAnswer answer, bool isCommand, string why) => isCommand
        ? new ResultUnavailableException($"The command was applied (index {answer.Index}), but its large result did "
            + $"not arrive from node \"{answer.Answerer}\": {why} Do not retry.", answer.Index)
        : new OutcomeUnknownException($"The large answer did not arrive from node \"{answer.Answerer}\": {why} {Query}")
            { IsQuery = true };

    public static RaftException NotSerializable(bool isCommand, Type type, Exception cause)
    {
        var message = $"The {type} cannot be serialized: {QuotedError.WithoutOutcome(cause.Message)} Nothing was "
            + "sent, and it would fail again." + (Serialization.PayloadLimit.HasCaused(cause)
                || Serialization.ValueRules.HaveCaused(cause) ? ""
                : " Register the type with PayloadTypes, or bind a serializer to it.");
        return isCommand ? new CommandRejectedException(message, cause) : new QueryFailedException(message, cause);
    }

    public static ResultUnavailableException Unreadable(StateAnswer answer, Type wanted, Exception cause) => new(
        $"It was done (index {answer.Index}, answered by node \"{answer.Answerer}\"), but its result "
        + $"{answer.Value!.Manifest} cannot be read as {wanted}: {QuotedError.WithoutOutcome(cause.Message)} "
        + $"{NoRetry} If this process runs another build than that node, correct its type (docs/changing-types.md). "
        + "Otherwise register the result's type with PayloadTypes in this process.",
        answer.Index, cause) { IsQuery = answer.IsQuery };

    public static ResultUnavailableException WrongType(StateAnswer answer, Type wanted, Type? actual) => new(
        $"It was done (index {answer.Index}, answered by node \"{answer.Answerer}\"), but its result is "
        + $"{actual?.ToString() ?? "null"}, not {wanted}. "
        + $"{NoRetry} Ask for the type that the state machine's handler returns.",
        answer.Index) { IsQuery = answer.IsQuery };

    public static RaftException TimedOut(CommandOrQuery operation, LeaderView view, RaftClientSettings settings)
    {
        var within = $"within {In(operation.Timeout)}";
        if (operation.Attempt is { } attempt)
            return new OutcomeUnknownException($"Node {attempt}, "
                + $"{(operation.IsDirect ? "in this process" : $"leader of term {attempt.Term}")}, did not answer "
                + (operation.IsCommand
                    ? $"{within}. The command was sent. {MayBeApplied}"
                    : $"the query {within}. {Query}")) { IsQuery = !operation.IsCommand };
        if (operation.MayBeApplied)
            return new OutcomeUnknownException($"The command was sent, but its outcome did not arrive {within}; no "
                + $"leader was available for a retry (last known leader {view.LastKnown?.ToString() ?? "none"}"
                + $"{(view.LastRefusal is { } why ? $"; the last answer: {why.TrimEnd('.')}" : "")}). {MayBeApplied}");
        return NoLeader(operation.Timeout, view, settings, operation.IsCommand
            ? "The command was definitely not applied: it was never sent, or was rejected by non-leaders."
            : "The query was not answered.");
    }

    public static NotLeaderException NoLeader(TimeSpan timeout, LeaderView view, RaftClientSettings settings,
        string known) => new(
        $"No node that leads group \"{settings.GroupId}\" of cluster \"{settings.ClusterId}\" was found within "
        + $"{In(timeout)} (contact points {string.Join(", ", settings.ContactPoints)}; last known leader "
        + $"{view.LastKnown?.ToString() ?? "none"}). "
        + $"{(view.LastRefusal is { } said ? $"The last answer: {said} " : "")}{known} Retry. If it persists, check "
        + "that a majority of the nodes is running, and that addresses, cluster id, group, the nodes' ActorSystem "
        + "name (SystemName) and the secret or the certificates are right.",
        view.LastKnown);

    public static OutcomeUnknownException NodeGone(Attempt attempt) =>
        new($"The connection to node {attempt} was lost while the command was in flight. {MayBeApplied}");

    public static OutcomeUnknownException Deposed(Attempt attempt, LeaderView view) => new(
        $"Node {attempt} led term {attempt.Term} when the command was sent to it; by now "
        + $"{view.LastKnown} leads. {MayBeApplied}");

    public static RaftException ClosedWhilePending(CommandOrQuery operation) => operation switch
    {
        { IsCommand: true, Attempt: not null } or { MayBeApplied: true } =>
            new OutcomeUnknownException($"The client was closed while the command was in flight. {MayBeApplied}"),
        { IsCommand: true } =>
            new NotLeaderException("The client was closed before the command was sent. It was definitely not applied. "
                + "Use another client."),
        _ => new OutcomeUnknownException($"The client was closed before the query was answered. {Query}")
            { IsQuery = true },
    };

    public static ClientClosedException ClosedUnsent() =>
        new("The client was closed before it had found a leader. Nothing was sent. Ask another client.");

    public static ClientClosedException ClosedUnanswered() =>
        new("The client was closed before it had an answer. Nothing was changed. Ask another client.");

    public static NodeUnreachableException UnknownNode(NodeId node, RaftClientSettings settings) => new(
        $"Node \"{node}\" was not asked: its address is not known. It is neither one of this client's contact points "
        + $"({string.Join(", ", settings.ContactPoints)}) nor the leader. Name a contact point, or add it to them.",
        node);

    public static RaftException NodeQueryTimedOut(CommandOrQuery operation, string? refusal, NodeAddress? address)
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

    public static string FromNode(NodeId node, string error) => $"Node \"{node}\": {error}";

    /// <summary>Quotes a node's error without its outcome, which may not be that of the caller's request.</summary>
    public static string Quoted(NodeId node, string error) => FromNode(node, QuotedError.WithoutOutcome(error));

    public static NotLeaderException NoSession(CommandOrQuery operation, Attempt opening, LeaderView view) => new(
        $"Node {opening}, leader of term {opening.Term}, did not open a session for the "
        + $"client's commands within {In(operation.Timeout)}: it may be partitioned from the others, or down. The "
        + "command was definitely not applied: it was never sent. Try again.",
        view.LastKnown);

    // Whole milliseconds, because a timeout is often what was left of a deadline.
    public static string In(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0} ms");
}
