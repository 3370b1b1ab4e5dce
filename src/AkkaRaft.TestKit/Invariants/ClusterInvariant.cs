using System.Runtime.CompilerServices;
using AkkaRaft.TestKit.Cluster;

namespace AkkaRaft.TestKit.Invariants;

/// <summary>A safety rule, checked after every message of a simulated run, so it examines only changes.</summary>
internal abstract class ClusterInvariant
{
    /// <summary>The name in the Raft paper.</summary>
    public abstract string Name { get; }

    /// <summary>The section that proves it.</summary>
    public abstract string Section { get; }

    /// <summary>Whether it keeps its state across a forced recovery: for rules on single nodes or terms.</summary>
    public virtual bool SpansHistories => false;

    /// <summary>After a starting node has loaded its stored state.</summary>
    public virtual void OnJoined(NodeView node, ClusterView cluster)
    {
    }

    /// <summary>Before the node executes an effect.</summary>
    public virtual void OnEffect(NodeView node, Effect effect, ClusterView cluster)
    {
    }

    /// <summary>After each message of a node's actors, with all effects.</summary>
    public virtual void OnStep(NodeView node, ClusterView cluster)
    {
    }

    /// <summary>After a change on disk that the node may not know yet.</summary>
    public virtual void OnStored(NodeView node, ClusterView cluster)
    {
    }

    /// <summary>After the machine applied an entry. The result has stable bytes; empty for none.</summary>
    public virtual void OnApplied(NodeView node, LogEntry entry, ReadOnlyMemory<byte> result, ClusterView cluster)
    {
    }

    /// <summary>The machine has restored a snapshot: before the node joins, or after an installation.</summary>
    public virtual void OnRestored(NodeView node, EntryId last, ClusterView cluster)
    {
    }

    /// <summary>The machine is at the index of some snapshot.</summary>
    public virtual void OnState(NodeView node, LogIndex index, Fingerprint state, ClusterView cluster)
    {
    }

    /// <summary>A command handler runs to apply an entry.</summary>
    public virtual void OnHandlerRuns(NodeView node, CommandEntry entry, ClusterView cluster)
    {
    }

    /// <summary>
    /// A command, a firing or a delivery's outcome takes effect on a replica: its handler runs, or its transaction is
    /// applied. A duplicate does neither.
    /// </summary>
    public virtual void OnTakesEffect(NodeView node, CommandEntry entry, ClusterView cluster)
    {
    }

    /// <summary>The node's actor is about to handle commands of a client.</summary>
    public virtual void OnCommandsArrived(NodeView node, ProposeBatch batch, ClusterView cluster)
    {
    }

    /// <summary>A leader evaluates a client's command, or proposes it for the log of a deterministic group.</summary>
    public virtual void OnCommandBegins(NodeView node, SessionStamp stamp, ClusterView cluster)
    {
    }

    /// <summary>A transactional handler of a command or a query is about to run.</summary>
    public virtual void OnRunBegins(NodeView node, HandlerSetting run, ClusterView cluster)
    {
    }

    /// <summary>A leader has read its clocks for a batch of transactions.</summary>
    public virtual void OnPrepared(NodeView node, ClusterView cluster)
    {
    }

    /// <summary>A leader with indexes has evaluated one transaction, whose writes are in its tables.</summary>
    public virtual void OnTransaction(NodeView node, IReadOnlyList<IndexImage> beforeBatch, ClusterView cluster)
    {
    }

    /// <summary>A leader has evaluated a transaction whose handler was stopped.</summary>
    public virtual void OnStopped(NodeView node, EvaluatedTransaction transaction, ClusterView cluster)
    {
    }

    /// <summary>A leader's machine has evaluated a batch of transactions, and hidden its writes.</summary>
    public virtual void OnEvaluated(NodeView node, ReplicaImage before, ReplicaImage after, ClusterView cluster)
    {
    }

    /// <summary>Something other than a command reads the tables of a node that has evaluated transactions.</summary>
    public virtual void OnTablesRead(NodeView node, TableReading reading, ClusterView cluster)
    {
    }

    /// <summary>A healthy leader is about to hand over, because another voter should lead.</summary>
    public virtual void OnRebalances(NodeView node, NodeId target, RaftSettings settings, ClusterView cluster)
    {
    }

    /// <summary>After a crash, which loses the node's memory.</summary>
    public virtual void OnCrashed(NodeView node, ClusterView cluster)
    {
    }

    public virtual void OnEnded(Operation operation, ClusterView cluster)
    {
    }

    /// <summary>The node calls an outbox handler.</summary>
    public virtual void OnAttempt(NodeView node, string id, object message, ClusterView cluster)
    {
    }

    /// <summary>A reader at a position has got its next change, or an error.</summary>
    public virtual void OnRead(string feed, ChangePosition after, ChangePosition? change,
        ChangesUnavailableException? error, ClusterView cluster)
    {
    }

    /// <summary>Reports a violation if the condition is false. Only then is the text formatted.</summary>
    protected void Holds(bool condition, ClusterView cluster,
        [InterpolatedStringHandlerArgument(nameof(condition))] ref Kernel.FailureText what)
    {
        if (!condition) cluster.Report(Name, what.ToStringAndClear());
    }
}
