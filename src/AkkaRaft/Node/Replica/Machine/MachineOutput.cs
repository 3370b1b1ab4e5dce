using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// The queue of what the state machine has produced: applied entries, the answers of queries, and snapshots. They leave
/// it in order. Only in a deterministic group does the <see cref="OutputGate"/> ever hold them back.
/// </summary>
internal sealed class MachineOutput(NodeContext context, OutputGate gate)
{
    readonly Queue<object> _received = [];
    readonly Queue<QueriesAnswered> _heldAnswers = [];

    // The core begins no other snapshot until this one is stored.
    WriteSnapshot? _snapshot;

    public void Add(object output)
    {
        if (output is EntriesApplied applied) gate.OnReceived(applied);
        _received.Enqueue(output);
    }

    public void OnRestored(SnapshotRestored restored) => gate.OnReceived(restored,
        hasHeldOutput: _received.Count > 0 || _heldAnswers.Count > 0 || _snapshot is not null);

    /// <summary>Takes the next output that the node may act on. A snapshot goes straight to its store.</summary>
    /// <returns>An <see cref="EntriesApplied"/> or a <see cref="QueriesAnswered"/>; null if there is none.</returns>
    public object? TakeNext()
    {
        while (_received.TryPeek(out var next) && !gate.Holds(next))
        {
            _received.Dequeue();
            if (next is EntriesApplied applied) return gate.VerifiedPartOf(applied);
            if (next is WriteSnapshot snapshot) _snapshot = snapshot;
            else if (gate.HoldsAnswers) _heldAnswers.Enqueue((QueriesAnswered)next);
            else return next;
        }

        if (_heldAnswers.Count > 0 && !gate.HoldsAnswers) return _heldAnswers.Dequeue();
        if (_snapshot is not null && !gate.HoldsSnapshots)
        {
            context.Children.SnapshotStore.Tell(_snapshot, context.Self);
            _snapshot = null;
        }

        return null;
    }
}
