using Akka.Actor;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Leader to machine: run the pending steps, and keep no change. Answered by <see cref="MigrationEvaluated"/>.
/// </summary>
/// <param name="Basis">The entry after the last applied one, whose index and clocks the steps see.</param>
/// <param name="Gained">The agreement that will end the migration. It has the new version.</param>
/// <param name="EntryBytes">The size limit of a piece's entry.</param>
internal sealed record EvaluateMigration(BatchBasis Basis, Capabilities Gained, int EntryBytes)
    : INoSerializationVerificationNeeded;

/// <summary>Machine to leader: the transactions to append before the agreement, or why the steps failed.</summary>
internal sealed record MigrationEvaluated(EvaluateMigration Request, Queue<Payload> Pieces, FailedStep? Failure)
    : INoSerializationVerificationNeeded
{
    /// <inheritdoc cref="MigrationWrites.Moves" />
    public IReadOnlyList<TableMove> Moves { get; init; } = [];
}

/// <summary>A step that has failed. Its cause is safe to print (<see cref="UserErrors.Capture"/>).</summary>
internal sealed record FailedStep(int Version, Exception Cause)
{
    /// <summary>Whether the steps have returned, and the state that they leave does not fit the build.</summary>
    public bool IsFinding { get; init; }

    /// <summary>Whether it has failed in the run that finds the renames for <see cref="PendingRenames"/>.</summary>
    public bool IsOnEmptyTables { get; init; }

    public override string ToString() => IsFinding ? Cause.Message
        : $"{(IsOnEmptyTables ? "on empty tables, as in a new group, " : "")}the step of version {Version} has failed "
            + $"with {UserErrors.TypeOf(Cause).Name}: {QuotedError.Short(Cause.Message).TrimEnd('.')}";
}
