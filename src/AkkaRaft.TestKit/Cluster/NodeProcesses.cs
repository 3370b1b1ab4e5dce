using AkkaRaft.Storage;
using AkkaRaft.TestKit.Kernel;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>Starts and crashes processes, and decides whether a node that stopped had a valid reason.</summary>
internal sealed class NodeProcesses(SimulatedWorld world, SimulatedActions actions)
{
    readonly SimulationRandom _delays = world.Random.For("operators");

    /// <summary>True while an offline recovery tool runs. No node starts meanwhile.</summary>
    public bool IsRecovering { get; set; }

    public void Restart(int node)
    {
        world.RequireUsable();
        var started = world.NodeAt(node);
        if (started.Host is not null || IsRecovering || (started.IsLeftBehind && !MayReturn(started))) return;
        world.Note($"n{node}", "start");
        world.Observer?.Starts(started);
        var settings = world.Settings.WithNodeId(started.Id);
        if (settings.TableStore == RaftTableStore.Disk && started.SwitchesToMemory())
            settings = settings.With("table-store = memory");
        settings = started.OwnSettings.Aggregate(settings, (all, change) => change(all));
        var machine = started.RunsNext ? world.Options.NextStateMachine! : world.Options.StateMachine;
        if (started.Joins && !world.Options.AutoJoin) settings = settings.WithMembers().WithJoin(true);
        started.Boot(settings, machine, actions.SenderOf(started));
    }

    public void Crash(int node, string what = "crash")
    {
        var crashed = world.NodeAt(node);
        if (crashed.Host is null) return;
        world.Note($"n{node}", what);
        world.Counters.Crashes++;
        crashed.Crash();
        if (crashed.IsLeftBehind) world.LeftBehindUntil = world.Now;
        world.Observer?.Crashed(crashed, what);
        foreach (var invariant in crashed.History.Invariants) invariant.OnCrashed(crashed.View, crashed.History.View);
    }

    public bool ChangeRelease(int number, bool isNext)
    {
        world.RequireUsable();
        if (world.Options.NextStateMachine is null)
        {
            throw new InvalidOperationException("The cluster has no next release. Nothing was changed. "
                + "Set NextStateMachine = () => new ...() in ClusterOptions.");
        }

        var node = world.NodeAt(number);
        if (node.RunsNext == isNext) return false;
        node.RunsNext = isNext;
        Crash(number, isNext ? "ends, to start with the next release" : "ends, to start with the older release");
        Restart(number);
        return true;
    }

    /// <summary>Changes the settings of one node, and restarts it if it runs.</summary>
    public void Reconfigure(int node, string what, Func<RaftSettings, RaftSettings> change)
    {
        world.RequireUsable();
        world.NodeAt(node).OwnSettings.Add(change);
        if (world.NodeAt(node).Host is null) return;
        Crash(node, $"ends, to start with {what}");
        Restart(node);
    }

    public void OnStepped(SimulatedHost host)
    {
        if (Array.Find(world.Nodes, each => each.Host == host) is not { } node) return;
        if (node.View.State is { } state && state.CommitIndex > world.Committed && node.History == world.History)
            world.OnCommitted(state);
        world.Observer?.Stepped(node);
        foreach (var invariant in node.History.Invariants) invariant.OnStep(node.View, node.History.View);
        if (node.MessagesToCrash is { } left)
        {
            node.MessagesToCrash = left - 1;
            if (left <= 1)
            {
                Crash(node.Number);
                return;
            }
        }

        if (node.Group is { WhenStopped.IsCompleted: true } group) OnStopped(node, group.WhenStopped.Result.Cause);
    }

    /// <summary>A failing disk, a corrupt snapshot or an old release may stop a node; all else is an error.</summary>
    void OnStopped(SimulatedNode node, Exception? cause)
    {
        var diskFailed = node.Disk.Counters.Failed + node.Disk.Counters.Rejected + node.Disk.Counters.ReadErrors
            + node.Disk.Counters.TimedOut > 0;
        var isRefused = node.IsWiped && !world.Options.AutoJoin
            && cause is RaftNodeException { Reason: RaftNodeFailure.StorageReplaced };
        var isLeftBehind = node.IsLeftBehind
            && cause is RaftNodeException { Reason: RaftNodeFailure.RecoveredWithoutIt };
        var isTooOld = cause is not null && world.HasNextRelease && world.Releases.IsTooOld(node, cause);
        node.IsBeyondRepair |= node.Corruption.HasHappened && cause is RaftNodeException
            && VoteFile.TryRead(node.Disk.Data.Group(world.GroupId)) is { State.Basis.IsOnlyVoter: true };
        var mayStop = isRefused || isLeftBehind || isTooOld || node.IsBeyondRepair
            || (node.HasCorruptSnapshot && cause is RaftNodeException { Reason: RaftNodeFailure.SnapshotUnreadable });
        if (isRefused) world.Counters.WipedRefused++;
        if (isTooOld) world.Counters.TooOld++;
        if (cause is not null && !mayStop && (!diskFailed || IsNotFromDisk(cause)))
            world.Fail("node stopped", $"node {node.Number} has stopped by itself: {cause}");
        Crash(node.Number, $"stopped by itself: {cause?.Message ?? "it was asked to"}");
        if (!world.Options.RestartStoppedNodes || isRefused) return;
        // An operator reads the error and upgrades the node.
        if (isTooOld) node.RunsNext = true;
        world.Kernel.After(_delays.Between(200.Milliseconds(), 5.Seconds()), 0, null, () => Restart(node.Number));
    }

    static bool IsNotFromDisk(Exception cause)
    {
        for (var reason = cause; reason is not null; reason = reason.InnerException!)
        {
            if (reason is not RaftNodeException { Reason: not RaftNodeFailure.RefusedToStart })
                return reason is not IOException and not TimeoutException;
        }

        return false;
    }

    /// <summary>Whether a node that a forced recovery excluded may start. It must never serve its old state.</summary>
    bool MayReturn(SimulatedNode node) =>
        world.Nodes.All(other => !other.IsLeftBehind || other.Host is null) && !ServesAlone(node);

    bool ServesAlone(SimulatedNode node)
    {
        var disk = node.View.Disk;
        var known = disk.Log.OfType<ConfigurationEntry>().Select(change => change.Configuration);
        if (disk.Snapshot is { } snapshot) known = known.Append(snapshot.Meta.Configuration);
        var bootstrappedAlone = world.Options.Nodes == 1 && !node.Joins;
        return bootstrappedAlone || known.Any(members => members.Quorum.Holds(voter => voter == node.Id));
    }
}
