using System.Buffers.Binary;
using System.IO.Hashing;
using Akka.Actor;
using AkkaRaft.Backups;
using AkkaRaft.Offline;
using AkkaRaft.Settings;
using AkkaRaft.Storage;

namespace AkkaRaft;

/// <content>A node of a new cluster, made from a backup.</content>
public sealed partial class RaftOfflineNode
{
    const long LargeBackup = 128 * 1024 * 1024;

    /// <summary>
    /// Makes the data of a new cluster's node from a backup. Restore all initial members from one backup with the same
    /// <see cref="RaftSettings.Members"/>, or restore one and add the others. Use a new cluster id for each restore:
    /// two clusters with one id cannot tell their nodes and clients apart, and no check can notice it.
    /// </summary>
    /// <param name="system">Runs the journals.</param>
    /// <param name="settings">The node's settings, with the new cluster's id and initial members. The data folder must
    /// be empty or missing.</param>
    /// <param name="backup">A file that <c>RaftClient.Backup</c> made.</param>
    /// <returns>The node's data. Dispose it before you start the node.</returns>
    /// <exception cref="RaftSettingsException">The settings are invalid, or name the backup's own cluster.</exception>
    /// <exception cref="RaftBackupException">The file is not a backup, or is corrupt or unreadable. Nothing was
    /// changed.</exception>
    /// <exception cref="RaftStorageException">There is data already (nothing was changed), or the journals failed:
    /// empty the folder and try again.</exception>
    public static async Task<RaftOfflineNode> Restore(ActorSystem system, RaftSettings settings, string backup)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(settings);
        settings.Validate();
        if (SettingsRules.TooManyMembers(settings) is { } tooMany)
            throw new RaftSettingsException("The backup cannot be restored so. Nothing was changed.", [tooMany]);
        using var file = BackupFile.Open(backup);
        Refuse(settings, file.Header);
        RefuseUsed(settings);
        var writing = settings.WithSnapshotWriteRate(int.MaxValue);
        // The tool may not know the node's setting. A node in memory reads a file of tables as well as a plain one,
        // but one on disk reads a plain one into its memory.
        if (file.Header.Snapshot.Length > LargeBackup) writing = writing.WithTableStore(RaftTableStore.Disk);
        var stores = await OfflineStores.Open(system, writing, isRestoring: true).NoContext();
        await using (stores.NoContext())
        {
            await Fill(settings, stores, file, RaftSetup.Of(system).Entropy).NoContext();
            stores.Restored();
        }

        return await Open(system, settings).NoContext();
    }

    static async Task Fill(RaftSettings settings, OfflineStores stores, BackupFile file, Func<ulong> entropy)
    {
        if (stores.Contents is not { Term.Identity: null, Log: { Entries.Count: 0, Storage: null },
            Snapshots.Newest: null, Unreadable: null }) throw NotEmpty(stores.Place);

        if (!stores.HasSnapshots)
            throw new RaftStorageException("There is no place for the snapshot: "
                + $"{settings.PathOf(SettingKeys.SnapshotPluginId)} is empty. Nothing was changed. Name a durable "
                + "snapshot-store plug-in there.");
        var last = file.Header.Snapshot.Last;
        // The mark keeps nodes from different backups apart.
        var initialMembers = settings.ToFirstConfiguration(MarkOf(file.Header.Snapshot));
        var storage = new StorageId($"{entropy():x16}{entropy():x16}");
        // Identity first, term last: a start in between finds a part missing and refuses, also where no folder can be
        // marked.
        await stores.Persist(new NodeIdentity(settings.ClusterId, settings.GroupId, settings.NodeId, storage,
            initialMembers)).NoContext();
        var written = await stores.Write(new SnapshotMeta(last, initialMembers) { Moment = file.Header.Snapshot.Meta.Moment },
            Pieces(file)).NoContext();
        if (written.Length != file.Header.Snapshot.Length || written.Checksum != file.Header.Snapshot.Checksum)
            throw new RaftStorageException(
                $"What was written to {stores.Place} differs from the backup. Empty that place and try again.");
        await stores.Begin(storage).NoContext();
        await stores.Append(new RestartLog(0, last)).NoContext();
        // No later entry of the old cluster has the id of an entry of this one.
        await stores.Persist(new PersistTerm(new Term(last.Term.Value + ManualRecovery.TermsAhead), null)).NoContext();
    }

    // First: a used folder must not be marked as unfinished.
    static void RefuseUsed(RaftSettings settings)
    {
        if (settings.JournalPluginId.Length == 0 && NodeStorage.Exists(settings.DataDir, settings.GroupId))
            throw NotEmpty($"data folder {Path.GetFullPath(settings.DataDir)}");
    }

    static RaftStorageException NotEmpty(string place) => new(
        $"{place} is not empty: it holds a node's data, or the remains of an earlier restore. Nothing was changed. "
        + "Name an empty place for the restored node, or empty this one if it holds nothing that you need.");

    static async IAsyncEnumerable<ReadOnlyMemory<byte>> Pieces(BackupFile file)
    {
        foreach (var piece in file.Content()) yield return piece;
        await Task.CompletedTask.NoContext();
    }

    static void Refuse(RaftSettings settings, BackupHeader header)
    {
        var errors = new List<string>();
        if (settings.Join)
            errors.Add($"{settings.PathOf(SettingKeys.Join)} = on: a restored node bootstraps a cluster. Set it to "
                + $"off, and {settings.PathOf(SettingKeys.Members)} to the nodes that are restored from this backup.");
        else if (settings.Self is null)
            errors.Add($"{settings.PathOf(SettingKeys.NodeId)} = \"{settings.NodeId}\" is not an initial member. "
                + "Restore the initial members, and start this node with an empty folder: it joins by itself.");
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

    static ulong MarkOf(StoredSnapshot snapshot)
    {
        Span<byte> what = stackalloc byte[3 * sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(what, snapshot.Checksum);
        BinaryPrimitives.WriteInt64LittleEndian(what[sizeof(ulong)..], snapshot.Last.Index.Value);
        BinaryPrimitives.WriteInt64LittleEndian(what[(2 * sizeof(ulong))..], snapshot.Last.Term.Value);
        return Math.Max(1, XxHash64.HashToUInt64(what));
    }
}
