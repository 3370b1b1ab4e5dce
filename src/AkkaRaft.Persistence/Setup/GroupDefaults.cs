using Akka.Configuration;
using AkkaRaft.Hosting;

namespace AkkaRaft.Persistence.Setup;

/// <summary>The defaults of the Raft group behind the plug-ins, where they differ from <c>akka.raft</c>.</summary>
internal static class GroupDefaults
{
    public const string Group = "persistence";

    public const int MaxPayloadSize = 16 * 1024 * 1024;

    /// <summary>The node's defaults, each with its name in <c>RaftOptions</c> and in HOCON.</summary>
    static readonly (string Option, string Key, string Value)[] OfNode =
    [
        (nameof(RaftOptions.MaxPayloadSize), "max-payload-size", $"{MaxPayloadSize}"),
        (nameof(RaftOptions.TableStore), "table-store", "disk"),
        (nameof(RaftOptions.SnapshotBytes), "snapshot.bytes", "16MiB"),
        (nameof(RaftOptions.SnapshotTrailingBytes), "snapshot.trailing-bytes", "16MiB"),
        // The log for a peer that receives a snapshot may reach 768 MiB, as with the usual defaults.
        (nameof(RaftOptions.SnapshotMaxIntervals), "snapshot.max-intervals", "48"),
        // The change feed only wakes queries, which lose nothing if it has been trimmed.
        (nameof(RaftOptions.FeedMaxChanges), "feed.max-changes", "2048"),
        // Each flush writes all of the feed.
        (nameof(RaftOptions.FeedMaxBytes), "feed.max-bytes", "512KiB"),
    ];

    /// <param name="group">The group's name.</param>
    /// <param name="isGiven">Whether the application sets an option. HOCON must not contradict it.</param>
    public static Config ForNode(string group, Func<string, bool> isGiven) => ConfigurationFactory.ParseString(
        $"akka.raft.groups.\"{group}\" {{\n"
        + string.Concat(OfNode.Where(one => !isGiven(one.Option)).Select(one => $"{one.Key} = {one.Value}\n")) + "}");
}
