using Akka.Actor;
using Akka.Event;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>What a node does when one of its journals fails.</summary>
internal sealed partial class RaftNode
{
    /// <summary>
    /// A leader first transfers leadership, which saves its followers an election timeout. Meanwhile it leads without a
    /// disk, which Raft allows: only what its followers store counts.
    /// </summary>
    State<RaftRole, NodeData> OnJournalFailed(NodeFault fault)
    {
        if (_active?.Transfers.Failed is not null) return Stay();
        if (_active is not { Transfers.LeadsOthers: true } || fault.Cause is RaftInvariantException
            || !_options.Claim.IsCurrent) return StartOver(fault);

        _active.Transfers.OnJournalFailed(fault);
        return Stay();
    }

    /// <summary>
    /// The failed write may still be on disk, so nothing in memory can be trusted: the node starts over from its
    /// journals, as after a crash. It retries while time may mend the failure, up to the limit in its settings.
    /// </summary>
    State<RaftRole, NodeData> StartOver(NodeFault fault)
    {
        var (_, kind, what, cause) = fault;
        if (kind is FaultType.Corrupt or FaultType.ReadError && _active is { State.Log: var log })
            _repairs.Remember(log);
        var now = Now.Monotonic;
        var told = JournalOutage.Describe(what, cause);
        var failingFor = _trouble.Failed(told, now, _active?.ReadySince);
        _context.Metrics.Stall.Failed(now);
        _context.Publish(new Events.JournalFailed(what, cause, _trouble.Failures, _settings.JournalMaxRestarts));

        if (Decide(fault, hasState: false, _trouble.Failures - 1) == Recovery.Stop)
        {
            if (StorageFailure.Remedy(cause) is { } way)
                return BeginStopping(new RaftNodeException(RaftNodeFailure.JournalFailed,
                    $"Node \"{_settings.NodeId}\" stops: {told.TrimEnd('.')}. {way}", cause));
            return BeginStopping(new RaftNodeException(RaftNodeFailure.JournalFailed,
                $"Node \"{_settings.NodeId}\" stops: its journal failed {_trouble.Failures} times in a row ({told}). "
                + $"What it acknowledged is in {_options.DataPath} and at its peers. Fix the storage (disk full? "
                + "database down?) and restart the node. If the stored data itself is corrupt: "
                + SnapshotErrors.Remedies, cause));
        }

        if (failingFor == TimeSpan.Zero)
        {
            _log.Error(cause, "node {0}: a journal failed ({1}); the node takes no part until its journals work. It "
                + "tries again after {2}, later every {3}{4}",
                _settings.NodeId, told, Diagnosis.In(_trouble.Pause),
                Diagnosis.In(_settings.JournalRestartBackoffMax), Limit);
        }
        else if (failingFor is { } time)
        {
            _log.Error("node {0}: its journals have failed for {1}, {2} times in a row, most recently: {3}; the node "
                + "keeps trying{4}",
                _settings.NodeId, Diagnosis.In(time), _trouble.Failures, told, Limit);
        }

        LeaveProtocol("its journal failed", RaftRole.Recovering);
        return GoTo(RaftRole.Recovering).Using(NodeData.Idle);
    }

    Recovery Decide(NodeFault fault, bool hasState, int failures) => RecoveryPolicy.For(fault,
        new Circumstances(_active is not null, _active is not null && _repairs.CanRepair, failures,
            _settings.JournalMaxRestarts) { HasState = hasState });

    /// <summary>A running node's data cannot be read. Returns null if the node goes on.</summary>
    /// <param name="node">The running node.</param>
    /// <param name="fault">What was found.</param>
    /// <param name="replaceable">The snapshot that it was found in, unless the state machine needs that.</param>
    State<RaftRole, NodeData>? OnCorruption(ActiveNode node, NodeFault fault, StoredSnapshot? replaceable)
    {
        // During a repair the corrupt events are kept on purpose.
        if (fault is { Component: not JournalKind.Snapshots, Kind: not FaultType.Rewritten }
            && node.State.Repair is not null) return null;
        var recovery = fault.Kind == FaultType.Transient ? Recovery.Warn : Decide(fault, replaceable is not null, 0);
        if (recovery is Recovery.StartOver or Recovery.Stop) return OnJournalFailed(fault);
        _repairs.Found(fault, recovery);
        if (recovery == Recovery.NewSnapshot) node.Step(new SnapshotCorrupt(replaceable!));
        return null;
    }

    State<RaftRole, NodeData> ReopenRewritten()
    {
        if (!_repairs.Rewrote())
            return StartOver(new NodeFault(JournalKind.Log, FaultType.Transient, "what it repairs is corrupt again"));
        LeaveProtocol("it has rewritten corrupt data", RaftRole.Recovering);
        return Stay().Using(NodeData.Idle);
    }

    /// <summary>The storage is sound, and the state machine's state is not: the node restores and replays it.</summary>
    State<RaftRole, NodeData> Replay(ActiveNode node, string why)
    {
        _log.Warning("node {0}: starts over from its snapshot and its log: {1}", _settings.NodeId, why);
        if (node.State.Log.TryGetId(node.State.CommitIndex, out var committed)) _context.KnownCommitted = committed;
        LeaveProtocol(why, RaftRole.Recovering);
        return GoTo(RaftRole.Recovering).Using(NodeData.Idle);
    }

    string Limit => _settings.JournalMaxRestarts == int.MaxValue
        ? ""
        : $", at most {_settings.JournalMaxRestarts} times in a row";

    // A leader under load always has a write under way; then any successful write counts.
    static bool JournalsWork(ActiveNode node) => node.State is var state && state.TermAndVote.IsVoteDurable
        && (!state.Log.IsWriting || state.Log.Durable > node.OpenedWith);

    void TellWhenJournalsWork(ActiveNode node)
    {
        if (_trouble.IsOn && node.Transfers.Failed is null && JournalsWork(node)
            && _trouble.IsOver(Now.Monotonic, node.ReadySince) is { } away)
        {
            _context.Metrics.Stall.Recovered();
            _log.Info("node {0}: its journals work again; they had failed for {1}",
                _settings.NodeId, Diagnosis.In(away));
        }
    }
}
