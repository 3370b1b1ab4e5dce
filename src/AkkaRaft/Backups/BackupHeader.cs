using System.Reflection;
using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Backups;

/// <summary>The metadata at the start of a backup file. Its times are stored in milliseconds.</summary>
internal sealed record BackupHeader(ClusterId Cluster, GroupId Group, NodeId Node, StoredSnapshot Snapshot,
    DateTimeOffset MadeAt, string Library)
{
    const int MaxLibraryLength = 100;

    /// <summary>The leader's clock at the last entry, if the node still had that entry.</summary>
    public DateTimeOffset? LastTime { get; init; }

    /// <summary>Null unless other groups were backed up with this one.</summary>
    public BackupSetMark? Set { get; init; }

    public static string ThisLibrary { get; } =
        typeof(BackupHeader).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
            is { InformationalVersion: { Length: > 0 and <= MaxLibraryLength } version }
            ? version
            : typeof(BackupHeader).Assembly.GetName().Version!.ToString();

    public Proto.BackupHeader Write()
    {
        var written = new Proto.BackupHeader
        {
            Version = SnapshotFormat.VersionOf(Snapshot),
            Cluster = WireChecks.Cluster(Cluster.Value).Value,
            Group = WireChecks.Group(Group.Value).Value,
            Node = WireChecks.Node(Node.Value).Value,
            Snapshot = SnapshotFormat.Write(Snapshot),
            MadeMs = MadeAt.ToUnixTimeMilliseconds(),
            Library = CheckLibrary(Library),
            SetId = Set?.Id ?? "",
            SetGroups = { Set?.Groups.Select(group => group.Value) ?? [] },
        };
        if (LastTime is { } time) written.LastMs = time.ToUnixTimeMilliseconds();
        return written;
    }

    /// <summary>Converts a parsed header, whose version the caller has checked.</summary>
    public static BackupHeader Read(Proto.BackupHeader header) =>
        new(WireChecks.Cluster(header.Cluster), WireChecks.Group(header.Group), WireChecks.Node(header.Node),
            SnapshotFormat.Read(header.Snapshot),
            EntryFormat.Time(header.MadeMs), CheckLibrary(header.Library))
        {
            LastTime = header.HasLastMs ? EntryFormat.Time(header.LastMs) : null,
            Set = header.SetGroups.Count == 0 ? null
                : new BackupSetMark(header.SetId, [.. header.SetGroups.Select(WireChecks.Group)]),
        };

    public RaftBackup Describe(long fileBytes, string sha256) => new()
    {
        FormatVersion = Snapshot.Meta.Moment.Format,
        Cluster = Cluster,
        Group = Group,
        Node = Node,
        LastEntry = Snapshot.Last,
        LastEntryTime = LastTime,
        Configuration = RaftConfiguration.Of(Snapshot.Last.Index, Snapshot.Meta.Configuration, Snapshot.Last.Index),
        StateBytes = Snapshot.Length,
        MadeAt = MadeAt,
        LibraryVersion = Library,
        FileBytes = fileBytes,
        Sha256 = sha256,
    };

    static string CheckLibrary(string? version) =>
        version is { Length: > 0 and <= MaxLibraryLength } && !version.Any(char.IsControl)
        ? version
        : throw WireChecks.Bad("its AkkaRaft version is invalid");
}
