using System.Buffers.Binary;
using System.IO.Hashing;
using Akka.Actor;
using AkkaRaft.Backups;
using AkkaRaft.Settings;
using AkkaRaft.Storage;

namespace AkkaRaft.Offline;

/// <summary>Writes the data of a new cluster's node from a backup.</summary>
internal static class BackupRestore
{
    const long LargeBackup = 128 * 1024 * 1024;

    public static async Task Run(ActorSystem system, RaftSettings settings, string backup)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(settings);
        settings.Validate();
        if (SettingsRules.TooManyMembers(settings) is { } tooMany)
            throw new RaftSettingsException("The backup is not restored. Nothing was changed.", [tooMany]);
        using var file = BackupFile.Open(backup);
        Refuse(settings, file.Header);
        // Before the stores are opened, which would mark a used folder as an unfinished restore.
        if (settings.JournalPluginId.Length == 0
            && GroupFolder.IsUsed(GroupFolder.PathOf(settings.DataDir, settings.GroupId)))
            throw NotEmpty($"data folder {Path.GetFullPath(settings.DataDir)}");
        var writing = settings.With(Settings.SettingKeys.SnapshotWriteRate, int.MaxValue);
        // The tool may not know the node's table-store setting. A node with tables in memory reads a table file too,
        // but one with tables on disk would load a plain snapshot into memory.
        if (file.Header.Snapshot.Length > LargeBackup)
            writing = writing.With(Settings.SettingKeys.TableStore, RaftTableStore.Disk);
        var stores = await OfflineStores.Open(system, writing, isRestoring: true).NoContext();
        await using var closing = stores.NoContext();
        await Fill(settings, stores, file, RaftSetup.Of(system).Entropy).NoContext();
        stores.Restored();
    }

    static async Task Fill(RaftSettings settings, OfflineStores stores, BackupFile file, Func<ulong> entropy)
    {
        if (stores.Contents is not { Term.Identity: null, Log: { Entries.Count: 0, Storage: null },
            Snapshots.Newest: null, Unreadable: null }) throw NotEmpty(stores.DataPath);

        if (!stores.HasSnapshots)
            throw new RaftStorageException("There is no store for the snapshot: "
                + $"{settings.PathOf(SettingKeys.SnapshotPluginId)} is empty. Nothing was changed. Name a durable "
                + "snapshot-store plug-in there.");
        var last = file.Header.Snapshot.Last;
        // The epoch keeps nodes that were restored from different backups apart.
        var initialMembers = settings.ToFirstConfiguration(EpochOf(file.Header.Snapshot));
        var storage = new StorageId($"{entropy():x16}{entropy():x16}");
        // Identity first, term last: after a crash in between, a start finds a part missing and refuses. This also
        // protects databases, which have no marker file for an unfinished restore.
        await stores.Persist(new NodeIdentity(settings.ClusterId, settings.GroupId, settings.NodeId, storage,
            initialMembers)).NoContext();
        var meta = new SnapshotMeta(last, initialMembers) { Moment = file.Header.Snapshot.Meta.Moment };
        var written = await stores.Write(meta, file.Content().ToAsyncEnumerable()).NoContext();
        if (written.Length != file.Header.Snapshot.Length || written.Checksum != file.Header.Snapshot.Checksum)
            throw new RaftStorageException(
                $"What was written to {stores.DataPath} differs from the backup. Empty it and try again.");
        await stores.Begin(storage).NoContext();
        await stores.Append(new RestartLog(0, last)).NoContext();
        // The jump in terms ensures that no later entry of the old cluster has the id of an entry of this one.
        await stores.Persist(new PersistTerm(new Term(last.Term.Value + ManualRecovery.TermsAhead), null)).NoContext();
    }

    static RaftStorageException NotEmpty(string location) => new(
        $"{location} is not empty: it holds a node's data, or the remains of an earlier restore. Nothing was changed. "
        + "Name empty storage for the restored node, or empty this one if it holds nothing that you need.");

    static void Refuse(RaftSettings settings, BackupHeader header)
    {
        var errors = new List<string>();
        if (settings.Join)
            errors.Add($"{settings.PathOf(SettingKeys.Join)} = on: a restored node bootstraps a cluster. Set it to "
                + $"off, and {settings.PathOf(SettingKeys.Members)} to the nodes that are restored from this backup.");
        else if (settings.Self is null)
            errors.Add($"{settings.PathOf(SettingKeys.NodeId)} = \"{settings.NodeId}\" is not an initial member. "
                + "If this node is one, set its id. Otherwise restore the initial members, and start this node with "
                + "an empty folder: it joins by itself.");
        if (settings.ClusterId == header.Cluster)
        {
            errors.Add($"{settings.PathOf(SettingKeys.ClusterId)} = \"{settings.ClusterId}\" is the cluster of the "
                + "backup. Give the restored cluster an id of its own, which no other restore has used: nodes and "
                + "clients must never confuse two clusters.");
        }

        if (errors.Count > 0)
            throw new RaftSettingsException(
                $"The backup of cluster \"{header.Cluster}\" is not restored. Nothing was changed.", errors);
    }

    static ulong EpochOf(StoredSnapshot snapshot)
    {
        Span<byte> what = stackalloc byte[3 * sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(what, snapshot.Checksum);
        BinaryPrimitives.WriteInt64LittleEndian(what[sizeof(ulong)..], snapshot.Last.Index.Value);
        BinaryPrimitives.WriteInt64LittleEndian(what[(2 * sizeof(ulong))..], snapshot.Last.Term.Value);
        return Math.Max(1, XxHash64.HashToUInt64(what));
    }
}
