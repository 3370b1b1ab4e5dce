namespace AkkaRaft.Simulation.Tests.Watching;

/// <summary>A simulated cluster of three that node 1 leads, with watchers that do not renew their queries.</summary>
internal sealed class WatchedGroup : ClusterDriver
{
    public const int Remote = 0;
    public const int LeaderNode = 1;
    public const int Follower = 2;

    public WatchedGroup(ClusterOptions options, Action<SimulatedCluster>? beforeStart = null)
    {
        Cluster = new SimulatedCluster(1, options with { Clients = 2 });
        beforeStart?.Invoke(Cluster);
        Cluster.Start();
        Lead(LeaderNode);
        Cluster.RunFor(2.Seconds());
    }

    public WatchedGroup(Func<RaftStateMachine> machine)
        : this(new ClusterOptions { StateMachine = machine })
    {
    }

    public override SimulatedCluster Cluster { get; }

    /// <summary>Starts a watcher in a node's process, or in that of a client, and waits for its first answer.</summary>
    public Watcher<T> Watch<T>(IRaftQuery<T> query, int at = Remote, TimeSpan readingTime = default,
        bool renews = false)
    {
        var (host, client) = at == Remote
            ? (Cluster.World.Clients[0].Host, Cluster.World.Clients[0].Client)
            : (Cluster.AllNodes[at - 1].Host!, Cluster.AllNodes[at - 1].Group!.Client);
        if (!renews) client.Watches.Renewal = Timeout.InfiniteTimeSpan;

        var watcher = new Watcher<T>(host, client, query, readingTime);
        RunUntil(() => watcher.Answers.Count > 0 || watcher.Error is not null);
        Cluster.RunFor(50.Milliseconds());
        return watcher;
    }

    /// <summary>Applies commands, each followed by less time than a heartbeat or a poll would need.</summary>
    public void Write(params IEnumerable<object> commands)
    {
        foreach (var command in commands)
        {
            Cluster.SendUntilDone(command, client: 2).Result!.Outcome.ShouldBe(OperationOutcome.Done);
            Cluster.RunFor(30.Milliseconds());
        }
    }
}
