using Akka.Actor;
using Akka.Event;
using AkkaRaft.Journals;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Snapshots (Raft 7): the core decides, the machine makes and restores them, the store keeps them.</summary>
internal sealed partial class RaftNode
{
    string? _snapshotTrouble;

    TimeSpan _takingSince;

    void ExecuteOfSnapshots(Effect effect)
    {
        switch (effect)
        {
            case RestartLog restart:
                _children.LogJournal.Tell(new Write(restart));
                _latency.Began(restart.WriteId, Now.Monotonic);
                break;
            case CompactLog compact:
                _children.LogJournal.Tell(new Write(compact));
                break;
            case TakeSnapshot take:
                _takingSince = Now.Monotonic;
                _children.Machine.Tell(new CaptureSnapshot(take.At));
                break;
            case RestoreMachine restore:
                if (!restore.HasBegun) RestoreMachine(restore.Snapshot);
                break;
            case BeginReceiving begin:
                _children.SnapshotStore.Tell(begin);
                if (begin.FeedsMachine) RestoreMachine(begin.Snapshot, begin.Transfer);
                break;
            case Consensus.RenewMachine:
                RenewMachine();
                break;
            case SnapshotRequestEnded ended:
                OnSnapshotRequestEnded(ended);
                break;
            case RetainSnapshots or SendSnapshotChunk or StoreSnapshotChunk or AbandonReceiving:
                _children.SnapshotStore.Tell(effect);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(effect), effect, "The node does not know this effect.");
        }
    }

    /// <returns>False if the message is not about snapshots.</returns>
    bool OnSnapshotEvent(object message)
    {
        switch (message)
        {
            case WriteSnapshot captured when Sender.Equals(_children.Machine):
                _children.SnapshotStore.Tell(captured);
                return true;
            case SnapshotNotCaptured failed when Sender.Equals(_children.Machine):
                _log.Error(failed.Cause, "node {0}: its state machine could not take a snapshot at {1} ({2}); the node "
                    + "continues, and its log grows until a snapshot succeeds",
                    _settings.NodeId, failed.At.Last, failed.Cause.Message);
                Publish(new Events.SnapshotFailed(failed.At.Last, "the state machine could not take it", failed.Cause));
                _snapshotTrouble = $"the state machine could not take it: {failed.Cause.Message}";
                Step(new SnapshotNotStored(failed.At));
                return true;
            case SnapshotRestored restored when Sender.Equals(_children.Machine):
                _agreement!.Agreed = restored.Agreed;
                if (_core!.State.Snapshot is { } installed && installed.Last == restored.Last)
                {
                    _log.Info("node {0}: snapshot at {1} installed, {2} bytes", _settings.NodeId, restored.Last,
                        installed.Length);
                    Publish(new Events.SnapshotInstalled(restored.Last, installed.Length, _core.State.Leader));
                }

                Step(new MachineRestored(restored.Last.Index));
                return true;
            case SnapshotChunkRead read when Sender.Equals(_children.SnapshotStore):
                // Chunks that were read in an earlier term are void.
                if (_core!.State is { Role: RaftRole.Leader } state && state.Term == read.Message.Term)
                    SendToPeer(read.To, read.Message);
                return true;
            case BackupChunkRead read when Sender.Equals(_children.SnapshotStore):
                OnBackupChunkRead(read);
                return true;
            case SnapshotTrouble trouble when Sender.Equals(_children.SnapshotStore):
                _log.Warning("node {0}: {1}{2}", _settings.NodeId, trouble.What,
                    trouble.Cause is { } cause ? $": {cause.Message}" : "");
                if (trouble.Snapshot is not { } last) return true;
                Publish(new Events.SnapshotFailed(last, trouble.What, trouble.Cause));
                _snapshotTrouble = trouble.Cause is null ? trouble.What : $"{trouble.What}: {trouble.Cause.Message}";
                return true;
            case CompactionFailed failed when Sender.Equals(_children.LogJournal):
                _log.Warning("node {0}: events up to {1} of its log, which a snapshot replaces, could not be deleted; "
                    + "they take room until the next deletion: {2}",
                    _settings.NodeId, failed.ToSequenceNr, failed.Cause.Message);
                return true;
            default:
                return false;
        }
    }

    void TellOfSnapshot(Input input)
    {
        if (input is not SnapshotStored { Snapshot: var taken }) return;
        _snapshotTrouble = null;
        _log.Info("node {0}: snapshot at {1}, {2} bytes", _settings.NodeId, taken.Last, taken.Length);
        Publish(new Events.SnapshotTaken(taken.Last, taken.Length, Now.Monotonic - _takingSince));
    }

    void RestoreMachine(StoredSnapshot snapshot, TransferId? coming = null)
    {
        _children.SnapshotStore.Tell(new BeginReading(snapshot, _children.Machine, coming));
        _children.Machine.Tell(new RestoreSnapshot(snapshot, _children.SnapshotStore, _options.SnapshotPlace));
    }

    void RenewMachine()
    {
        _children.SnapshotStore.Tell(new EndReading(_children.Machine, null));
        _children.RenewMachine();
    }

    /// <summary>Whether the state machine ended on a snapshot that does not count yet.</summary>
    bool CanRenewMachine(IActorRef machine, Exception? cause)
    {
        if (_core?.State.Incoming is not { FeedsMachine: true } incoming) return false;
        _log.Info("node {0}: its state machine could not take in the snapshot at {1} while it comes ({2}); it tries "
            + "again when the snapshot is stored",
            _settings.NodeId, incoming.Snapshot.Last, cause?.Message ?? "it ended");
        _children.SnapshotStore.Tell(new EndReading(machine, null));
        _children.RenewMachine();
        Step(new MachineRenewed(incoming.Transfer));
        return true;
    }
}
