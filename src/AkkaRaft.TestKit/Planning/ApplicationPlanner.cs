namespace AkkaRaft.TestKit.Planning;

/// <summary>Plans what the application in a node's process does: local calls, failing handlers and CPU load.</summary>
internal sealed class ApplicationPlanner(SimulationRandom random, int nodes, int clients, TimeSpan duration)
    : Planner(random, nodes, duration)
{
    /// <summary>Each kind occurs in half of the seeds.</summary>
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

    public IEnumerable<PlannedAction> HandlerFailures() => Times(300.Milliseconds(), 4.Seconds())
        .Select(at => AtAnyNode(at, nameof(SimulatedCluster.FailNextHandler), of => of.FailNextHandler));

    public IEnumerable<PlannedAction> HandlerStops() =>
        from at in Times(100.Milliseconds(), 2.Seconds())
        let node = AnyNode()
        let access = Random.Pick(1, 2, 3, 5, 8, 13)
        select Random.Chance(0.6)
            ? Of(at, $"StopNextHandler(cluster.Leader ?? 1, {access})",
                cluster => cluster.StopNextHandler(cluster.Leader ?? 1, access))
            : Of(at, $"StopNextHandler({node}, {access})", cluster => cluster.StopNextHandler(node, access), node);

    public IEnumerable<PlannedAction> Hangs() => Times(1.Seconds(), 15.Seconds())
        .Select(at => AtAnyNode(at, nameof(SimulatedCluster.HangStateMachine), of => of.HangStateMachine));

    public IEnumerable<PlannedAction> BusyPeriods() =>
        from at in Times(100.Milliseconds(), 3.Seconds())
        let time = Milliseconds(100, 4000)
        select Of(at, $"KeepBusy({CodeText.Of(time)})", cluster => cluster.KeepBusy(time));

    // A few clients that wait for each other then reach their timeouts, which begin at 150 ms, or their retry interval.
    public IEnumerable<PlannedAction> SlowHandlers() =>
        from at in Times(500.Milliseconds(), 8.Seconds())
        let command = Random.Pick(2, 40, 150, 600).Milliseconds()
        let query = Random.Pick(2, 40, 150, 1200).Milliseconds()
        let time = Milliseconds(500, 4000)
        select Of(at, $"SlowHandlers({CodeText.Of(command)}, {CodeText.Of(query)}, {CodeText.Of(time)})",
            cluster => cluster.SlowHandlers(command, query, time));

    public IEnumerable<PlannedAction> FalseAlarms() => new AlarmPlanner(Random, Nodes, Duration).Plan();

    PlannedAction AtAnyNode(TimeSpan at, string method, Func<SimulatedCluster, Action<int>> fault)
    {
        var node = AnyNode();
        return Random.Chance(0.4)
            ? Of(at, $"{method}(cluster.Leader ?? 1)", cluster => fault(cluster)(cluster.Leader ?? 1))
            : Of(at, $"{method}({node})", cluster => fault(cluster)(node), node);
    }

    // At the leader, commands stay within the process. At a follower, the queries of a transactional machine do.
    PlannedAction MoveClient(TimeSpan at)
    {
        var (client, node) = (Random.Between(1, clients), Random.Between(0, Nodes));
        return Random.Chance(0.4)
            ? new PlannedAction(at, $"cluster.MoveClientToLeader({client});",
                cluster => cluster.MoveClientToLeader(client)) { MovedClient = client }
            : new PlannedAction(at, $"cluster.MoveClient({client}, node: {node});",
                cluster => cluster.MoveClient(client, node)) { MovedClient = client, Nodes = [node] };
    }

    // Around the clients' retry interval of one second.
    PlannedAction Stall(TimeSpan at)
    {
        var (node, time) = (AnyNode(), Milliseconds(300, 3000));
        return Random.Chance(0.6)
            ? Of(at, $"StallLeaderStateMachine({CodeText.Of(time)})", cluster => cluster.StallLeaderStateMachine(time))
            : Of(at, $"StallStateMachine({node}, {CodeText.Of(time)})",
                cluster => cluster.StallStateMachine(node, time), node);
    }

    IEnumerable<TimeSpan> Times(TimeSpan min, TimeSpan max)
    {
        for (var at = Random.Between(min, max); at < Duration; at += Random.Between(min, max)) yield return at;
    }
}
