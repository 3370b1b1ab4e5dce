namespace AkkaRaft.Storage;

/// <summary>The persistence ids of a node's journals. They must never change: events are stored under them.</summary>
internal static class PersistenceIds
{
    public static string Of(JournalKind kind, ClusterId cluster, GroupId group, NodeId node) =>
        PrefixOf(WalMarker.OwnerOf(cluster, group, node)) + NameOf(kind);

    public static string PrefixOf(string owner) => $"raft/{owner}/";

    /// <summary>The last part of the id, which is also the name of the journal's stream in the WAL.</summary>
    public static string NameOf(JournalKind kind) => kind == JournalKind.Term ? "term" : "log";
}
