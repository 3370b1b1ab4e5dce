namespace AkkaRaft.StateMachine;

/// <summary>Observes a node on the node's thread, for the trace and the simulation. It must change nothing.</summary>
internal interface INodeObserver
{
    /// <summary>The journals have been replayed, at startup or after a journal failure.</summary>
    void Joined(RaftCore core);

    /// <summary>The LogJournal has confirmed an event, even one that a later truncation has superseded.</summary>
    void Stored(AppendToLog stored);

    /// <summary>The core has taken a step. Its effects have not been executed yet.</summary>
    void Stepped(RaftCore core, Input input, IReadOnlyList<Effect> effects);

    /// <summary>The journals failed, or the node stops. Not called in a crash.</summary>
    void Left() { }

    /// <summary>An entry was applied. <paramref name="result"/> is null if it has none.</summary>
    void Applied(LogEntry entry, object? result) { }

    /// <summary>The state machine has restored a snapshot.</summary>
    void Restored(EntryId last) { }

    /// <summary>Not called for a retry that its session deduplicates.</summary>
    void HandlerRuns(CommandEntry entry) { }

    /// <summary>An exception from here counts as the handler's. The simulation uses that to inject failures.</summary>
    void HandlerReturns(CommandEntry entry) { }
}
