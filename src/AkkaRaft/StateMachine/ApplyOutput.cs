namespace AkkaRaft.StateMachine;

/// <summary>What applying a batch of entries has produced. It belongs to the receiver.</summary>
internal sealed class ApplyOutput
{
    /// <summary>For the entries that clients wait for, in log order.</summary>
    public List<EntryResult> Results { get; } = [];

    /// <summary>The last entry at which the user's code ran; zero if none.</summary>
    public LogIndex LastRun { get; set; }

    /// <summary>Commands whose handler threw here.</summary>
    public ImmutableList<ThrownCommand> Thrown { get; set; } = [];

    /// <summary>The commands of the failure records that were applied.</summary>
    public ImmutableList<FailedCommand> Recorded { get; set; } = [];

    /// <summary>It is not known whether a recorded command has changed this replica.</summary>
    public bool IsInDoubt { get; set; }

    /// <summary>The state at the entry of a check.</summary>
    public CapturedState? Captured { get; set; }

    /// <summary>For the node's log: a session's result must not hold the cause, which may differ by node.</summary>
    public ImmutableList<(EntryId Entry, Exception Cause)> UnwritableResults { get; set; } = [];

    /// <summary>How many timers or messages each order of an operator has selected.</summary>
    public ImmutableList<(EntryId Entry, long Selected)> Orders { get; set; } = [];

    /// <summary>Set if an entry could not be applied. The machine's state is of no use any more.</summary>
    public Exception? Fault { get; set; }
}

internal readonly record struct ThrownCommand(CommandEntry Entry, Type Type, Exception Cause, CommandFailure Failure);

/// <summary>Either the state, or why there is none, as what follows "node 2".</summary>
internal readonly record struct CapturedState(EntryId Check, ComparableState? State, string? WhyNone)
{
    /// <summary>How long commands waited for it.</summary>
    public TimeSpan Took { get; init; }
}

/// <summary>
/// A command has changed this replica, and the log now says that it failed. The node must start over from its snapshot,
/// and skip it.
/// </summary>
internal sealed class ReplayRequiredException(LogIndex command) : Exception(
    $"the command at index {command} succeeded here, and failed on its leader, which runs another build");
