using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>Holds back all that the state machine reports after a failure that may be this replica's alone.</summary>
/// <remarks>
/// A command that threw here may have succeeded elsewhere, and been acknowledged. Then every later result, answer,
/// timer, outbox message, change and snapshot of this machine comes from a state that lacks a write. They all reach
/// the node as messages of the machine, in order. So one queue is enough: while it holds the batch with the failure,
/// the rest of the node sees only a slow machine, and the usual backpressure bounds the queue.
/// </remarks>
internal sealed class OutputGate(NodeContext context, ActiveNode node)
{
    readonly Queue<object> _held = [];

    // It also waits while the replica is in doubt, and the core begins no other one meanwhile.
    WriteSnapshot? _snapshot;

    public bool IsEmpty => _held.Count == 0 && _snapshot is null;

    public void Add(object output)
    {
        if (output is EntriesApplied applied)
        {
            node.Witness.OnApplied(applied.UpTo, applied.Writes);
            if (applied.Output is { } made) node.Confirmations.OnApplied(made);
        }

        _held.Enqueue(output);
    }

    /// <summary>Runs after a step, never within one.</summary>
    public void Settle()
    {
        while (!node.Doubt.HoldsOutput && _held.TryPeek(out var next)
            && !(next is EntriesApplied batch && node.Confirmations.First <= batch.UpTo))
        {
            _held.Dequeue();
            if (next is EntriesApplied applied) node.OnApplied(applied);
            else if (next is QueriesAnswered answered) node.Clients.OnAnswered(answered);
            else _snapshot = (WriteSnapshot)next;
        }

        if (_snapshot is null || node.Doubt.HoldsSnapshots) return;
        context.Children.SnapshotStore.Tell(_snapshot, context.Self);
        _snapshot = null;
    }
}
