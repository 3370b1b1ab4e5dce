namespace AkkaRaft;

/// <summary>
/// What happens when a command handler throws in a state machine that keeps its state in its own fields. A state in
/// tables (<c>TableStateMachine</c>) is always rolled back.
/// </summary>
public enum RaftHandlerError
{
    /// <summary>The node stops, and so does every other one at that entry.</summary>
    Stop,

    /// <summary>The command fails, and what its handler changed before it threw stays.</summary>
    FailCommand,
}
