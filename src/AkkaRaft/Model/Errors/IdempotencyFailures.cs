namespace AkkaRaft.Model;

/// <summary>
/// The failures of commands whose handler did not run because of their idempotency key. They take the path of a
/// handler's failure, through the log and the session, so that a deposed leader gives none from a stale state.
/// </summary>
internal static class IdempotencyFailures
{
    // Stored in logs and snapshots. No exception type has such a name.
    const string ReusedType = "idempotency key reused";
    const string FullType = "idempotency keys full";

    /// <summary>The error of a deterministic machine, for which nothing is appended.</summary>
    public const string Unsupported = "The command has an idempotency key, and only a TransactionalStateMachine stores "
        + "keys. Nothing was changed. Switch the state machine to that base class, or send the command without a key.";

    public static readonly CommandFailure Reused = new(FailureEffect.RolledBack, ReusedType,
        "The first command with this idempotency key was applied. This one differs from it, and was not applied. If "
        + "it is a retry, the operation is done, and a new key would apply it twice. To get the first result, send the "
        + "same values. If attempts differ by a new id, time or salt, pass a fingerprint to WithIdempotencyKey. Use a "
        + "new key only for a different operation.");

    public static CommandFailure Full(long maxBytes) => new(FailureEffect.RolledBack, FullType,
        string.Create(CultureInfo.InvariantCulture,
            $"The stored idempotency keys have reached akka.raft.idempotency.max-bytes = {maxBytes}, and none is "
            + $"dropped before its time. This command has a new key, and was not applied. Retry later, raise the "
            + $"limit, or shorten akka.raft.idempotency.retention."));

    public static bool IsFull(CommandFailure failure) => failure.Type == FullType;

    /// <summary>The caller's exception; null for any other failure.</summary>
    public static RaftException? ErrorOf(CommandFailure failure) => failure.Type switch
    {
        ReusedType => new CommandRejectedException(failure.Message) { KeyError = IdempotencyKeyError.Reused },
        FullType => new OverloadedException(failure.Message),
        _ => null,
    };
}
