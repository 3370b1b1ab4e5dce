using System.ComponentModel;

namespace AkkaRaft;

/// <summary>What a stopped node has stored.</summary>
/// <param name="Cluster">Its cluster.</param>
/// <param name="Group">Its group.</param>
/// <param name="Node">Its node id.</param>
/// <param name="Storage">The random id of its disk.</param>
/// <param name="Place">The data folder or journal plug-in, for messages.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftOfflineReport(ClusterId Cluster, GroupId Group, NodeId Node, StorageId Storage, string Place)
    : IPortableData
{
    /// <summary>The stored term.</summary>
    public required Term Term { get; init; }

    /// <summary>The last entry that only a snapshot covers; 0/0 if the log is complete.</summary>
    public required EntryId Base { get; init; }

    /// <summary>
    /// The last entry of log or snapshot. The highest term, then index, marks the best survivor (Raft 5.4.1).
    /// </summary>
    public required EntryId LastEntry { get; init; }

    /// <summary>The leader's clock at that entry; null if only a snapshot has it.</summary>
    public DateTimeOffset? LastEntryTime { get; init; }

    /// <summary>The last entry in the newest snapshot; null if there is none.</summary>
    public EntryId? SnapshotLast { get; init; }

    /// <summary>The size of that snapshot; 0 if there is none.</summary>
    public long SnapshotBytes { get; init; }

    /// <summary>
    /// The log's newest configuration. Journals do not store the commit index:
    /// <see cref="RaftConfiguration.IsCommitted"/> is true only if a snapshot covers it.
    /// </summary>
    public required RaftConfiguration Configuration { get; init; }

    /// <summary>Addresses from <see cref="RaftOfflineNode.ChangeAddresses"/> that the log does not have yet.</summary>
    public IReadOnlyList<RaftMember> Moved { get; init; } = [];

    /// <summary>
    /// Durable data that the journals lost: the node refuses to start. Null if no loss is known.
    /// </summary>
    public RaftLostRows? Lost { get; init; }

    /// <summary>What is corrupt, with file and offset, or null. The report covers the intact part.</summary>
    public string? Corruption { get; init; }

    /// <summary>
    /// Up to where the node may have acknowledged entries that it has lost, as text; null if it lacks none. It waits
    /// for a leader that has them.
    /// </summary>
    public string? MayHaveAcknowledged { get; init; }

    /// <summary>A one-line summary, for logging.</summary>
    public override string ToString() => FormattableString.Invariant(
        $"node {Node} of group {Group} in cluster {Cluster}, storage {Storage}, {Place}: ")
        + FormattableString.Invariant($"term {Term}, last entry {LastEntry}, log begins behind {Base}")
        + (SnapshotLast is { } last ? $", snapshot up to {last}" : "") + $"; {Configuration}"
        + (Moved.Count == 0 ? "" : $"; moved: {string.Join(", ", Moved)}")
        + (Lost is { } lost ? FormattableString.Invariant($"; had stored {lost}") : "")
        + (Corruption is null ? "" : $"; corrupt: {Corruption}")
        + (MayHaveAcknowledged is null ? "" : $"; may have acknowledged {MayHaveAcknowledged}");
}

/// <summary>What a node had confirmed before its database lost rows.</summary>
/// <param name="Term">Its term.</param>
/// <param name="Last">The last entry of its log.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftLostRows(Term Term, LogIndex Last)
{
    /// <summary>Term and last entry as text.</summary>
    public override string ToString() => FormattableString.Invariant($"term {Term} and entries up to {Last}");
}
