namespace AkkaRaft.TestKit.Planning;

/// <summary>What the application in a node's process does: it calls the group, and its handlers fail.</summary>
internal sealed class ApplicationPlanner(SimulationRandom random, int nodes, int clients, TimeSpan duration)
    : Planner(random, nodes, duration)
{
    /// <summary>The swarm draws each kind for half of the seeds.</summary>
    public IEnumerable<IReadOnlyList<PlannedAction>> Plan(FaultKinds kinds)
    {
        if (Random.Chance(0.5) && (kinds & FaultKinds.LocalClients) != 0)
        {
            foreach (var at in Times(100.Milliseconds(), 2.Seconds())) yield return [MoveClient(at)];
        }

        if (Random.Chance(0.5) && (kinds & FaultKinds.SlowStateMachine) != 0)
        {
            foreach (var at in Times(1.Seconds(), 8.Seconds())) yield return [Stall(at)];
        }
    }

    /// <inheritdoc cref="Plan(FaultKinds)" />
    public IEnumerable<IReadOnlyList<PlannedAction>> Plan(MachineFaults faults)
    {
        if (Random.Chance(0.5) && faults.HasFlag(MachineFaults.HandlerThrowsOnce))
        {
            foreach (var at in Times(300.Milliseconds(), 4.Seconds()))
                yield return [AtAnyNode(at, nameof(SimulatedCluster.FailNextHandler), of => of.FailNextHandler)];
        }

        if (Random.Chance(0.5) && faults.HasFlag(MachineFaults.Hang))
        {
            foreach (var at in Times(1.Seconds(), 15.Seconds()))
                yield return [AtAnyNode(at, nameof(SimulatedCluster.HangStateMachine), of => of.HangStateMachine)];
        }
    }

    /// <summary>With the default timeout, few hangs would be noticed while other faults are still on.</summary>
    public static IEnumerable<PlannedSetting> Settings(ulong seed, MachineFaults faults) =>
        faults.HasFlag(MachineFaults.Hang) && new SimulationRandom(seed, "stall settings").Chance(0.7)
            ? [new("WithStallTimeout(500.Milliseconds())", s => s.WithStallTimeout(500.Milliseconds()))]
            : [];

    PlannedAction AtAnyNode(TimeSpan at, string method, Func<SimulatedCluster, Action<int>> fault)
    {
        var node = Random.Between(1, Nodes);
        return Random.Chance(0.4)
            ? new PlannedAction(at, $"cluster.{method}(cluster.Leader ?? 1);",
                cluster => fault(cluster)(cluster.Leader ?? 1))
            : Of(at, $"{method}({node})", cluster => fault(cluster)(node), node);
    }

    // Mostly to the leader: only there do commands stay within the process.
    PlannedAction MoveClient(TimeSpan at)
    {
        var (client, node) = (Random.Between(1, clients), Random.Between(0, Nodes));
        return Random.Chance(0.7)
            ? new PlannedAction(at, $"cluster.MoveClientToLeader({client});",
                cluster => cluster.MoveClientToLeader(client)) { MovedClient = client }
            : new PlannedAction(at, $"cluster.MoveClient({client}, node: {node});",
                cluster => cluster.MoveClient(client, node)) { MovedClient = client, Nodes = [node] };
    }

    // Around the clients' retry interval of one second.
    PlannedAction Stall(TimeSpan at)
    {
        var (node, time) = (Random.Between(1, Nodes), Random.Between(300, 3000).Milliseconds());
        return Random.Chance(0.6)
            ? new PlannedAction(at, $"cluster.StallLeaderStateMachine({CodeText.Of(time)});",
                cluster => cluster.StallLeaderStateMachine(time))
            : Of(at, $"StallStateMachine({node}, {CodeText.Of(time)})",
                cluster => cluster.StallStateMachine(node, time), node);
    }

    IEnumerable<TimeSpan> Times(TimeSpan min, TimeSpan max)
    {
        for (var at = Random.Between(min, max); at < Duration; at += Random.Between(min, max)) yield return at;
    }
}
