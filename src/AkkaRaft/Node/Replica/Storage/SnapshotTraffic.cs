using Akka.Actor;
using Akka.Event;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// Executes the core's snapshot effects (Raft 7): the machine captures and restores snapshots, and the store keeps
/// them.
/// </summary>
internal sealed class SnapshotTraffic(NodeContext context, ActiveNode node, PeerTraffic peers, Resync resync,
    SnapshotOutcomes outcomes)
{
    static readonly TimeSpan Overdue = TimeSpan.FromMinutes(10);

    readonly SnapshotPacing _pacing = new(context, node);
    TimeSpan _takingSince;

    /// <summary>A warning if a snapshot is overdue: the application's code may hang while it is written.</summary>
    public string? Problem => node.State.Taking is { } at && context.Now.Monotonic - _takingSince >= Overdue
        ? $"the snapshot at index {at.Last.Index} has not finished for {Phrase.Time(Overdue)}, and the log grows "
        + "meanwhile. Check the disk, and that the state machine's snapshot stream and serializers do not hang."
        : null;

    public void OnTick() => _pacing.OnTick();

    public void ExitIfTablesAreStuck()
    {
        if (!node.State.Buffers.AreStuck) return;
        node.RequestExit(new NodeExit.StorageFault(
            new NodeFault(JournalKind.Snapshots, FaultType.Transient, "it cannot flush its tables")));
    }

    public void Execute(Effect effect)
    {
        switch (effect)
        {
            case TakeSnapshot take:
                _takingSince = context.Now.Monotonic;
                if (!resync.Defers(take.At)) context.Machine.Capture(take.At);
                break;
            case RestoreMachine restore:
                if (!restore.HasBegun) context.Machine.Restore(restore.Snapshot);
                break;
            case BeginReceiving begin:
                context.Children.SnapshotStore.Tell(begin);
                if (begin.FeedsMachine) context.Machine.Restore(begin.Snapshot, begin.Transfer);
                break;
            case RenewMachine:
                context.Machine.Replace();
                break;
            case RetainSnapshots or SendSnapshotChunk or StoreSnapshotChunk or AbandonReceiving:
                context.Children.SnapshotStore.Tell(effect);
                break;
        }
    }

    public void OnNotCaptured(SnapshotNotCaptured failed)
    {
        context.Log.Error(failed.Cause, "node {0}: its state machine could not take a snapshot at {1} ({2}); the node "
            + "continues, and its log grows until a snapshot succeeds",
            context.Id, failed.At.Last, failed.Cause.Message);
        context.Publish(new Events.SnapshotFailed(failed.At.Last, "the state machine could not take it", failed.Cause));
        outcomes.Error = $"the state machine could not take it: {failed.Cause.Message}";
        node.Step(new SnapshotNotStored(failed.At));
    }

    public void OnChunkRead(SnapshotChunkRead read)
    {
        // A chunk that was read in an earlier term must not be sent.
        if (node.State is { Role: RaftRole.Leader } state && state.Term == read.Message.Term)
            peers.Send(read.To, read.Message);
    }

    public void OnWarning(SnapshotWarning trouble)
    {
        var what = trouble.Cause is null ? trouble.What : $"{trouble.What}: {trouble.Cause.Message}";
        context.Log.Warning("node {0}: {1}", context.Id, what);
        if (trouble.Snapshot is not { } last) return;
        context.Publish(new Events.SnapshotFailed(last, trouble.What, trouble.Cause));
        outcomes.Error = what;
    }

    public void OnCompactionFailed(CompactionFailed failed) =>
        context.Log.Warning("node {0}: events up to {1} of its log, which a snapshot replaces, could not be deleted; "
            + "they use disk space until the next deletion: {2}",
            context.Id, failed.ToSequenceNr, failed.Cause.Message);

    public void OnRestored(SnapshotRestored restored)
    {
        if (node.State.Snapshot is { } installed && installed.Last == restored.Last)
        {
            context.Log.Info("node {0}: snapshot at {1} installed, {2} bytes", context.Id, restored.Last,
                installed.Length);
            context.Publish(new Events.SnapshotInstalled(restored.Last, installed.Length, node.State.Leader));
        }

        node.Step(new MachineRestored(restored.Last.Index));
    }

    public void OnTaken(StoredSnapshot taken)
    {
        outcomes.Error = null;
        // Under load there is a flush every few seconds.
        context.Log.Log(node.State.Options.TablesOnDisk ? LogLevel.DebugLevel : LogLevel.InfoLevel, null,
            "node {0}: snapshot at {1}, {2} bytes", context.Id, taken.Last, taken.Length);
        context.Publish(new Events.SnapshotTaken(taken.Last, taken.Length, context.Now.Monotonic - _takingSince));
    }

    /// <summary>
    /// Replaces a machine that failed while it restored a snapshot that is still being received. Returns false if it
    /// ended for another reason.
    /// </summary>
    public bool TryRenewMachine(Exception? cause)
    {
        if (node.State.Incoming is not { FeedsMachine: true } incoming) return false;
        context.Log.Info("node {0}: its state machine could not restore the snapshot at {1} during its transfer ({2}); "
            + "it retries when the snapshot is stored",
            context.Id, incoming.Snapshot.Last, cause?.Message ?? "it ended");
        context.Machine.Replace();
        node.Step(new MachineRenewed(incoming.Transfer));
        return true;
    }
}
