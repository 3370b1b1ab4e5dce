using Akka.Actor;
using Akka.Persistence;

namespace AkkaRaft.Storage;

/// <summary>
/// Keeps snapshots (Raft 7), the node's own and a leader's, as files or as rows of a plug-in. The directory names them
/// last, so half a snapshot is never visible (B60).
/// </summary>
internal sealed partial class SnapshotStore : UntypedActor, IWithTimers
{
    readonly string _id;
    readonly SnapshotOptions _options;
    readonly SlotDirectory _directory = new();
    readonly HashSet<int> _cleaning = [];

    ISlots _slots = null!;
    bool _finishing;

    public SnapshotStore(ClusterId cluster, GroupId group, NodeId node, SnapshotOptions options)
    {
        _id = PersistenceIdOf(cluster, group, node);
        _options = options;
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Null without a folder.</summary>
    TableSlots? Tables => _slots as TableSlots;

    public static Props Props(ClusterId cluster, GroupId group, NodeId node, SnapshotOptions options) =>
        Akka.Actor.Props.Create(typeof(SnapshotStore), cluster, group, node, options);

    /// <summary>Must never change: the directory and the slots are stored under it.</summary>
    public static string PersistenceIdOf(ClusterId cluster, GroupId group, NodeId node) =>
        $"raft/{cluster}/{group}/{node}/snapshots";

    protected override void PreStart()
    {
        try
        {
            _slots = _options.Folder is { } folder
                ? SlotsIn(folder)
                : new RowSlots(_id, Persistence.Instance.Apply(Context.System).SnapshotStoreFor(_options.PluginId),
                    Self, _options, Later);
        }
        catch (Exception cause)
        {
            Fail($"The snapshot-store plug-in \"{_options.PluginId}\" of {_id} could not be started", cause);
            Context.Stop(Self);
            return;
        }

        _slots.Load(OnDirectory);
    }

    protected override void PostStop()
    {
        _slots?.Close();
        Tables?.Dispose();
    }

    // User code makes the bytes: its exception ends only that snapshot.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Stop);

    protected override void OnReceive(object message)
    {
        if (_slots.OnMessage(message))
        {
            EndIfFinished();
            return;
        }

        switch (message)
        {
            case FinishJournal:
                // A late write must not reach the node's next run.
                _finishing = true;
                _taking?.Slot.End();
                _receiving?.Writer.End();
                _slots.Close();
                EndIfFinished();
                break;
            case not null when _finishing:
                break;
            case WriteSnapshot write:
                Take(write);
                break;
            case SnapshotWriter.Piece piece:
                OnPiece(piece);
                break;
            case SnapshotWriter.ContentFailed failed:
                if (IsWriter(Sender)) NotTaken("its bytes could not be made", failed.Cause);
                break;
            case RetainSnapshots retain:
                if (_directory.Retain(retain.Kept)) Save(_ => { });
                break;
            case SendSnapshotChunk send:
                Send(send);
                break;
            case BeginReceiving begin:
                Begin(begin);
                break;
            case StoreSnapshotChunk chunk:
                Store(chunk);
                break;
            case AbandonReceiving abandon:
                if (_receiving is { } receiving && receiving.Transfer == abandon.Transfer) Abandon();
                break;
            case BeginReading begin:
                Begin(begin);
                break;
            case EndReading end:
                End(end);
                break;
            case ReadPiece read:
                Read(read, Sender);
                break;
            case LendSnapshot lend:
                Lend(lend.Snapshot);
                break;
            case ReadBackupChunk read:
                Read(read);
                break;
            case VerifySnapshot verify:
                Verify(verify, Sender);
                break;
            case DropSnapshots:
                Drop();
                break;
            case ReleaseOldData:
                if (_directory.HasGarbage) Save(_ => { });
                _slots.DeleteStrays(_directory.IsStray);
                break;
            case LoanOver over:
                TakeBack(over.Snapshot);
                break;
            case Then then:
                then.Act();
                break;
            default:
                Unhandled(message!);
                break;
        }
    }

    TableSlots SlotsIn(IDiskFolder folder)
    {
        var disk = new DiskIoQueue(Self, Context.ActorOf(DiskIoQueue.Worker, "disk"),
            () => Context.ActorOf(DiskIoQueue.Worker, "reader"));
        return new TableSlots(_id, new FileSlots(folder, _options, disk), _options, disk);
    }

    // ----- The directory -----

    void OnDirectory(SnapshotDirectory? found, Exception? cause)
    {
        _directory.Recover(found);
        if (cause is not null)
        {
            if (IsDamage(cause)) Unreadable($"the directory of snapshots {_id}", cause, null, false);
            else Fail($"The directory of snapshots {_id} could not be read from {_options.Place}", cause);
            return;
        }

        Context.Parent.Tell(new SnapshotsRecovered(_directory.Newest?.Snapshot), Self);
        // An older file stays until the node has read the newest one: a start that is refused deletes no snapshot.
        if (_directory.HasGarbage && (_options.Folder is null || found!.Slots.Count < 2)) Save(_ => { });
    }

    void Drop()
    {
        _directory.ForgetAll();
        Save(failure =>
        {
            if (failure is null) Context.Parent.Tell(Rewritten.Instance, Self);
            else Fail($"The directory of snapshots {_id} could not be stored in {_options.Place}", failure);
        });
    }

    /// <summary>Then deletes what the directory no longer names.</summary>
    void Save(Action<Exception?> done)
    {
        var (directory, covers) = _directory.NextVersion();
        _slots.Save(directory, failure =>
        {
            if (failure is not null) Trouble($"the directory of snapshots {_id} could not be stored", failure);
            else _directory.Stored(covers);
            done(failure);
            Clean();
        });
    }

    /// <summary>The snapshot counts when the directory that names it is stored.</summary>
    void Commit(ISlotWriter writer, SnapshotMeta mark, Action<Exception?> done)
    {
        _directory.Name(writer.ToSlot(mark));
        Save(done);
    }

    void Discard(ISlotWriter writer)
    {
        writer.End();
        _directory.Discard(writer.Slot);
        Clean();
    }

    void Clean()
    {
        foreach (var slot in _directory.Deletable)
        {
            if (!_cleaning.Add(slot)) continue;
            _slots.Delete(slot, failure =>
            {
                _cleaning.Remove(slot);
                if (failure is null) _directory.Deleted(slot);
                else Trouble($"{_slots.NameOf(slot)}, which is no longer needed, could not be deleted; it takes room "
                    + "until the next try", failure);
            });
        }
    }

    // ----- What the node is told -----

    // Any other failure may pass.
    static bool IsDamage(Exception cause) =>
        cause is System.Runtime.Serialization.SerializationException or InvalidDataException or ReadErrorException
        || (cause.InnerException is { } inner && IsDamage(inner));

    void Tell(Input input) => Context.Parent.Tell(new Written(input), Self);

    void Trouble(string what, Exception? cause, EntryId? snapshot = null) =>
        Context.Parent.Tell(new SnapshotTrouble(what, cause, snapshot), Self);

    void Unreadable(string what, Exception cause, StoredSnapshot? snapshot, bool isBeingRestored) =>
        Context.Parent.Tell(
            new SnapshotUnreadable($"{what} in {_options.Place} cannot be read: {cause.Message}", cause, snapshot)
                { IsBeingRestored = isBeingRestored }, Self);

    void Condemn(SnapshotSlot slot, Exception cause)
    {
        _directory.Condemn(slot);
        // A machine with tables on disk has no other copy from which it could take a new snapshot.
        Unreadable(NameOf(slot), cause, slot.Snapshot, isBeingRestored: Tables?.ForMachine(slot) is not null);
    }

    string NameOf(SnapshotSlot slot) => $"the snapshot at {slot.Snapshot.Last}, {_slots.NameOf(slot.Number)}";

    void Fail(string what, Exception cause) =>
        Context.Parent.Tell(new StorageFailed(JournalKind.Snapshots, what, cause), Self);

    void EndIfFinished()
    {
        if (_finishing && !_slots.IsBusy) Context.Stop(Self);
    }

    void Later(object key, TimeSpan wait, Action then) => Timers.StartSingleTimer(key, new Then(then), wait);

    sealed record Then(Action Act) : INoSerializationVerificationNeeded;
}
