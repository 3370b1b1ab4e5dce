namespace AkkaRaft.TestKit.Planning;

/// <summary>Picks each query's consistency and target node. Reads are local only if the scenario allows it.</summary>
internal sealed class ReadPlanner(SimulationRandom random, int nodes, double localShare)
{
    readonly bool _plain = random.Chance(0.3);

    /// <summary>How the next query reads; null for linearizable at the leader.</summary>
    public SimulatedRead? Next()
    {
        var (kind, local, node, bound) = (random.Fraction(), random.Fraction(), random.Between(0, nodes),
            random.Fraction());
        if (local < localShare)
        {
            return new SimulatedRead(
                ReadConsistency.Local, node, SeesOwn: bound < 0.6, bound > 0.8
                    ? random.Pick(20.Milliseconds(), 150.Milliseconds(), 1.Seconds())
                    : null);
        }

        if (_plain) return null;
        return kind switch
        {
            < 0.4 => null,
            < 0.7 => node == 0 ? null : new SimulatedRead(ReadConsistency.Linearizable, node),
            _ => new SimulatedRead(ReadConsistency.Lease, bound < 0.5 ? 0 : node),
        };
    }
}
