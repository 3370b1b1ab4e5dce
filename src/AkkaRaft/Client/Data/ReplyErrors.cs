namespace AkkaRaft.Client;

/// <summary>Maps a node's negative reply to a command or query to the exception that the caller gets.</summary>
internal static class ReplyErrors
{
    public static RaftException Of(CommandOrQuery operation, ClientReply reply, NodeId from, DetailReader? read = null)
    {
        return reply.Outcome switch
        {
            ClientOutcome.Overloaded => new OverloadedException(
                Text("It is overloaded. Definitely not applied. Retry later."), reply.RetryAfter),
            ClientOutcome.Rejected when reply.IsDenied => Denied(from, reply.Error),
            ClientOutcome.Rejected when operation.IsCommand => new CommandRejectedException(
                Text("It cannot accept the command in this form. Definitely not applied."))
                {
                    IsTooLarge = reply.IsTooLarge,
                    KeyError = reply.IsIdempotencyUnsupported ? IdempotencyKeyError.Unsupported : null,
                },
            ClientOutcome.QueryFailed when reply.IsRefusal => RequestRefusedException.Received(
                RaftOutcome.NotApplied, reply.Error ?? "", reply.Index, reply.RefusalData, read),
            ClientOutcome.NotAgreed when operation.IsCommand =>
                new CommandNotAgreedException(Text("Not all nodes can apply it yet. Definitely not applied.")),
            ClientOutcome.Rejected or ClientOutcome.QueryFailed or ClientOutcome.NotAgreed =>
                new QueryFailedException(Text("The query failed. Nothing was changed."))
                    { IsTooLarge = reply.IsTooLarge, AwaitsUpgrade = reply.Outcome == ClientOutcome.NotAgreed },
            ClientOutcome.TooStale => new TooStaleException(
                Text("It is older than the query allows. Nothing was changed."), from, reply.Index),
            ClientOutcome.ResultUnavailable => new ResultUnavailableException(
                Text("It was done, but its result cannot be sent."), reply.Index) { IsQuery = !operation.IsCommand },
            _ => new OutcomeUnknownException(Text("The command was appended, and the node cannot say whether it will "
                + $"be committed. {ClientErrors.MayBeApplied}")),
        };

        string Text(string otherwise) => ClientErrors.FromNode(from, reply.Error ?? otherwise);
    }

    public static AccessDeniedException Denied(NodeId from, string? why) => new(
        $"{ClientErrors.Quoted(from, why ?? "Access is denied.")} Nothing was changed. Use a token or certificate "
        + "with that role (docs/security.md).");

    public static RaftException HandlerThrew(CommandFailure failure, LogIndex index, DetailReader? read = null)
    {
        if (IdempotencyFailures.ErrorOf(failure) is { } ofKey) return ofKey;
        if (failure.Type == UnfinishedIndex.FailureType)
            return new OverloadedException(failure.Message, UnfinishedIndex.RetryAfter);
        var failed = CommandFailedException.Of(failure, index, read: read);
        var what = failed is RequestRefusedException
            ? $"The command's handler refused it: {failed.Message.TrimEnd('.')}."
            : failed.Message;
        return failure.Effect != FailureEffect.Unrecorded ? failed : new OutcomeUnknownException(
            $"{what} Its leader was lost before it could record that, and a node with another build may "
            + $"not have failed. {ClientErrors.MayBeApplied}", failed);
    }

    public static OutcomeUnknownException SessionExpired(LogIndex session, NodeId from, string? error) => new(
        $"The session of the command has expired, and with it the record of its outcome. {ClientErrors.MayBeApplied}",
        new SessionExpiredException($"{ClientErrors.Quoted(from, error ?? "It does not know the session.")} Commands "
            + "that were never sent continue in a new session.", session));

    public static OutcomeUnknownException RetryRejected(NodeId from, string? error) => new(
        "The command was sent, but no reply arrived, and the retry was rejected: "
        + $"{ClientErrors.Quoted(from, error ?? "It cannot accept the command.")} {ClientErrors.MayBeApplied}");
}
