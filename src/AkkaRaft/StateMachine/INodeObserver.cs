namespace AkkaRaft.StateMachine;

/// <summary>Observes a node on the node's thread, for the trace and the simulation. It must change nothing.</summary>
internal interface INodeObserver
{
    /// <summary>The journals are replayed; also after a journal failure.</summary>
    void Joined(RaftCore core);

    /// <summary>The LogJournal has confirmed an event, even if a later cut made it void.</summary>
    void Stored(AppendToLog stored);

    /// <summary>Called before the effects.</summary>
    void Stepped(RaftCore core, Input input, IReadOnlyList<Effect> effects);

    /// <summary>The journals failed, or the node stops. Not called in a crash.</summary>
    void Left();

    /// <summary><paramref name="result"/> is null for entries without one.</summary>
    void Applied(LogEntry entry, object? result);

    /// <summary>The state machine has restored a snapshot.</summary>
    void Restored(EntryId last);

    /// <summary>Not called for a copy that a session removes.</summary>
    void HandlerRuns(CommandEntry entry)
    {
    }

    /// <summary>An exception from here counts as the handler's: the simulation injects failures so.</summary>
    void HandlerReturns(CommandEntry entry)
    {
    }
}
