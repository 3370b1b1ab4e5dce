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
    readonly RaftSettings _settings;
    readonly MigratedCopy? _copy;

    // Completes when the stores have recovered; it needs no message.
    readonly OfflineRequest _read = new(default, null, typeof(OfflineContents));

    bool _isDisposed;

    OfflineStores(ActorSystem system, RaftSettings settings, NodeStores stores, MigratedCopy? copy)
    {
        (_system, _settings, _stores, _copy) = (system, settings, stores, copy);
        Addresses = copy is null ? stores.Addresses : AddressFile.Open(settings);
        _journals = ((ExtendedActorSystem)system).SystemActorOf(Props.Create(typeof(OfflineJournals), stores, _read));
    }

    /// <summary>What the stores held when they were opened.</summary>
    public OfflineContents Contents { get; private set; } = null!;

    /// <summary>The file with the addresses of moved members; null without a data folder.</summary>
    public AddressFile? Addresses { get; }

    /// <summary>The data folder or plug-in, for messages.</summary>
    public string DataPath =>
        _copy is null ? _stores.DataPath : $"data folder {GroupFolder.PathOf(_settings.DataDir, _settings.GroupId)}";

    public bool HasSnapshots => _stores.SnapshotStore is not null;

    /// <summary>Opens the stores. Data in SQLite is migrated first.</summary>
    /// <exception cref="RaftStorageException">The data is in use, another node's, or unreadable.</exception>
    public static Task<OfflineStores> Open(ActorSystem system, RaftSettings settings, bool isRestoring = false) =>
        Open(system, settings, isRestoring, copy: null);

    /// <summary>Opens the stores, or a copy if they are in SQLite. Write only to <see cref="ForWriting"/>.</summary>
    /// <exception cref="RaftStorageException">The data is in use, another node's, or unreadable.</exception>
    public static async Task<OfflineStores> OpenUnchanged(ActorSystem system, RaftSettings settings)
    {
        var owner = WalMarker.OwnerOf(settings.ClusterId, settings.GroupId, settings.NodeId);
        var copy = settings.JournalPluginId.Length == 0
            ? MigratedCopy.Of(settings.DataDir, settings.GroupId, owner)
            : null;
        try
        {
            return await Open(system, settings, isRestoring: false, copy).NoContext();
        }
        catch
        {
            copy?.Dispose();
            throw;
        }
    }

    /// <summary>These stores; or, if they are a copy, which this closes, the original after its migration.</summary>
    /// <exception cref="RaftStorageException">The original cannot be migrated, or has changed.</exception>
    public async Task<OfflineStores> ForWriting()
    {
        if (_copy is null) return this;
        await DisposeAsync().NoContext();
        var original = await Open(_system, _settings).NoContext();
        // The folder was unlocked for a moment, or since an earlier attempt failed.
        if (original.Contents.Term.Term == Contents.Term.Term && original.Contents.Log.Last == Contents.Log.Last)
            return original;
        await original.DisposeAsync().NoContext();
        throw new RaftStorageException($"The node has run since its {DataPath} was read. Open the data again.");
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
        if (_isDisposed) return;
        _isDisposed = true;
        // It fails only if the actor system has terminated, and then the journals are closed too.
        Task closed = Ask<FinishJournal>(default, FinishJournal.Instance);
        await closed.NoContext(ConfigureAwaitOptions.SuppressThrowing);
        _stores.Dispose();
        _copy?.Dispose();
    }

    static async Task<OfflineStores> Open(ActorSystem system, RaftSettings settings, bool isRestoring,
        MigratedCopy? copy)
    {
        Raft.Get(system);   // its serializers read what the journals hold
        var opened = NodeStores.Open(system, copy is null ? settings : settings.WithDataDir(copy.DataDir),
            RaftSetup.Of(system).TimeProvider, isRestoring, isOffline: true);
        var stores = new OfflineStores(system, settings, opened, copy);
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
