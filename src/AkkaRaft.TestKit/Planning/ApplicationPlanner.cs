namespace AkkaRaft.TestKit.Planning;

/// <summary>What the application in a node's process does: it calls the group, and its handlers are slow.</summary>
internal sealed class ApplicationPlanner(SimulationRandom random, int nodes, int clients, TimeSpan duration)
{
    /// <summary>Each list is an episode. The swarm draws each kind for half of the seeds.</summary>
    public IEnumerable<IReadOnlyList<PlannedAction>> Plan(FaultKinds kinds)
    {
        if (random.Chance(0.5) && (kinds & FaultKinds.LocalClients) != 0)
        {
            foreach (var at in Times(100.Milliseconds(), 2.Seconds())) yield return [MoveClient(at)];
        }

        if (random.Chance(0.5) && (kinds & FaultKinds.SlowStateMachine) != 0)
        {
            foreach (var at in Times(1.Seconds(), 8.Seconds())) yield return [Stall(at)];
        }
    }

    // Mostly to the leader: only there do commands stay within the process.
    PlannedAction MoveClient(TimeSpan at)
    {
        var (client, node) = (random.Between(1, clients), random.Between(0, nodes));
        return random.Chance(0.7)
            ? new PlannedAction(at, $"cluster.MoveClientToLeader({client});",
                cluster => cluster.MoveClientToLeader(client)) { MovedClient = client }
            : new PlannedAction(at, $"cluster.MoveClient({client}, node: {node});",
                cluster => cluster.MoveClient(client, node)) { MovedClient = client, Nodes = [node] };
    }

    // Around the clients' retry interval of one second.
    PlannedAction Stall(TimeSpan at)
    {
        var (node, time) = (random.Between(1, nodes), random.Between(300, 3000).Milliseconds());
        return random.Chance(0.6)
            ? new PlannedAction(at, $"cluster.StallLeaderStateMachine({CodeText.Of(time)});",
                cluster => cluster.StallLeaderStateMachine(time))
            : new PlannedAction(at, $"cluster.StallStateMachine({node}, {CodeText.Of(time)});",
                cluster => cluster.StallStateMachine(node, time)) { Nodes = [node] };
    }

    IEnumerable<TimeSpan> Times(TimeSpan min, TimeSpan max)
    {
        for (var at = random.Between(min, max); at < duration; at += random.Between(min, max)) yield return at;
    }
}
