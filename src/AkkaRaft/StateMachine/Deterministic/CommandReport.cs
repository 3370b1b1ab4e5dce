namespace AkkaRaft.StateMachine;

/// <summary>What went wrong with the handlers that ran in a batch. It stays empty in a transactional group.</summary>
internal sealed class CommandReport(RecentWrites writes)
{
    /// <summary>Which recent commands have changed this replica, also in earlier batches.</summary>
    public RecentWrites Writes => writes;

    /// <summary>Commands whose handler threw here.</summary>
    public ImmutableList<ThrownCommand> Thrown { get; set; } = [];

    /// <summary>Commands that an applied <see cref="FailureRecord"/> lists as failed on their leader.</summary>
    public ImmutableList<FailedCommand> Recorded { get; set; } = [];

    /// <summary>Set if it is unknown whether a command that is recorded as failed changed this replica.</summary>
    public bool IsInDoubt { get; set; }

    /// <summary>Why results were not serializable. Only logged, since the cause may differ by node.</summary>
    public ImmutableList<(EntryId Entry, Exception Cause)> UnwritableResults { get; set; } = [];
}

internal readonly record struct ThrownCommand(CommandEntry Entry, Type Type, Exception Cause, CommandFailure Failure);

/// <summary>
/// A command has changed this replica, and the log now records it as failed. The node must replay from its snapshot,
/// and skip the command.
/// </summary>
internal sealed class ReplayRequiredException(LogIndex command) : Exception(
    $"the command at index {command} succeeded here, and failed on its leader, which runs another build");
