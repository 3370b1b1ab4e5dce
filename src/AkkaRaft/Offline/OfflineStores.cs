using Akka.Actor;
using AkkaRaft.Journals;
using AkkaRaft.Storage;

namespace AkkaRaft.Offline;

/// <summary>
/// Reads and writes a stopped node's stores through its real journal actors. A write is durable when its task
/// completes.
/// </summary>
internal sealed class OfflineStores : IAsyncDisposable
{
    readonly NodeStores _stores;
    readonly IActorRef _journals;
    readonly ActorSystem _system;

    // Completes when the stores have recovered; it needs no message.
    readonly OfflineRequest _read = new(default, null, typeof(OfflineContents));

    OfflineStores(ActorSystem system, NodeStores stores)
    {
        (_system, _stores) = (system, stores);
        _journals = ((ExtendedActorSystem)system).SystemActorOf(Props.Create(typeof(OfflineJournals), stores, _read));
    }

    /// <summary>What the stores held when they were opened.</summary>
    public OfflineContents Contents { get; private set; } = null!;

    /// <summary>The file with the addresses of moved members; null without a data folder.</summary>
    public AddressFile? Addresses => _stores.Addresses;

    /// <summary>The data folder or plug-in, for messages.</summary>
    public string DataPath => _stores.DataPath;

    public bool HasSnapshots => _stores.SnapshotStore is not null;

    /// <exception cref="RaftStorageException">The data is in use, another node's, or unreadable.</exception>
    public static async Task<OfflineStores> Open(ActorSystem system, RaftSettings settings, bool isRestoring = false)
    {
        Raft.Get(system);   // its serializers read what the journals hold
        var stores = new OfflineStores(system,
            NodeStores.Open(system, settings, RaftSetup.Of(system).TimeProvider, isRestoring, isOffline: true));
        try
        {
            stores.Contents = (OfflineContents)await stores.AnswerTo(stores._read).NoContext();
            return stores;
        }
        catch
        {
            await stores.DisposeAsync().NoContext();
            throw;
        }
    }

    public void Restored() => _stores.Restored();

    public Task Append(Effect effect) => Ask<EntriesPersisted>(JournalKind.Log, new Write(effect));

    public Task Persist(PersistTerm term) => Ask<TermPersisted>(JournalKind.Term, new Write(term));

    public Task Persist(NodeIdentity identity) => Ask<IdentityStored>(JournalKind.Term, new StoreIdentity(identity));

    /// <summary>Lets the node start without its lost data.</summary>
    public Task ForgetLoss() => Ask<LossStored>(JournalKind.Term, new StoreLoss(null));

    /// <summary>Runs one step of a repair.</summary>
    public Task Rewrite(JournalKind store, object request) => Ask<Rewritten>(store, request);

    public Task Begin(StorageId storage) => Ask<LogCreated>(JournalKind.Log, new CreateLog(storage));

    public async Task<StoredSnapshot> Write(SnapshotMeta meta, IAsyncEnumerable<ReadOnlyMemory<byte>> content) =>
        ((SnapshotStored)await Ask<SnapshotStored>(JournalKind.Snapshots, new WriteSnapshot(meta, content)).NoContext())
        .Snapshot;

    public async ValueTask DisposeAsync()
    {
        // It fails only if the actor system has terminated, and then the journals are closed too.
        Task closed = Ask<FinishJournal>(default, FinishJournal.Instance);
        await closed.NoContext(ConfigureAwaitOptions.SuppressThrowing);
        _stores.Dispose();
    }

    Task<object> Ask<TAnswer>(JournalKind store, object message)
    {
        var request = new OfflineRequest(store, message, typeof(TAnswer));
        _journals.Tell(request);
        return AnswerTo(request);
    }

    // No actor can answer after the actor system has terminated.
    Task<object> AnswerTo(OfflineRequest request)
    {
        _system.WhenTerminated.ContinueWith(_ => request.Done.TrySetException(new RaftStorageException(
                $"The actor system \"{_system.Name}\" has ended, and the journals with it: nothing more is read or "
                + "written. Open the data again in another one.")),
            CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return request.Done.Task;
    }
}
