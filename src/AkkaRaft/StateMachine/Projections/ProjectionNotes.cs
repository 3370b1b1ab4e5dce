namespace AkkaRaft.StateMachine;

/// <summary>A leader's proposal for a projection. It is evaluated like a command; the log gets its writes.</summary>
internal abstract record ProjectionNote : MachineNote
{
    public override int Size => 0;
}

/// <summary>Gives a projection a position in each of its journals, unless it has one in any.</summary>
internal sealed record ProjectionStart(string Name, IReadOnlyList<string> Journals) : ProjectionNote;

/// <summary>Moves a projection for an operator.</summary>
internal sealed record ProjectionMove(ProjectionOffset Order) : ProjectionNote;

/// <summary>Ends the hold after a restore.</summary>
internal sealed record ProjectionRelease : ProjectionNote;

/// <summary>
/// Runs an event's command, and stores the position after it in the same transaction. It does nothing unless the stored
/// position is the one before it, so neither a retry nor a deposed leader can repeat or skip an event.
/// </summary>
/// <param name="Key">The projection.</param>
/// <param name="From">The position before the event, and before those without a command that precede it.</param>
/// <param name="To">The position after it.</param>
/// <param name="Command">Null if it only moves the position.</param>
internal sealed record ProjectionStep(
    ProjectionKey Key, ProjectionPosition From, ProjectionPosition To, Payload? Command) : ProjectionNote;

/// <summary>A step that has not stored its position.</summary>
/// <param name="Step">The step.</param>
/// <param name="Error">Why its command has failed; null if the stored position was not the one before it.</param>
internal readonly record struct StuckStep(ProjectionStep Step, Exception? Error);
