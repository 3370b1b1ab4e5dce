using Akka.Actor;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// Passes the state machine's output to the features, and holds it back after a failure that may be local to this
/// replica, or while a replay is not verified.
/// </summary>
/// <remarks>
/// <para>A command that threw here may have succeeded elsewhere, and been acknowledged. Then every later result,
/// answer, timer, outbox message, change and snapshot of this machine comes from a state that lacks a write. They all
/// reach the node as messages of the machine, in order. So one queue is enough: while it holds the batch with the
/// failure, the rest of the node sees only a slow machine, and the usual backpressure bounds the queue.</para>
/// <para><see cref="ReplayCheck"/> holds the batch that ends at its check in the same way. A leader's first entry comes
/// later, so results, linearizable reads, timers and the outbox wait. Earlier batches must pass, or the replay would
/// not get that far. They report only progress, and their answers and snapshots are set aside.</para>
/// </remarks>
internal sealed class OutputGate(NodeContext context, FeatureSet features, FailureConfirmations confirmations,
    FailureWitness witness, StateDoubt doubt, MachineHealth health, PendingReads reads, ReplayCheck replay)
    : INodeFeature
{
    readonly Queue<object> _held = [];
    readonly Queue<QueriesAnswered> _unverified = [];

    // A captured snapshot, held back while the state may lack a write (StateDoubt). The core begins no other meanwhile.
    WriteSnapshot? _snapshot;

    public bool OnMessage(object message, IActorRef sender)
    {
        if (message is not (EntriesApplied or QueriesAnswered or WriteSnapshot or SnapshotRestored)
            || !sender.Equals(context.Children.Machine)) return false;
        if (message is SnapshotRestored restored)
        {
            doubt.OnStateReplaced(hasHeldOutput: _held.Count > 0 || _unverified.Count > 0 || _snapshot is not null);
            witness.OnProgress(restored.Last.Index, null);
            features.OnRestored(restored);
            return true;
        }

        if (message is EntriesApplied applied)
        {
            witness.OnProgress(applied.UpTo, applied.Writes);
            if (applied.Output is { Thrown.IsEmpty: false } output) confirmations.OnThrown(output.Thrown);
        }

        _held.Enqueue(message);
        return true;
    }

    public void AfterMessage()
    {
        while (!doubt.HoldsOutput && _held.TryPeek(out var next)
            && !(next is EntriesApplied batch && (confirmations.FirstUnconfirmed <= batch.UpTo || replay.Holds(batch))))
            Release(_held.Dequeue());

        if (replay.IsUnverified) return;
        while (_unverified.TryDequeue(out var answered)) Release(answered);
        if (_snapshot is null || doubt.HoldsSnapshots) return;
        context.Children.SnapshotStore.Tell(_snapshot, context.Self);
        _snapshot = null;
    }

    void Release(object output)
    {
        if (output is EntriesApplied applied)
        {
            // Feed readers get no changes. The write buffers of tables on disk count as empty: their flush is held
            // back, so full ones would stop the replay.
            features.OnApplied(
                replay.IsUnverified ? applied with { Actions = ActionView.Empty, StateBytes = null } : applied);
            // The batch may have revealed that replicas differ. The core must know before more output is released.
            health.Update();
        }
        else if (output is QueriesAnswered answered)
        {
            if (replay.IsUnverified) _unverified.Enqueue(answered);
            else reads.OnAnswered(answered);
        }
        else
        {
            _snapshot = (WriteSnapshot)output;
        }
    }
}
