using System.ComponentModel;
using Newtonsoft.Json;

namespace AkkaRaft;

/// <summary>Replicas that have different states after the same entries (docs/troubleshooting.md).</summary>
/// <param name="After">The last index at which all members were found equal; zero if none.</param>
/// <param name="Index">The index at which the difference was first found. Its cause lies between the two.</param>
/// <param name="Replicas">The nodes, in sets with equal states, the largest set first.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftDivergence(LogIndex After, LogIndex Index,
    [field: JsonProperty(ItemTypeNameHandling = TypeNameHandling.None)] IReadOnlyList<IReadOnlyList<NodeId>> Replicas)
    : IPortableData
{
    /// <summary>
    /// The table of the first row in which the first two sets differ; null for fields, or if unknown.
    /// </summary>
    public string? Table { get; init; }

    /// <summary>That row's key, as JSON, truncated to 500 characters.</summary>
    public string? Key { get; init; }

    /// <summary>What an operator can do.</summary>
    public string Advice => $"Find the cause in entries {After.Next} to {Index}, such as a handler that is not "
        + "deterministic or faulty hardware (docs/troubleshooting.md, \"Replicas differ\"), and fix it. Then decide "
        + "which state is right, and copy it, as in: akkaraft resync "
        + $"{Replicas[1][0]} --from {Replicas[0][0]}. But if akkaraft explain says that a command threw on one node, "
        + "first remove that cause: the node then repairs itself."
        + (Table is not null ? "" : " With state in fields, a snapshot that lists a hash collection differs by node "
            + "although the states are equal: sort it, or set akka.raft.state-check = off.");

    /// <summary>Compares the nodes, not the lists' identities.</summary>
    /// <param name="other">Another divergence.</param>
    public bool Equals(RaftDivergence? other) => other is not null && ToString() == other.ToString();

    /// <inheritdoc />
    public override int GetHashCode() => Index.GetHashCode();

    /// <summary>One line for logs.</summary>
    public override string ToString() =>
        $"the replicas have diverged in entries {After.Next} to {Index}: "
        + $"{string.Join(" against ", Replicas.Select(Phrase.Nodes))}"
        + (Table is null ? "" : $", first at key {Key} of \"{Table}\"");
}

/// <summary>What the group knows of its replicas' states, as far as this node has applied the log.</summary>
/// <param name="CheckedAt">The index of the last comparison of the states; zero if none.</param>
/// <param name="EqualAt">The index of the last check that found all members equal; zero if none.</param>
/// <param name="Divergence">The difference found, until a check finds those nodes equal; else null.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftStateCheckStatus(LogIndex CheckedAt, LogIndex EqualAt, RaftDivergence? Divergence)
{
    /// <summary>No check has ended.</summary>
    public static readonly RaftStateCheckStatus None = new(LogIndex.Zero, LogIndex.Zero, null);
}
