using System.ComponentModel;

namespace AkkaRaft;

/// <summary>The result of comparing the replicas' states at one index.</summary>
/// <param name="Index">The entry at which each replica captured its state.</param>
/// <param name="Compared">The nodes that were compared with each other, by id.</param>
/// <param name="Skipped">The other members, each with the reason. That is not a divergence.</param>
/// <param name="Divergence">How the compared nodes differ; null if they are equal.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftStateCheck(LogIndex Index, IReadOnlyList<NodeId> Compared,
    IReadOnlyList<RaftSkippedReplica> Skipped, RaftDivergence? Divergence) : IPortableData
{
    /// <summary>Whether every member was compared, and all are equal.</summary>
    public bool AreAllEqual => Divergence is null && Skipped.Count == 0;

    /// <summary>One line for logs.</summary>
    public override string ToString() => string.Join("; ", Skipped.Select(skipped => $"{skipped}").Prepend(
        Divergence?.ToString() ?? (Compared.Count == 0 ? "no state was compared"
            : $"at index {Index} {Phrase.Nodes(Compared)} {(Compared.Count == 1 ? "has no other to compare with"
                : "have equal states")}")));
}

/// <summary>A member that a check could not compare.</summary>
/// <param name="Node">The member.</param>
/// <param name="Reason">Why, such as "did not answer".</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftSkippedReplica(NodeId Node, string Reason)
{
    /// <summary>One line for logs.</summary>
    public override string ToString() => $"not compared: node {Node} {Reason}";
}
