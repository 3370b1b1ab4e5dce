namespace AkkaRaft.Node;

/// <summary>The autopilot's state in one term: since when members are stable or dead, and failed changes.</summary>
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

    /// <summary>Maps the nodes to their earlier times, and new ones to <paramref name="now"/>.</summary>
    public static ImmutableSortedDictionary<NodeId, TimeSpan> Since(ImmutableSortedDictionary<NodeId, TimeSpan> before,
        IEnumerable<NodeId> nodes, TimeSpan now) =>
        nodes.ToImmutableSortedDictionary(node => node, node => before.GetValueOrDefault(node, now));
}
