namespace AkkaRaft.Consensus;

/// <summary>From log format 5: an entry for the state machines other than a command. Raft ignores it.</summary>
internal sealed record NoteEntry(EntryId Id, DateTimeOffset Time, MachineNote Note) : LogEntry(Id, Time)
{
    protected override int OwnSize => Note.Size;
}

/// <summary>A note: what a leader logs for the state machines, such as "this timer has fired".</summary>
/// <remarks>
/// <c>NoteFormat</c> stores a note, and <c>EntryApplier</c> or a section of <c>ReplicatedState</c> applies it. An older
/// node cannot read a new kind, so a leader may propose that only in a format that has it (docs/internals/formats.md).
/// </remarks>
internal abstract record MachineNote
{
    /// <summary>An upper bound of its bytes on the wire.</summary>
    public abstract int Size { get; }
}
