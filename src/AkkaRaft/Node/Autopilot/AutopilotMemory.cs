namespace AkkaRaft.Node;

/// <summary>Since when each member has been stable or dead, and when changes failed. It is reset in each
/// term.</summary>
internal sealed record AutopilotMemory(
    Term Term, ImmutableSortedDictionary<NodeId, TimeSpan> StableSince,
    ImmutableSortedDictionary<NodeId, TimeSpan> DeadSince, ImmutableDictionary<string, TimeSpan> FailedAt)
{
    public static readonly AutopilotMemory Empty = new(
        Term.Zero, ImmutableSortedDictionary<NodeId, TimeSpan>.Empty, ImmutableSortedDictionary<NodeId, TimeSpan>.Empty,
        ImmutableDictionary<string, TimeSpan>.Empty);

    /// <summary>The learners that the leader is to promote when they have caught up.</summary>
    public ImmutableSortedDictionary<NodeId, TimeSpan> CatchingUpSince { get; init; } =
        ImmutableSortedDictionary<NodeId, TimeSpan>.Empty;

    public AutopilotMemory Failed(string what, TimeSpan now) =>
        this with { FailedAt = FailedAt.SetItem(what, now) };

    /// <summary>Each node keeps its earlier time; a new one gets <paramref name="now"/>.</summary>
    public static ImmutableSortedDictionary<NodeId, TimeSpan> Since(ImmutableSortedDictionary<NodeId, TimeSpan> before,
        IEnumerable<NodeId> nodes, TimeSpan now) =>
        nodes.ToImmutableSortedDictionary(node => node, node => before.GetValueOrDefault(node, now));
}
