using AkkaRaft.Journals;

namespace AkkaRaft;

/// <summary>The log of a data folder that no process uses.</summary>
/// <param name="Place">The log's folder.</param>
/// <param name="Bytes">The size of its files.</param>
/// <param name="NeededBytes">What the events need of it. The rest is room, and goes when the log is used.</param>
/// <param name="Journals">Two for each node: its log, and its term with the vote.</param>
public sealed record RaftOfflineLog(string Place, long Bytes, long NeededBytes,
    IReadOnlyList<RaftOfflineJournal> Journals)
{
    /// <summary>File and offset of a last write that is not whole, which the next start drops; else null.</summary>
    public string? CutAt { get; init; }

    /// <summary>Reads and checks all of it, and changes nothing. Snapshots are no part of it.</summary>
    /// <param name="dataDir">The data folder, <see cref="RaftSettings.DataDir"/>.</param>
    /// <exception cref="RaftStorageException">There is no log, a process uses it, or it cannot be read.</exception>
    public static RaftOfflineLog Read(string dataDir)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(dataDir);
        var place = LogStorage.FolderIn(dataDir);
        if (!Directory.Exists(place))
            throw new RaftStorageException($"There is no log in {Path.GetFullPath(dataDir)}. Name the folder that "
                + "akka.raft.data-dir names. A node that has its data in SQLite files or in a database has no log.");
        using var held = FolderLock.Take(place);
        try
        {
            var data = new DataFolder(dataDir);
            var found = LogScan.Read(data.Log,
                contents => contents.Remove((owner, number) => LogStorage.IsAbandoned(data, owner, number)));
            found.Close();
            return new RaftOfflineLog(place, found.Segments.Sum(segment => (long)segment.Bytes),
                found.Segments.Sum(segment => segment.Live),
                [.. JournalsOf(found.Contents, dataDir), .. GoneFrom(found.Contents, dataDir)]) { CutAt = found.CutAt };
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException
            or RaftInvariantException or JournalRefusedException)
        {
            throw new RaftStorageException($"The log in {place} cannot be read: {FileTrouble.Words(unreadable)}. "
                + $"Nothing was changed. {StorageFailure.WayOut(unreadable) ?? FileTrouble.KnownWayOut(unreadable)}"
                    .TrimEnd(), unreadable);
        }
    }

    /// <summary>One line for a log.</summary>
    public override string ToString() => FormattableString.Invariant(
        $"{Place}: {Bytes} bytes, {NeededBytes} of them needed; {string.Join("; ", Journals)}");

    static IEnumerable<RaftOfflineJournal> JournalsOf(LogContents contents, string dataDir) =>
        contents.Streams.Where(stream => contents.Groups.ContainsKey(stream.Group))
            .Select(stream => (Owner: contents.Groups[stream.Group], Stream: stream))
            .OrderBy(one => one.Owner, StringComparer.Ordinal).ThenBy(one => one.Stream.Name, StringComparer.Ordinal)
            .Select(one => Of(one.Owner, one.Stream.Name, one.Stream.DeletedTo + 1, one.Stream.Highest) with
            {
                Bytes = one.Stream.Events.ToArray().Sum(place => (long)place.Length),
                Damage = one.Stream.Damage ?? WithoutMark(dataDir, new GroupId(one.Owner.Split('/')[1])),
            });

    static string? WithoutMark(string dataDir, GroupId group) =>
        Path.Combine(GroupFolder.PathOf(dataDir, group), LogMark.FileName) is var mark && File.Exists(mark)
            ? null
            : $"{mark} is gone";

    /// <summary>Nodes whose folders say that their data is in the log, and the log has none.</summary>
    static IEnumerable<RaftOfflineJournal> GoneFrom(LogContents contents, string dataDir) =>
        Directory.EnumerateDirectories(dataDir).Order(StringComparer.Ordinal)
            .Select(folder => LogMark.Read(new DiskFolder(folder))).OfType<LogMark>()
            .Where(mark => mark.State == LogMarkState.There && !contents.Groups.ContainsKey(mark.Number))
            .Select(mark => Of(mark.Owner, "log", 1, 0) with { Damage = "the log has nothing of this node" });

    static RaftOfflineJournal Of(string owner, string name, long first, long last) => owner.Split('/') switch
    {
        var ids => new(new ClusterId(ids[0]), new GroupId(ids[1]), new NodeId(ids[2]), name, first, last),
    };
}

/// <summary>A journal in the log.</summary>
/// <param name="Cluster">Its node's cluster.</param>
/// <param name="Group">Its node's group.</param>
/// <param name="Node">Its node.</param>
/// <param name="Name"><c>log</c> or <c>term</c>.</param>
/// <param name="First">The first event that is not deleted.</param>
/// <param name="Last">The last event.</param>
public sealed record RaftOfflineJournal(ClusterId Cluster, GroupId Group, NodeId Node, string Name, long First,
    long Last)
{
    /// <summary>The size of its events.</summary>
    public long Bytes { get; init; }

    /// <summary>What is missing, with file and offset: the node does not start. Null if the journal is whole.</summary>
    public string? Damage { get; init; }

    /// <summary>One line for a log.</summary>
    public override string ToString() => FormattableString.Invariant(
        $"node {Node} of group {Group} in cluster {Cluster}, {Name}: events {First} to {Last}, {Bytes} bytes")
        + (Damage is { } damage ? $"; DAMAGED: {damage}" : "");
}
