using AkkaRaft.Collections;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The stored result of a session's command, which also answers its retries. An <paramref name="Error"/>, if the result
/// cannot be serialized, is the same text on every node.
/// </summary>
internal sealed record SessionResult(LogIndex Index, Payload? Value, string? Error)
{
    /// <summary>The command was applied, but its result was evicted by the session's byte limit.</summary>
    public bool IsForgotten { get; init; }

    /// <summary>The failure, if the handler threw. Like all results it may differ between builds.</summary>
    public CommandFailure? Failure { get; init; }

    /// <summary>The evicted form of this result. It still records whether the command failed.</summary>
    public SessionResult Forgotten() => new(Index, null, null)
    {
        IsForgotten = true,
        Failure = Failure is null ? null : Failure with
            { Message = "", Refusal = Failure.Refusal is { } refusal ? refusal with { Detail = null } : null },
    };

    /// <summary>Bytes that count against <see cref="SessionLimits.MaxResultBytes"/>.</summary>
    public int Size => (Value?.Size ?? 0) + (Error is { } error ? Encoding.UTF8.GetByteCount(error) : 0)
        + (Failure?.Message.Length ?? 0) + (Failure?.Refusal?.Detail?.Size ?? 0);
}

/// <summary>One client's session. Only its <see cref="SessionTable"/> changes it.</summary>
internal sealed class Session(LogIndex id, SessionLimits limits)
{
    public LogIndex Id { get; } = id;

    public SessionLimits Limits { get; } = limits;

    /// <summary>The time of the session's last entry, by the table's clock.</summary>
    public DateTimeOffset LastActive { get; set; }

    /// <summary>No results are kept below this sequence: the client has them, or no longer waits.</summary>
    public long LowestUnanswered { get; set; } = 1;

    /// <summary>The result of every applied sequence from <see cref="LowestUnanswered"/> on.</summary>
    public SequenceMap<SessionResult> Results { get; private init; } = new();

    public long Bytes { get; private set; }

    /// <summary>The copy-on-write generation. If it is the table's, no snapshot shares this object.</summary>
    public long Epoch { get; init; }

    public DateTimeOffset Deadline =>
        LastActive > DateTimeOffset.MaxValue - Limits.Timeout ? DateTimeOffset.MaxValue : LastActive + Limits.Timeout;

    public Session CopyFor(long epoch) => new(Id, Limits)
    {
        LastActive = LastActive, LowestUnanswered = LowestUnanswered,
        Results = Results.Copy(), Bytes = Bytes, Epoch = epoch,
    };

    public void Add(long sequence, SessionResult result)
    {
        Results.Set(sequence, result);
        Bytes += result.Size;
    }

    public void Answered(long lowestUnanswered)
    {
        if (lowestUnanswered <= LowestUnanswered) return;
        if (lowestUnanswered - LowestUnanswered <= Results.Count)
        {
            for (var sequence = LowestUnanswered; sequence < lowestUnanswered; sequence++) Forget(sequence);
        }
        else
        {
            // After a large jump, scanning the kept results is less work.
            foreach (var sequence in Results.Keys.ToList())
            {
                if (sequence < lowestUnanswered) Forget(sequence);
            }
        }

        LowestUnanswered = lowestUnanswered;
    }

    public void Forget(long sequence)
    {
        if (Results.Remove(sequence, out var result)) Bytes -= result.Size;
    }

    /// <summary>
    /// Evicts the oldest results, down to half the limit so that this is rare. The session still records that their
    /// commands were applied.
    /// </summary>
    public void ForgetOldest()
    {
        if (Bytes > Limits.MaxResultBytes) ForgetDownTo(Limits.MaxResultBytes / 2);
    }

    /// <summary>Evicts the oldest results until the others have at most this size.</summary>
    public void ForgetDownTo(long bytes)
    {
        foreach (var (sequence, result) in Results.Where(pair => pair.Value.Size > 0).OrderBy(pair => pair.Value.Index)
            .ThenBy(pair => pair.Key).ToList())
        {
            if (Bytes <= bytes) return;
            Results.Set(sequence, result.Forgotten());
            Bytes -= result.Size;
        }
    }
}
