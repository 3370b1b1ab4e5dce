namespace AkkaRaft.Simulation.Tests.Kernel;

/// <summary>Other tests must not run beside: their work in the thread pool would count as a leak.</summary>
[Collection(Alone.Name)]
public sealed class LeakTests
{
    const string Culprit = "n1/system/raft-default/node/machine";
    const int MaxRuns = 20;

    [Fact]
    public void Work_that_comes_back_from_another_thread_ends_the_run() =>
        Failing(self =>
        {
            var thread = new Thread(() => self.Tell("from elsewhere"));
            thread.Start();
            thread.Join();
        }, watch: false).ShouldContain("foreign thread");

    [Fact]
    public void Work_that_is_given_to_the_thread_pool_ends_a_watched_run_and_names_the_actor()
    {
        // The test runner's work in the thread pool may count as an actor's. One undisturbed run is enough.
        var failures = new List<string>();
        do failures.Add(Failing(_ => Leak(), watch: true));
        while (failures.Count < MaxRuns && !failures[^1].Contains(Culprit, StringComparison.Ordinal));
        failures[^1].ShouldContain(Culprit);

        // The pool counts pending and completed items, but not one that is running at the end of the step. So a
        // single item could be running just then, while one of the runner's has gone from pending to completed.
        static void Leak()
        {
            const int Items = 1000;
            var expected = ThreadPool.CompletedWorkItemCount + Items;
            for (var i = 0; i < Items; i++) ThreadPool.QueueUserWorkItem(_ => { });
            SpinWait.SpinUntil(() => ThreadPool.CompletedWorkItemCount >= expected, TimeSpan.FromMinutes(1));
        }
    }

    [Fact]
    public void A_message_between_hosts_that_does_not_pass_the_network_ends_the_run()
    {
        IActorRef? stranger = null;
        Failing(self => (stranger ??= self).Tell("past the network"), watch: false, nodes: 2)
            .ShouldContain("without the network");
    }

    /// <summary>A test of a service often runs beside a simulation, and its dashboard polls these clients.</summary>
    [Fact]
    public void A_dashboard_in_the_same_process_finds_no_simulated_client()
    {
        using var cluster = new SimulatedCluster(1, new ClusterOptions
            { StateMachine = () => new LeakingMachine(_ => { }) });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);

        RaftClient.OfThisProcess.Select(client => client.Channel.System.Name)
            .ShouldNotContain(cluster.World.ClientHosts[0].System!.Name);
    }

    static string Failing(Action<IActorRef> onApply, bool watch, int nodes = 1)
    {
        using var cluster = new SimulatedCluster(1, new ClusterOptions
            { Nodes = nodes, StateMachine = () => new LeakingMachine(onApply), WatchThreads = watch });
        cluster.Start();
        return Should.Throw<SimulationFailedException>(() =>
        {
            cluster.RunUntil(Conditions.LeaderElected);
            cluster.Propose(new AddLine("a"));
            cluster.RunUntil(Conditions.Converged);
            cluster.RunFor(1.Seconds());
        }).Message;
    }

    sealed class LeakingMachine : RaftStateMachine
    {
        public LeakingMachine(Action<IActorRef> onApply) => Command<AddLine>(_ => onApply(Self));
    }
}

[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class Alone
{
    public const string Name = "alone";
}
