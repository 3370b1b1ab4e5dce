namespace AkkaRaft.StateMachine;

/// <summary>The error with which a node stops at a committed entry that it cannot apply.</summary>
internal static class ApplyFault
{
    public static StateMachineFailedException Of(MachineDefinition machine, LogEntry entry, string commandType,
        string what, Exception? cause, string alternative = "") => new(entry.Id, commandType,
        $"The state machine {machine.Type} could not apply entry {entry.Index} of term {entry.Term}, "
        + $"{(entry is CommandEntry ? "command " : "")}{commandType}: {what.TrimEnd('.')}. Nothing after it was "
        + "applied, and the node stops, because an entry is never skipped. Repair the state machine so that it can "
        + "apply this entry, or take the release of the application that could, and start the node again."
        + alternative, cause);
}
