namespace AkkaRaft.TestKit.Planning;

/// <summary>
/// Plans one family of faults from its own random stream, so that other families of a seed do not depend on it. A plan
/// consists of episodes: lists of actions that shrinking removes together, such as a crash and its restart.
/// </summary>
internal abstract class Planner(SimulationRandom random, int nodes, TimeSpan duration)
{
    protected SimulationRandom Random => random;

    protected int Nodes => nodes;

    protected TimeSpan Duration => duration;

    /// <summary><paramref name="call"/> is the C# text of <paramref name="run"/>, after <c>cluster.</c></summary>
    protected static PlannedAction Of(TimeSpan at, string call, Action<SimulatedCluster> run, params int[] nodes) =>
        new(at, $"cluster.{call};", run) { Nodes = nodes };

    protected static PlannedAction Crash(TimeSpan at, int node) =>
        Of(at, $"Crash({node})", cluster => cluster.Crash(node), node);

    protected static PlannedAction Restart(TimeSpan at, int node) =>
        Of(at, $"Restart({node})", cluster => cluster.Restart(node), node);

    protected static PlannedAction Pause(TimeSpan at, int node) =>
        Of(at, $"Pause({node})", cluster => cluster.Pause(node), node);

    protected static PlannedAction Resume(TimeSpan at, int node) =>
        Of(at, $"Resume({node})", cluster => cluster.Resume(node), node);

    protected static PlannedAction Isolate(TimeSpan at, int node) =>
        Of(at, $"Isolate({node})", cluster => cluster.Isolate(node), node);

    protected static PlannedAction Heal(TimeSpan at) => Of(at, "Heal()", cluster => cluster.Heal());

    protected int AnyNode() => random.Between(1, nodes);

    /// <summary>A random share of the run's duration.</summary>
    protected TimeSpan Share(double min, double max) => duration * (min + ((max - min) * random.Fraction()));

    protected TimeSpan Milliseconds(int min, int max) => random.Between(min, max).Milliseconds();
}
