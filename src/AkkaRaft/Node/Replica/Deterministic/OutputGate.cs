using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Decides when the node must hold back the state machine's output: after a failure that may be local to this replica,
/// or while a replay is not verified. In a transactional group it is always open.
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
internal sealed class OutputGate(FailureConfirmations confirmations, FailureWitness witness, StateDoubt doubt,
    ReplayCheck replay)
{
    /// <summary>Whether the answers of queries must wait, although the output behind them may pass.</summary>
    public bool HoldsAnswers => replay.IsUnverified;

    /// <summary>The same for a captured snapshot.</summary>
    public bool HoldsSnapshots => replay.IsUnverified || doubt.HoldsSnapshots;

    public void OnReceived(EntriesApplied applied)
    {
        witness.OnProgress(applied.UpTo, applied.Output?.Commands.Writes);
        if (applied.Output?.Commands is { Thrown.IsEmpty: false } report) confirmations.OnThrown(report.Thrown);
        confirmations.OnProgress(applied.UpTo);
    }

    public void OnReceived(SnapshotRestored restored, bool hasHeldOutput)
    {
        doubt.OnStateReplaced(hasHeldOutput);
        witness.OnProgress(restored.Last.Index, null);
    }

    /// <summary>Whether the oldest output must wait, and with it all later output.</summary>
    public bool Holds(object next) => doubt.HoldsOutput
        || (next is EntriesApplied batch && (confirmations.FirstUnconfirmed <= batch.UpTo || replay.Holds(batch)));

    // Feed readers get no changes. The write buffers of tables on disk count as empty: their flush is held back, so
    // full ones would stop the replay.
    public EntriesApplied VerifiedPartOf(EntriesApplied applied) =>
        replay.IsUnverified ? applied with { Actions = ActionView.Empty, StateBytes = null } : applied;
}
