using System.Runtime.Serialization;
using AkkaRaft.Offline;
using AkkaRaft.Storage;

namespace AkkaRaft;

/// <summary>The write-ahead log (WAL) of a data folder that no process uses.</summary>
/// <param name="Place">The WAL's folder.</param>
/// <param name="Bytes">The size of its files.</param>
/// <param name="NeededBytes">The size of the live events. The rest is free space, reclaimed when the WAL is
/// used.</param>
/// <param name="Journals">Two for each node: its log, and its term with the vote.</param>
internal sealed record RaftOfflineLog(string Place, long Bytes, long NeededBytes,
    IReadOnlyList<RaftOfflineJournal> Journals) : IPortableData
{
    /// <summary>File and offset of an incomplete last write, which the next start drops; else null.</summary>
    public string? CutAt { get; init; }

    /// <summary>Where the WAL ends although more was stored; else null.</summary>
    public string? LostEnd { get; init; }

    /// <summary>For each node in the WAL: the state of its other files, and what its next start will do.</summary>
    public IReadOnlyList<RaftOfflineCheck> Nodes { get; init; } = [];

    /// <summary>Whether nothing is corrupt or missing. A torn last write is neither.</summary>
    public bool IsIntact => LostEnd is null && Journals.All(journal => journal.Damage is null)
        && Nodes.All(node => node.Outcome == RaftCheckOutcome.Intact);

    /// <summary>
    /// Verifies the write-ahead log and its nodes' snapshots and other files, and changes nothing. Foreign files are
    /// ignored. Data that is still in SQLite is verified by migrating a temporary copy.
    /// </summary>
    /// <param name="dataDir">The data folder, <see cref="RaftSettings.DataDir"/>.</param>
    /// <exception cref="RaftStorageException">There is no write-ahead log, a process uses it, or it cannot be
    /// read.</exception>
    public static RaftOfflineLog Read(string dataDir)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(dataDir);
        var hasWal = WalStorage.ExistsIn(dataDir);
        using var copy = MigratedCopy.Of(dataDir, group: null);
        if (copy is null) return ReadWal(dataDir);
        var migrated = ReadWal(copy.DataDir) with { Place = Path.GetFullPath(dataDir) };
        if (!hasWal && !GroupsInWal(dataDir).Any()) return migrated;

        // The WAL may have what an interrupted migration left.
        var log = ReadWal(dataDir);
        var others = log.Nodes.Where(node => !copy.Groups.Contains(node.Group)).ToList();
        return others.Count == 0 ? migrated : log with
        {
            Journals = [.. log.Journals.Where(journal => !copy.Groups.Contains(journal.Group)), .. migrated.Journals],
            Nodes = [.. others, .. migrated.Nodes],
        };
    }

    /// <summary>A one-line summary, for logging.</summary>
    public override string ToString() => FormattableString.Invariant(
        $"{Place}: {Bytes} bytes, {NeededBytes} of them needed; {string.Join("; ", Journals)}");

    /// <summary>The groups whose marker file says that their data is in the WAL.</summary>
    internal static IEnumerable<GroupId> GroupsInWal(string dataDir) =>
        GoneFrom(new WalContents(), dataDir).Select(marker => WalMarker.IdsOf(marker.Owner).Group);

    static RaftOfflineLog ReadWal(string dataDir)
    {
        var walFolder = WalStorage.FolderIn(dataDir);
        var exists = WalStorage.ExistsIn(dataDir);
        if (!exists && !(Directory.Exists(dataDir) && GroupsInWal(dataDir).Any()))
            throw new RaftStorageException($"There is no log in {Path.GetFullPath(dataDir)}. Name the folder that "
                + "akka.raft.data-dir names. A node that has its data in a database has no log.");
        using var held = exists ? FolderLock.Take(walFolder) : null;
        WalScan? found = null;
        try
        {
            var data = new DataFolder(dataDir);
            found = StoredNode.Scan(data);
            var gone = GoneFrom(found.Contents, dataDir).ToList();
            return new RaftOfflineLog(walFolder, found.Segments.Sum(segment => (long)segment.Bytes),
                found.Segments.Sum(segment => segment.Live),
                [.. JournalsOf(found.Contents, dataDir), .. gone.Select(marker =>
                    Of(marker.Owner, "log", 1, 0) with { Damage = "the write-ahead log has no data of this node" })])
            {
                CutAt = found.TornAt,
                LostEnd = found.LostEnd,
                Nodes = [.. found.Contents.Groups.Select(group => (Owner: group.Value, Number: group.Key))
                    .Concat(gone.Select(marker => (marker.Owner, marker.Number)))
                    .OrderBy(node => node.Owner, StringComparer.Ordinal)
                    .Select(node => Check(data, found, node.Owner, node.Number))],
            };
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException
            or RaftInvariantException or JournalRefusedException or SerializationException)
        {
            throw new RaftStorageException($"The write-ahead log in {walFolder} cannot be read: "
                + $"{FileErrors.MessageOf(unreadable)}. "
                + $"Nothing was changed. {StorageFailure.Remedy(unreadable) ?? FileErrors.KnownRemedy(unreadable)}"
                    .TrimEnd(), unreadable);
        }
        finally
        {
            found?.Close();
        }
    }

    static IEnumerable<RaftOfflineJournal> JournalsOf(WalContents contents, string dataDir) =>
        contents.Streams.Where(stream => contents.Groups.ContainsKey(stream.Group))
            .Select(stream => (Owner: contents.Groups[stream.Group], Stream: stream))
            .OrderBy(one => one.Owner, StringComparer.Ordinal).ThenBy(one => one.Stream.Name, StringComparer.Ordinal)
            .Select(one => Of(one.Owner, one.Stream.Name, one.Stream.DeletedTo + 1, LastOf(one.Stream)) with
            {
                Bytes = one.Stream.Events.ToArray().Sum(location => (long)location.Length),
                Damage = one.Stream.Corruption ?? MissingMarker(dataDir, WalMarker.IdsOf(one.Owner).Group),
            });

    // If the end is unknown, Highest is only a bound far beyond it.
    static long LastOf(EventStream stream) => stream.Events is [.., var last] ? last.Sequence : stream.DeletedTo;

    static string? MissingMarker(string dataDir, GroupId group) =>
        Path.Combine(GroupFolder.PathOf(dataDir, group), WalMarker.FileName) is var path && File.Exists(path)
            ? null
            : $"{path} is gone";

    /// <summary>The nodes whose marker file says that their data is in the WAL, which has none of it.</summary>
    static IEnumerable<WalMarker> GoneFrom(WalContents contents, string dataDir) =>
        Directory.EnumerateDirectories(Path.GetFullPath(dataDir)).Order(StringComparer.Ordinal)
            .Select(folder => MarkerIn(dataDir, folder)).OfType<WalMarker>()
            .Where(marker => marker.State == WalMarkerState.There && !contents.Groups.ContainsKey(marker.Number));

    /// <summary>The folder's marker file; null for a foreign folder, such as lost+found or a renamed copy.</summary>
    static WalMarker? MarkerIn(string dataDir, string folder)
    {
        try
        {
            return WalMarker.Read(new DiskFolder(folder)) is { } marker && WalMarker.GroupIn(marker.Owner) is { } group
                && GroupFolder.PathOf(dataDir, group) == folder ? marker : null;
        }
        catch (RaftStorageException)
        {
            return null;   // if the log names it, the check of its node fails
        }
    }

    static RaftOfflineCheck Check(DataFolder data, WalScan found, string owner, ulong number)
    {
        var (cluster, group, node) = WalMarker.IdsOf(owner);
        var check = new StoredDataCheck(data, found, number, group);
        return new RaftOfflineCheck(cluster, group, node, check.Run()) { Corruption = check.Corruption };
    }

    static RaftOfflineJournal Of(string owner, string name, long first, long last)
    {
        var (cluster, group, node) = WalMarker.IdsOf(owner);
        return new RaftOfflineJournal(cluster, group, node, name, first, last);
    }
}

/// <summary>One of a node's two journals in the write-ahead log.</summary>
/// <param name="Cluster">Its node's cluster.</param>
/// <param name="Group">Its node's group.</param>
/// <param name="Node">Its node.</param>
/// <param name="Name"><c>log</c> or <c>term</c>.</param>
/// <param name="First">The first event that is not deleted.</param>
/// <param name="Last">The last event that can be read.</param>
internal sealed record RaftOfflineJournal(ClusterId Cluster, GroupId Group, NodeId Node, string Name, long First,
    long Last)
{
    /// <summary>The size of its events.</summary>
    public long Bytes { get; init; }

    /// <summary>What is corrupt or missing, with file and offset. Null if the journal is intact.</summary>
    public string? Damage { get; init; }

    /// <summary>A one-line summary, for logging.</summary>
    public override string ToString() => FormattableString.Invariant(
        $"node {Node} of group {Group} in cluster {Cluster}, {Name}: events {First} to {Last}, {Bytes} bytes")
        + (Damage is { } corruption ? $"; DAMAGED: {corruption}" : "");
}
