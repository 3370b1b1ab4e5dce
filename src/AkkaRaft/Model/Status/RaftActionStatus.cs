namespace AkkaRaft;

/// <summary>How many timers, outbox messages and changes a group has.</summary>
internal sealed record RaftActionStatus
{
    /// <summary>The status of a group without timers, outbox messages or changes.</summary>
    public static RaftActionStatus None { get; } = new();

    /// <summary>All timers, including the held ones.</summary>
    public long Timers { get; init; }

    /// <summary>Timers that wait for an operator after a restore or a recovery.</summary>
    public long HeldTimers { get; init; }

    /// <summary>All undelivered messages, including the held and the failed ones.</summary>
    public long OutboxMessages { get; init; }

    /// <summary>Messages that wait for an operator after a restore or a recovery.</summary>
    public long HeldMessages { get; init; }

    /// <summary>Messages that have used up their attempts, and wait for an operator.</summary>
    public long FailedMessages { get; init; }

    /// <summary>Whether this node, as leader, refuses commands because of the outbox's limits.</summary>
    public bool IsOutboxFull { get; init; }

    /// <summary>Whether the outbox has reached half of one of its limits.</summary>
    public bool IsOutboxHalfFull { get; init; }

    /// <summary>
    /// On a leader whose space for idempotency keys is too small for the present rate: the least
    /// <see cref="RaftSettings.IdempotencyMaxBytes"/> of which they would leave a fifth free. Otherwise 0.
    /// </summary>
    public long NeededKeyBytes { get; init; }

    /// <summary>On a leader: the state machine's wait after a restore, while that lasts. Otherwise null.</summary>
    public RaftRestoreWait? RestoreWait { get; init; }

    /// <summary>The retained changes of all feeds.</summary>
    public long Changes { get; init; }

    /// <summary>The counts, in one line.</summary>
    public override string ToString() => $"{Timers} timers ({HeldTimers} held), {OutboxMessages} outbox messages "
        + $"({HeldMessages} held, {FailedMessages} failed{(IsOutboxFull ? ", full" : "")}), {Changes} changes";

    /// <summary>What an operator should act on.</summary>
    internal IEnumerable<RaftFinding> Findings()
    {
        if (HeldTimers + HeldMessages > 0)
            yield return new RaftFinding(RaftCause.ActionsHeld,
                $"{HeldTimers} timers and {HeldMessages} outbox messages are held after a restore or recovery"
                + (HeldTimers > 0 ? ", or because a timer's handler could not run." : "."),
                "After a restore they may have run already. If this cluster replaces the original, run akkaraft holds "
                + "release timers, and the same for outbox. If it is a copy, drop them instead."
                + (HeldTimers == 0 ? "" : " Without a restore, the leader's log says why the timer was held, such as a "
                    + "rollback or a crash in its handler: deploy a build that can run it, and then resume it."), []);
        if (RestoreWait is not null) yield return RestoreWait.ToFinding();
        if (FailedMessages > 0)
            yield return new RaftFinding(RaftCause.OutboxFailed,
                $"{FailedMessages} outbox messages have used up their attempts, and block later ones with their keys.",
                "akkaraft outbox lists the errors. Fix the cause and run akkaraft outbox retry --failed, or drop them.",
                []);
        if (IsOutboxFull)
            yield return new RaftFinding(RaftCause.OutboxFull,
                $"The outbox is full with {OutboxMessages} messages, so senders are refused and timers wait.",
                "Check the receiver and the leader's log, or raise outbox.max-messages and outbox.max-bytes.", []);
        else if (IsOutboxHalfFull)
            yield return new RaftFinding(RaftCause.OutboxFilling,
                $"The outbox is at least half full with {OutboxMessages} messages. When full, it refuses commands.",
                "Check the receiver, and retry or drop failed messages. If messages are sent faster than they are "
                + "delivered, raise outbox.max-concurrent.", []);
        if (NeededKeyBytes > 0)
            yield return new RaftFinding(RaftCause.KeySpaceLow,
                $"At the present rate, idempotency keys need at least {(NeededKeyBytes >> 20) + 1} MiB, which exceeds "
                + "idempotency.max-bytes. At that limit, commands with a new key are refused.",
                "Raise idempotency.max-bytes, shorten idempotency.retention, or return smaller results.", []);
    }
}
