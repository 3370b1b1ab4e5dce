using Akka.Actor;
using AkkaRaft.Storage;

namespace AkkaRaft.Journals;

/// <summary>Opens a node's data folder or plug-ins, and provides the Props of its storage actors.</summary>
internal sealed class NodeStores : IDisposable
{
    readonly WalStorage? _folder;

    NodeStores(RaftSettings settings, WalStorage? folder, JournalOptions journals, SnapshotOptions? snapshots)
    {
        _folder = folder;
        Claim = journals.Claim;
        Addresses = AddressFile.Open(settings);
        TermJournal = Journals.TermJournal.Props(settings.ClusterId, settings.GroupId, settings.NodeId, journals);
        LogJournal = Journals.LogJournal.Props(settings.ClusterId, settings.GroupId, settings.NodeId, journals);
        SnapshotStore = snapshots is null
            ? null
            : Storage.SnapshotStore.Props(settings.ClusterId, settings.GroupId, settings.NodeId, snapshots);
        SnapshotPath = snapshots?.Location ?? "";
        HasSnapshotFiles = snapshots?.Folder is not null;
        DataPath = folder is null ? $"journal plug-in {settings.JournalPluginId}" : $"data folder {folder.Folder}";
    }

    public Props TermJournal { get; }

    public Props LogJournal { get; }

    public Props? SnapshotStore { get; }

    public string SnapshotPath { get; }

    public bool HasSnapshotFiles { get; }

    /// <summary>New member addresses that an operator has set offline; null without a data folder.</summary>
    public AddressFile? Addresses { get; }

    public JournalClaim Claim { get; }

    /// <summary>Starts a pass that verifies the stored data; null unless the journals are in the WAL.</summary>
    public Func<WalScrub>? BeginScrub => _folder is null ? null : _folder.BeginScrub;

    public NodeFault? FoundAtOpen => _folder?.FoundAtOpen;

    /// <summary>Null if the node has no data folder.</summary>
    public string? Folder => _folder?.Folder;

    /// <summary>The data folder or plug-in, for messages.</summary>
    public string DataPath { get; }

    /// <exception cref="RaftStorageException">The folder is in use, another node's, or not writable.</exception>
    /// <exception cref="Akka.Configuration.ConfigurationException">A plug-in is missing or would lose data.</exception>
    public static NodeStores Open(
        ActorSystem system, RaftSettings settings, TimeProvider time, bool isRestoring = false, bool isOffline = false)
    {
        var setup = StorageSetup.Of(system);
        var folder = settings.JournalPluginId.Length > 0 && setup.DataFolder is null
            ? null
            : NodeFolder.Open(system, settings, isRestoring, isOffline);
        try
        {
            folder?.AddTo(system);
            var plugin = JournalPolicy.Check(system, folder?.JournalPluginId ?? settings.JournalPluginId,
                settings.AllowInMemoryJournal);
            // No other process can write journals in memory or in a locked folder, so these need no start id.
            var claim = folder is not null || setup.OwnsJournals || JournalPolicy.IsInMemory(system, plugin)
                ? new JournalClaim()
                : new JournalClaim(Math.Max(1, RaftSetup.Of(system).Entropy()), settings.ElectionTimeoutMin, time)
                    { IsWatched = !isOffline };
            var snapshots = SnapshotsOf(system, settings, folder, time, claim);
            if (snapshots is { Folder: DiskFolder files }
                && (snapshots.TablesOnDisk || SnapshotNames.TablesIn(files).Any()))
                Storage.SqliteLink.RequireLibrary(settings.NodeId);
            return new NodeStores(settings, folder, new JournalOptions
            {
                JournalPluginId = SqlPackage.Replace(system, plugin),
                Claim = claim,
                DeletionIsFree = folder is not null,
                Vote = folder?.Vote,
                MaxEventBytes = settings.JournalMaxEventBytes,
                Time = time,
            }, snapshots);
        }
        catch
        {
            folder?.Dispose();
            throw;
        }
    }

    public void Restored() => _folder?.Restored();

    /// <summary>Releases the data folder. Call it after the journals have stopped.</summary>
    public void Dispose() => _folder?.Dispose();

    static SnapshotOptions? SnapshotsOf(ActorSystem system, RaftSettings settings, WalStorage? folder,
        TimeProvider time, JournalClaim claim)
    {
        var files = settings.SnapshotPluginId.Length == 0 ? folder?.SnapshotFolder : null;
        var plugin = JournalPolicy.SnapshotPlugin(system, settings);
        return plugin is null && files is null ? null : new SnapshotOptions
        {
            PluginId = plugin is null ? "" : SqlPackage.Replace(system, plugin),
            Folder = files,
            TablesOnDisk = settings.TableStore == RaftTableStore.Disk,
            Location = plugin is null ? files!.Path : $"snapshot-store plug-in {plugin}",
            RowBytes = settings.SnapshotStoreChunkBytes,
            WriteRate = settings.SnapshotWriteRate,
            Time = time,
            Claim = claim,
        };
    }
}
