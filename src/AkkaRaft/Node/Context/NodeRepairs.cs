using Akka.Actor;
using Akka.Event;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>The storage side of self-repair, outside the Raft protocol. It survives internal restarts.</summary>
internal sealed class NodeRepairs(RaftNodeOptions options, NodeChildren children, ILoggingAdapter log)
{
    /// <summary>A start may find the vote, the log and the snapshot corrupt one after the other.</summary>
    const int MaxInARow = 4;

    readonly NodeId _node = options.Settings.NodeId;

    RepairBasis? _basis;
    int _inARow;

    /// <summary>The number of corruptions that this process has found.</summary>
    public long Faults { get; private set; } = options.FoundAtOpen is null ? 0 : 1;

    /// <summary>The last corruption; null also if an earlier process began the repair in progress.</summary>
    public NodeFault? LastFault { get; private set; } = options.FoundAtOpen;

    /// <summary>The log as it was in memory when the node left the protocol over a fault.</summary>
    public RecoveredLog? Remembered { get; private set; }

    /// <summary>Whether the running node keeps two copies of its vote, which a repair needs.</summary>
    public bool CanRepair => _basis is not null;

    // Only a node in a data folder has files of its own.
    bool HasFiles => options.BeginScrub is not null;

    /// <summary>Logs a fault with which the node keeps running.</summary>
    public void OnTolerated(NodeFault fault, Recovery recovery)
    {
        if (fault.Kind != FaultType.Transient) Count(fault);
        log.Warning("node {0}: {1}. {2} Have the disk checked.", _node, fault, recovery switch
        {
            Recovery.NewSnapshot => "The node keeps running, and takes a new snapshot from memory.",
            Recovery.Report => "Nothing is lost: the node writes it again.",
            _ => "The node keeps running from memory, but may be unable to start again. Take a backup.",
        });
    }

    public void Begin(RepairPlan plan)
    {
        if (plan.Fault is not { } fault) return;
        Count(fault);
        log.Warning("node {0}: its data is corrupt: {1}. {2} Have the disk checked.", _node, fault, plan.NeedsPeers
            ? $"It may have acknowledged {plan.Floor}, continues after entry {plan.Log!.Last}, and gets the rest from "
            + "a leader. Until then it does not campaign, and votes only for nodes that have all of it."
            : "Nothing is lost: the node writes it again.");
    }

    /// <summary>Keeps the entire log, including the writes in flight, which would have completed.</summary>
    public void Remember(RaftLog held) => Remembered = new RecoveredLog(held.Base,
        held.Slice(held.Base.Index.Next, held.Last.Index, int.MaxValue, long.MaxValue), MustRestart: false);

    /// <summary>Counts a repair. False after too many in a row: the storage loses what is written.</summary>
    public bool MayReopen() => ++_inARow <= MaxInARow;

    public void OnReady(StartupStep.Ready ready)
    {
        (_basis, Remembered, _inARow) = (ready.Basis, null, 0);
        children.StartScrub();
        // The journal then syncs the vote file.
        if (_basis is { } basis) children.TermJournal.Tell(new StoreBasis(basis));
        if (ready.Recovered.Floor is null) ReleaseOld();
    }

    public void Store(PersistFloor floor, EntryId last)
    {
        children.TermJournal.Tell(new Write(floor));
        if (floor.Floor is not null) return;
        log.Info("node {0}: its repair is complete, at entry {1}", _node, last);
        ReleaseOld();
    }

    /// <summary>
    /// Stores the basis (the facts that a repair needs) once the node's own log has a committed entry. During a repair
    /// the log is too old to derive the basis from.
    /// </summary>
    public void UpdateBasis(NodeState state, ulong history)
    {
        if (!HasFiles || state.Repair is not null
            || LogIndex.Min(state.CommitIndex, state.Log.Durable) == LogIndex.Zero) return;
        var basis = new RepairBasis(history, state.IsOnlyVoter);
        if (basis == _basis) return;
        _basis = basis;
        children.TermJournal.Tell(new StoreBasis(basis));
    }

    void Count(NodeFault fault) => (Faults, LastFault) = (Faults + 1, fault);

    void ReleaseOld()
    {
        if (!HasFiles) return;
        children.LogJournal.Tell(ReleaseOldData.Instance);
        children.SnapshotStore.Tell(ReleaseOldData.Instance);
    }
}
