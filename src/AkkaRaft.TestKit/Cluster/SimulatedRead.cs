namespace AkkaRaft.TestKit;

/// <summary>How a simulated client reads.</summary>
/// <param name="Consistency">Linearizability checks leave out <see cref="ReadConsistency.Local"/>.</param>
/// <param name="Node">The node to ask, from 1; 0 for the leader, or for any node if local.</param>
/// <param name="SeesOwn">Whether a local read must reflect all earlier answers to this client.</param>
/// <param name="MaxStaleness">For local reads: the greatest age of the state.</param>
public sealed record SimulatedRead(ReadConsistency Consistency, int Node = 0, bool SeesOwn = false,
    TimeSpan? MaxStaleness = null)
{
    internal bool IsLocal => Consistency == ReadConsistency.Local;

    internal ReadOptions ToOptions(LogIndex highestIndex) => new()
    {
        Consistency = Consistency,
        From = Node > 0 ? ReadFrom.Node(new NodeId($"{Node}")) : null,
        MinIndex = IsLocal && SeesOwn ? highestIndex : LogIndex.Zero,
        MaxStaleness = IsLocal ? MaxStaleness : null,
    };
}
