using Akka.Event;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>Applies the <see cref="RecoveryPolicy"/> to a node's storage faults, and logs and publishes them.</summary>
internal sealed class JournalFailures(NodeContext context)
{
    readonly RaftSettings _settings = context.Settings;

    public JournalOutage Outage { get; } = new(context.Settings);

    string Limit => _settings.JournalMaxRestarts == int.MaxValue
        ? ""
        : $", at most {_settings.JournalMaxRestarts} times in a row";

    /// <summary>Records a fault that ends the node's participation. The node is null while it recovers.</summary>
    /// <returns>The reason to stop; null if the node should restart.</returns>
    public RaftNodeException? Record(NodeFault fault, ActiveNode? node)
    {
        var (_, kind, what, cause) = fault;
        if (kind is FaultType.Corrupt or FaultType.ReadError && node is not null)
            context.Repairs.Remember(node.State.Log);
        var now = context.Now.Monotonic;
        var error = StorageFailure.Describe(what, cause);
        var failingFor = Outage.Failed(error, now, node?.ReadySince);
        context.Metrics.Stall.Failed(now);
        context.Publish(new Events.JournalFailed(what, cause, Outage.Failures, _settings.JournalMaxRestarts));

        if (Decide(fault, isRunning: node is not null, hasState: false, Outage.Failures - 1) == Recovery.Stop)
        {
            return new RaftNodeException(RaftNodeFailure.JournalFailed, StorageFailure.Remedy(cause) is { } remedy
                ? $"Node \"{context.Id}\" stops: {error.TrimEnd('.')}. {remedy}"
                : $"Node \"{context.Id}\" stops: its journal failed {Outage.Failures} times in a row ({error}). What "
                + $"it acknowledged is in {context.Options.DataPath} and at its peers. Fix the storage (disk full? "
                + "database down?) and restart the node. If the stored data itself is corrupt: "
                + SnapshotErrors.Remedies, cause);
        }

        if (failingFor == TimeSpan.Zero)
        {
            context.Log.Error(cause, "node {0}: a journal failed ({1}); the node takes no part until its journals "
                + "work. It retries after {2}, later every {3}{4}", context.Id, error, Phrase.Time(Outage.Pause),
                Phrase.Time(_settings.JournalRestartBackoffMax), Limit);
        }
        else if (failingFor is { } time)
        {
            context.Log.Error("node {0}: its journals have failed for {1}, {2} times in a row, most recently: {3}; the "
                + "node keeps trying{4}", context.Id, Phrase.Time(time), Outage.Failures, error, Limit);
        }

        return null;
    }

    /// <summary>Handles data that a running node cannot read. Returns false if the node must restart or stop.</summary>
    /// <param name="node">The running node.</param>
    /// <param name="fault">What was found.</param>
    /// <param name="replaceable">The corrupt snapshot, unless the state machine still needs it.</param>
    public bool Tolerates(ActiveNode node, NodeFault fault, StoredSnapshot? replaceable)
    {
        // During a repair the corrupt events are kept on purpose.
        if (fault is { Component: not JournalKind.Snapshots, Kind: not FaultType.Rewritten }
            && node.State.Repair is not null) return true;
        var recovery = fault.Kind == FaultType.Transient
            ? Recovery.Warn
            : Decide(fault, isRunning: true, hasState: replaceable is not null, failures: 0);
        if (recovery is Recovery.Restart or Recovery.Stop) return false;
        context.Repairs.OnTolerated(fault, recovery);
        if (recovery == Recovery.NewSnapshot) node.Step(new SnapshotCorrupt(replaceable!));
        return true;
    }

    public void EndOutageIfHealthy(ActiveNode node)
    {
        var state = node.State;
        // A leader under load always has a write in flight; then any successful write counts.
        if (!Outage.IsOngoing || !state.TermAndVote.IsVoteDurable
            || (state.Log.IsWriting && state.Log.Durable <= node.OpenedWith)
            || Outage.IsOver(context.Now.Monotonic, node.ReadySince) is not { } duration) return;
        context.Metrics.Stall.Recovered();
        context.Log.Info("node {0}: its journals work again; they had failed for {1}", context.Id,
            Phrase.Time(duration));
    }

    Recovery Decide(NodeFault fault, bool isRunning, bool hasState, int failures) => RecoveryPolicy.For(fault,
        new Circumstances(isRunning, isRunning && context.Repairs.CanRepair, failures, _settings.JournalMaxRestarts)
            { HasState = hasState });
}
