using Akka.Actor;
using AkkaRaft.Journals;
using AkkaRaft.Storage;

namespace AkkaRaft.Offline;

/// <summary>A stopped node's stores. Each write is durable when its task ends.</summary>
internal sealed class OfflineStores : IAsyncDisposable
{
    readonly NodeStores _stores;
    readonly IActorRef _journals;
    readonly ActorSystem _system;

    OfflineStores(ActorSystem system, NodeStores stores, IActorRef journals, OfflineContents contents)
    {
        _system = system;
        _stores = stores;
        _journals = journals;
        Contents = contents;
    }

    /// <summary>As of the opening.</summary>
    public OfflineContents Contents { get; }

    /// <summary>Null without a data folder.</summary>
    public AddressFile? Addresses => _stores.Addresses;

    /// <summary>For messages.</summary>
    public string Place => _stores.Place;

    public bool HasSnapshots => _stores.SnapshotStore is not null;

    /// <exception cref="RaftStorageException">The data is in use, another node's, or unreadable.</exception>
    public static async Task<OfflineStores> Open(ActorSystem system, RaftSettings settings, bool isRestoring = false)
    {
        Raft.Get(system);   // its serializers read what the journals hold
        var stores = NodeStores.Open(system, settings, RaftSetup.Of(system).TimeProvider, isRestoring, isOffline: true);
        var read = Promise<OfflineContents>(system);
        var journals = ((ExtendedActorSystem)system).SystemActorOf(OfflineJournals.Props(stores, read));
        try
        {
            return new OfflineStores(system, stores, journals, await read.Task.NoContext());
        }
        catch
        {
            await Close(system, journals).NoContext();
            stores.Dispose();
            throw;
        }
    }

    public void Restored() => _stores.Restored();

    public Task Append(Effect effect) =>
        Store(JournalKind.Log, new Write(effect), answer => answer is EntriesPersisted);

    public Task Persist(PersistTerm term) =>
        Store(JournalKind.Term, new Write(term), answer => answer is TermPersisted);

    public Task Persist(NodeIdentity identity) =>
        Store(JournalKind.Term, new StoreIdentity(identity), answer => answer is IdentityStored);

    /// <summary>Lets the node start without its lost data.</summary>
    public Task ForgetLoss() => Store(JournalKind.Term, new StoreLoss(null), answer => answer is LossStored);

    /// <summary>A step of a repair.</summary>
    public Task Rewrite(JournalKind where, object request) => Store(where, request, answer => answer is Rewritten);

    public Task Begin(StorageId storage) =>
        Store(JournalKind.Log, new CreateLog(storage), answer => answer is LogCreated);

    public async Task<StoredSnapshot> Write(SnapshotMeta mark, IAsyncEnumerable<ReadOnlyMemory<byte>> content) =>
        ((SnapshotStored)await Store(JournalKind.Snapshots, new WriteSnapshot(mark, content),
            answer => answer is SnapshotStored).NoContext()).Snapshot;

    public async ValueTask DisposeAsync()
    {
        await Close(_system, _journals).NoContext();
        _stores.Dispose();
    }

    Task<object> Store(JournalKind where, object what, Predicate<object> isDone)
    {
        var done = Promise<object>(_system);
        _journals.Tell(new StoreOffline(where, what, isDone, done));
        return done.Task;
    }

    static Task Close(ActorSystem system, IActorRef journals)
    {
        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        OnEnd(system, () => closed.TrySetResult());
        journals.Tell(new CloseOffline(closed));
        return closed.Task;
    }

    // After the end of the actor system no actor can answer.
    static TaskCompletionSource<T> Promise<T>(ActorSystem system)
    {
        var promise = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        OnEnd(system, () => promise.TrySetException(new RaftStorageException(
            $"The actor system \"{system.Name}\" has ended, and the journals with it: nothing more is read or "
            + "written. Open the data again in another one.")));
        return promise;
    }

    static void OnEnd(ActorSystem system, Action act) =>
        system.WhenTerminated.ContinueWith(_ => act(), CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
}
