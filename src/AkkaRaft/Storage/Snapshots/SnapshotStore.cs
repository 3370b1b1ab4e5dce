using Akka.Actor;
using Akka.Persistence;

namespace AkkaRaft.Storage;

/// <summary>
/// The actor that stores a node's snapshots (Raft 7). It routes each request to the writer of the node's own snapshots,
/// the receiver of a leader's, or the reader. These share the storage (<c>ISlots</c>) and the list of stored snapshots
/// (<c>SnapshotCatalog</c>), and run only on this actor.
/// </summary>
internal sealed class SnapshotStore(string id, SnapshotOptions options) : UntypedActor, IWithTimers
{
    ISlots _slots = null!;
    SnapshotCatalog _catalog = null!;
    SnapshotWriter _writer = null!;
    SnapshotReceiver _receiver = null!;
    StoredSnapshotReader _reader = null!;
    SnapshotImport _import = null!;
    SnapshotPurge _purge = null!;
    bool _finishing;

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ClusterId cluster, GroupId group, NodeId node, SnapshotOptions options) =>
        Akka.Actor.Props.Create(typeof(SnapshotStore), PersistenceIdOf(cluster, group, node), options);

    /// <summary>The id under which the node's snapshots are stored. It must never change.</summary>
    public static string PersistenceIdOf(ClusterId cluster, GroupId group, NodeId node) =>
        $"raft/{cluster}/{group}/{node}/snapshots";

    protected override void PreStart()
    {
        var node = new SnapshotReporter(Context.Parent, Self, options.Location);
        try
        {
            _slots = options.Folder is { } folder
                ? new FolderSlots(id, folder, options, new DiskIoQueue(Context))
                : new RowSlots(id, StartPlugin(), options, Schedule);
        }
        catch (Exception cause)
        {
            node.Fail($"The snapshot-store plug-in \"{options.PluginId}\" of {id} could not be started", cause);
            Context.Stop(Self);
            return;
        }

        _catalog = new SnapshotCatalog(id, _slots, node, options);
        _writer = new SnapshotWriter(_slots, _catalog, node, Context, options);
        _reader = new StoredSnapshotReader(_slots, _catalog, node, Self, Schedule);
        _receiver = new SnapshotReceiver(_slots, _catalog, node, _reader);
        _import = new SnapshotImport(_slots, _catalog, node, options);
        _purge = new SnapshotPurge(_slots, _catalog, _reader, node, options);
        _catalog.Load();
    }

    protected override void PostStop() => _slots?.Dispose();

    // A producer runs user code, whose exception must abort only that snapshot.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Stop);

    protected override void OnReceive(object message)
    {
        if (!_slots.OnMessage(message) && !_finishing) Route(message);
        if (_finishing && !_slots.IsBusy) Context.Stop(Self);
    }

    void Route(object message)
    {
        switch (message)
        {
            case WriteSnapshot write:
                _writer.Begin(write);
                break;
            case HurrySnapshot hurry:
                _writer.Hurry(hurry);
                break;
            case SnapshotProducer.Piece piece:
                _writer.OnPiece(piece, Sender);
                break;
            case SnapshotProducer.ContentFailed failed:
                _writer.OnContentFailed(failed.Cause, Sender);
                break;
            case BeginReceiving begin:
                _receiver.Begin(begin);
                break;
            case StoreSnapshotChunk chunk:
                _receiver.Store(chunk);
                break;
            case AbandonReceiving abandon:
                _receiver.Abandon(abandon.Transfer);
                break;
            case SendSnapshotChunk send:
                _reader.ReadForPeer(send);
                break;
            case BeginReading begin:
                _reader.BeginRestore(begin, _receiver.WriterOf(begin.Transfer));
                if (begin.IsAtStart) _import.Run(begin.Snapshot, _reader.PauseRestores());
                break;
            case ReadPiece read:
                _reader.ReadForMachine(read, Sender);
                break;
            case EndReading end:
                _reader.EndRestore(end);
                break;
            case LendSnapshot lend:
                _reader.Lend(lend.Snapshot);
                break;
            case ReadBackupChunk read:
                _reader.ReadForBackup(read);
                break;
            case VerifySnapshot verify:
                _reader.Scrub(verify, Sender);
                break;
            case RetainSnapshots retain:
                _catalog.Retain(retain.Kept);
                break;
            case PurgeSnapshots purge:
                _purge.Advance(purge.Index);
                break;
            case DropSnapshots:
                _catalog.DropAll();
                break;
            case ReleaseOldData:
                _catalog.DeleteLeftovers();
                break;
            case Scheduled scheduled:
                scheduled.Run();
                break;
            case FinishJournal:
                Finish();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    // The actor stops only when no request is in flight: a late write must not reach the node's next run.
    void Finish()
    {
        _finishing = true;
        _writer.Close();
        _receiver.Close();
        _import.Close();
        _slots.Close();
    }

    SnapshotPlugin StartPlugin() =>
        new(Persistence.Instance.Apply(Context.System).SnapshotStoreFor(options.PluginId), Self, options, Schedule);

    void Schedule(object key, TimeSpan delay, Action run) => Timers.StartSingleTimer(key, new Scheduled(run), delay);

    sealed record Scheduled(Action Run) : INoSerializationVerificationNeeded;
}
