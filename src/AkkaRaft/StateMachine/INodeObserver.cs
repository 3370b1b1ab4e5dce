using Akka.Actor;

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

    /// <summary>A healthy leader is about to hand over, because another voter should lead.</summary>
    void Rebalances(NodeId target) { }

    /// <summary>This actor replaces any earlier state machine. Its constructor may not have run yet.</summary>
    void MachineOpened(IActorRef machine) { }

    /// <summary>An entry was applied. <paramref name="result"/> is null if it has none.</summary>
    void Applied(LogEntry entry, object? result) { }

    /// <summary>The state machine has restored a snapshot.</summary>
    void Restored(EntryId last) { }

    /// <summary>A command handler is about to run. Not called for a deduplicated retry.</summary>
    void HandlerRuns(CommandEntry entry) { }

    /// <summary>A query handler is about to run.</summary>
    void QueryRuns() { }

    /// <summary>The tables are about to be read by something that must see only committed rows.</summary>
    /// <param name="reader">What it is, such as "a query".</param>
    /// <param name="view">The copy that a long query reads.</param>
    void Reads(string reader, FrozenView? view = null) { }

    /// <summary>A transactional handler is about to run, unless it is a long query. This may stop it.</summary>
    void RunBegins(HandlerRun run) { }

    /// <summary>A transactional handler was found for a command or a query, and is called next.</summary>
    void HandlerFound(bool isCommand) { }

    /// <summary>A leader's machine begins a batch of transactions. Its state is still the applied one.</summary>
    void EvaluationBegins() { }

    /// <summary>A proposal has become a transaction, which may never be appended. The tables have its writes.</summary>
    void Evaluated(EntryId entry, Proposal proposal, Payload transaction) { }

    /// <summary>The steps of a migration have returned, which may never be appended. The tables have them.</summary>
    void StepsEvaluated(AgreementEntry entry) { }

    /// <summary>The writes of the batch are hidden, or those of the steps are discarded.</summary>
    void EvaluationEnded() { }

    /// <summary>A leader's handler has returned, for an entry that may never be appended. This may throw too.</summary>
    void HandlerEvaluated(CommandEntry entry) { }

    /// <summary>The handler has returned. The simulation throws here to inject a failure of the handler.</summary>
    void HandlerReturns(CommandEntry entry) { }
}
