using Akka.Actor;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Leader to machine: turn as many of these proposals into entries as fit into a batch, and commit no change. Answered
/// by <see cref="BatchEvaluated"/>.
/// </summary>
/// <param name="Basis">The first entry of the batch, and its clocks.</param>
/// <param name="Unapplied">The entries between those that the machine was given to apply and the batch.</param>
/// <param name="Candidates">The proposals, in order.</param>
/// <param name="Rules">What the node knows besides the replicated state.</param>
/// <seealso cref="BatchEvaluator.Evaluate" />
internal sealed record EvaluateBatch(BatchBasis Basis, IReadOnlyList<LogEntry> Unapplied,
    IReadOnlyList<Candidate> Candidates, EvaluationRules Rules) : INoSerializationVerificationNeeded;

/// <summary>A proposal that waits for its evaluation.</summary>
internal class Candidate(Proposal proposal, object? decoded = null)
{
    object? _decoded = decoded;

    public Proposal Proposal { get; set; } = proposal;

    /// <summary>Lets the node withdraw a client's command; null for the node's own proposals.</summary>
    public WorkClaim? Claim { get; init; }

    public void SetDecoded(object? command) => _decoded = command;

    /// <summary>The command as admission has decoded it, but only once: a handler may change the object.</summary>
    public object? TakeDecoded() => Interlocked.Exchange(ref _decoded, null);
}

/// <param name="MaxEntryBytes">A larger transaction is split into fragments.</param>
/// <param name="FragmentBytes">The size of a fragment.</param>
internal sealed record EvaluationRules(int MaxEntryBytes, int FragmentBytes)
{
    /// <summary>For a machine without a log, in which each transaction is one entry.</summary>
    public static readonly EvaluationRules Unfragmented = new(int.MaxValue, TransactionScope.MaxBytes);

    /// <summary>Whether another member may run what this build cannot. Called on the machine's thread.</summary>
    public Func<BuildGap, bool> HasSuccessor { get; init; } = _ => false;

    /// <summary>Whether a command drops the members that no voter's build has, instead of keeping them.</summary>
    public bool DropsUnknownMembers { get; init; }

    /// <summary>Whether a client's command may not send a message now.</summary>
    public bool IsOutboxFull { get; init; }

    /// <summary>Whether a client's command may not grow the state in memory now.</summary>
    public bool IsHeapFull { get; init; }

    /// <inheritdoc cref="TransactionScope.HeapLimit" />
    public long HeapLimit { get; init; }

    public IdempotencyLimits Idempotency { get; init; } = IdempotencyLimits.Default;

    /// <summary>The runs and types in which too many processes have died or hung.</summary>
    public WithheldRuns Withheld { get; init; } = WithheldRuns.None;
}

/// <summary>Machine to leader: the entries for the first candidates, with fragments that have proposal id 0.</summary>
internal sealed record BatchEvaluated(BatchBasis Basis) : INoSerializationVerificationNeeded
{
    public List<Proposal> Entries { get; } = [];

    /// <summary>The transactions that <see cref="Compress"/> tries, with their places among the entries.</summary>
    public List<(int At, KeptTransaction Transaction)> Compressible { get; } = [];

    /// <summary>Whether the next batch needs these entries applied, because they cannot be staged.</summary>
    public bool IsBarrier { get; set; }

    /// <summary>Set if the next candidate needs another member's build, an index, or room.</summary>
    public (Candidate Candidate, BuildGap Gap)? Deferred { get; set; }

    public ImmutableList<FailedEvaluation> Failures { get; set; } = [];

    public ImmutableList<StuckStep> StuckSteps { get; set; } = [];

    /// <summary>For the log (see <see cref="RowWarnings"/>).</summary>
    public ImmutableList<string> Warnings { get; set; } = [];

    public IdempotencyUsage Idempotency { get; set; }

    public int ExpiredRows { get; set; }

    /// <summary>Makes the entries smaller. The node calls it, because the machine's thread limits the group.</summary>
    public void Compress()
    {
        foreach (var (at, transaction) in Compressible)
        {
            if (CompressedTransaction.Of(transaction.Plain) is { } compressed)
                Entries[at] = Entries[at] with { Command = transaction.Compressed = compressed };
        }
    }
}

/// <summary>A transaction that records a failure.</summary>
/// <param name="Entry">Its entry.</param>
/// <param name="Type">The type of its command.</param>
/// <param name="Cause">What the handler threw, or why it did not run.</param>
/// <param name="Kept">Names the timer or outbox message that now waits for an operator, if any.</param>
internal sealed record FailedEvaluation(EntryId Entry, string Type, Exception Cause, string? Kept)
{
    /// <summary>Whether the caller is to blame, so that nothing is logged.</summary>
    public bool IsRefusal { get; init; }

    /// <summary>Names the timer or the outbox result that will run again, if any.</summary>
    public string? Retried { get; init; }
}
