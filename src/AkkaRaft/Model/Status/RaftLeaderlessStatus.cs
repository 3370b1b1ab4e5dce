namespace AkkaRaft;

/// <summary>A member has not heard from a leader for several election timeouts.</summary>
/// <param name="For">The time since it heard from a leader, led, or started.</param>
internal sealed record RaftLeaderlessStatus(TimeSpan For)
{
    /// <summary>
    /// The leader of a peer that the member reaches: the member is cut off from a working group. Null if no such peer
    /// has a leader.
    /// </summary>
    public NodeId? CutOffFrom { get; init; }
}
