namespace AkkaRaft;

/// <summary>Which cluster of its name a node belongs to, and whether it has heard of another one.</summary>
internal sealed record RaftBootstrapStatus : IPortableData
{
    /// <summary>Nothing is known.</summary>
    public static readonly RaftBootstrapStatus None = new();

    /// <summary>
    /// A checksum of the node's list of initial members: nodes with different ones refuse each other. Null if the node
    /// joined a running cluster.
    /// </summary>
    public uint? Checksum { get; init; }

    /// <summary>
    /// The node of an existing cluster that this one has heard from while its own log is empty, so that it does not
    /// bootstrap a cluster. Else null.
    /// </summary>
    public RaftMember? PreventedBy { get; init; }

    /// <summary>
    /// A node with data, of the same cluster and group but of other initial members, that this one has heard from in
    /// the last 30 seconds. Else null.
    /// </summary>
    public RaftMember? OtherCluster { get; init; }

    /// <summary>With <see cref="RaftSettings.AutoJoin"/>: the node's storage id. Else null.</summary>
    public StorageId? Storage { get; init; }

    /// <summary>With <see cref="RaftSettings.AutoJoin"/>: why the node is not a member yet. Else null.</summary>
    public string? Waiting { get; init; }

    /// <summary>Whether the node waits for a bootstrap, and has heard of no node with data of its group.</summary>
    public bool IsNewGroup { get; init; }

    /// <summary>With <see cref="RaftSettings.AutoJoin"/>: the process's other groups that use auto-join.</summary>
    public IReadOnlyList<GroupId> OtherGroups { get; init; } = [];

    /// <summary>Compares the groups too.</summary>
    public bool Equals(RaftBootstrapStatus? other) => other is not null
        && (Checksum, PreventedBy, OtherCluster, Storage, Waiting, IsNewGroup)
            == (other.Checksum, other.PreventedBy, other.OtherCluster, other.Storage, other.Waiting, other.IsNewGroup)
        && OtherGroups.SequenceEqual(other.OtherGroups);

    /// <summary>One line for logs.</summary>
    public override string ToString() => string.Join("; ", ((string?[])
    [
        Checksum is { } checksum ? $"initial members {checksum:x8}" : "joins",
        PreventedBy is null ? null : $"bootstrap prevented by {PreventedBy}",
        OtherCluster is null ? null : $"hears another cluster at {OtherCluster}",
        Storage is null ? null : $"storage {Storage}",
        Waiting,
        OtherGroups.Count == 0 ? null : $"other groups {string.Join(", ", OtherGroups)}",
    ]).OfType<string>());

    /// <inheritdoc />
    public override int GetHashCode() => HashCode.Combine(Checksum, Storage);
}
