using Akka.Actor;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// Passes on what the state machine produces, in order: applied entries to all features, the answers of queries to
/// <see cref="PendingReads"/>, and snapshots to their store.
/// </summary>
internal sealed class MachineOutput(NodeContext context, FeatureSet features, IOutputGate gate, MachineHealth health,
    PendingReads reads) : INodeFeature
{
    readonly Queue<object> _received = [];
    readonly Queue<QueriesAnswered> _heldAnswers = [];

    // The core begins no other snapshot until this one is stored.
    WriteSnapshot? _snapshot;

    public bool OnMessage(object message, IActorRef sender)
    {
        if (message is not (EntriesApplied or QueriesAnswered or WriteSnapshot or SnapshotRestored)
            || !sender.Equals(context.Children.Machine)) return false;
        if (message is SnapshotRestored restored)
        {
            gate.OnReceived(restored, _received.Count > 0 || _heldAnswers.Count > 0 || _snapshot is not null);
            features.OnRestored(restored);
            return true;
        }

        if (message is EntriesApplied applied) gate.OnReceived(applied);
        _received.Enqueue(message);
        return true;
    }

    public void AfterMessage()
    {
        while (_received.TryPeek(out var next) && !gate.Holds(next)) Release(_received.Dequeue());
        while (_heldAnswers.Count > 0 && !gate.HoldsAnswers) Release(_heldAnswers.Dequeue());
        if (_snapshot is null || gate.HoldsSnapshots) return;
        context.Children.SnapshotStore.Tell(_snapshot, context.Self);
        _snapshot = null;
    }

    void Release(object output)
    {
        if (output is EntriesApplied applied)
        {
            features.OnApplied(gate.VerifiedPartOf(applied));
            // The batch may have revealed that replicas differ. The core must know before more output is released.
            health.Update();
        }
        else if (output is QueriesAnswered answered)
        {
            if (gate.HoldsAnswers) _heldAnswers.Enqueue(answered);
            else reads.OnAnswered(answered);
        }
        else
        {
            _snapshot = (WriteSnapshot)output;
        }
    }
}

/// <summary>
/// Holds back output that may come from a wrong state. Only handlers that run on every replica can cause such a state,
/// so in a transactional group the gate is always open.
/// </summary>
internal interface IOutputGate
{
    /// <summary>Whether the answers of queries must wait, although the output behind them may pass.</summary>
    bool HoldsAnswers { get; }

    /// <summary>The same for a captured snapshot.</summary>
    bool HoldsSnapshots { get; }

    void OnReceived(EntriesApplied applied);

    /// <param name="restored">The snapshot that has replaced the state.</param>
    /// <param name="hasHeldOutput">Whether output of the replaced state is still waiting.</param>
    void OnReceived(SnapshotRestored restored, bool hasHeldOutput);

    /// <summary>Whether the oldest output must wait, and with it all later output.</summary>
    bool Holds(object next);

    /// <summary>The batch without what the features must not act on yet.</summary>
    EntriesApplied VerifiedPartOf(EntriesApplied applied);
}
