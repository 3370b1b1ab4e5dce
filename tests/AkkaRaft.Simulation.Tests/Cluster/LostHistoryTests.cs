namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>No configuration names these nodes' storage: their entries decide whose replicas they can be.</summary>
public sealed class LostHistoryTests
{
    /// <summary>It was removed before the majority was lost, and has other entries under the same indexes.</summary>
    [Theory, Trait("RaftBug", "B71"), InlineData(false), InlineData(true)]
    [Trait("Category", "Properties"), Slow]
    public void A_node_with_data_of_the_lost_history_is_not_a_replica_of_the_recovered_one(bool restarts)
    {
        for (var seed = 1ul; seed <= PropertyHunt.Seeds(3, 10); seed++)
        {
            using var cluster = Founded(seed);
            var survivor = CutOffFollower(cluster, 4);
            cluster.AddMember(4, learner: true);
            for (var i = 0; i < 40; i++) cluster.SendUntilDone(new AddLine($"old{i}"), client: 1);
            cluster.RunUntil(new Condition("node 4 has it", c => c.Leader is { } leader
                && c.StatusOf(4) is { } four && four.AppliedIndex >= c.StatusOf(leader)!.CommitIndex));
            cluster.RemoveMember(4);
            cluster.RunFor(3.Seconds());

            RecoverAlone(cluster, survivor, alsoDown: restarts ? [4] : []);
            if (restarts) cluster.Restart(4);
            cluster.AddMember(4);

            cluster.RunUntil(new Condition("node 4 has stopped", c => c.StatusOf(4) is null));
            cluster.RunUntil(Is(4, RaftMemberRole.Learner));
            cluster.SendUntilDone(new AddLine("without node 4"), client: 2);

            cluster.StartAnew(4);
            cluster.RunUntil(Is(4, RaftMemberRole.Voter));
            cluster.SendUntilDone(new AddLine("with node 4"), client: 2);
            cluster.RunUntil(Applied(4, survivor));
        }
    }

    /// <summary>The old entries do not mention the recovery.</summary>
    [Theory, InlineData(1000), InlineData(25)]
    [Trait("Category", "Properties"), Slow]
    public void A_newcomer_that_starts_again_in_the_middle_of_the_old_entries_goes_on(int snapshotEntries)
    {
        for (var seed = 1ul; seed <= PropertyHunt.Seeds(5, 10); seed++)
        {
            using var cluster = Founded(seed, snapshotEntries);
            for (var i = 0; i < 40; i++) cluster.SendUntilDone(new AddLine($"old{i}"), client: 1);
            cluster.RunUntil(Conditions.Converged);
            var survivor = CutOffFollower(cluster);
            RecoverAlone(cluster, survivor, alsoDown: []);
            cluster.AddMember(4);

            // With nothing yet, some old entries, an old snapshot, or everything.
            for (var crashes = 0; crashes < 6; crashes++)
            {
                cluster.RunFor(TimeSpan.FromMilliseconds(1 + (seed * 7 % 40)));
                cluster.Crash(4);
                cluster.Restart(4);
            }

            cluster.RunUntil(Is(4, RaftMemberRole.Voter));
            cluster.SendUntilDone(new AddLine("two"), client: 2);
            cluster.RunUntil(Applied(4, survivor));
        }
    }

    /// <summary>While it catches up, it receives the configuration of the first of two recoveries.</summary>
    [Theory, InlineData(1000), InlineData(10)]
    public void A_newcomer_that_the_lost_history_names_belongs_to_who_feeds_it(int snapshotEntries)
    {
        using var cluster = Founded(seed: 1, snapshotEntries);
        cluster.RecoverFrom(2, 1);
        cluster.RunUntil(Conditions.Leads(2));
        cluster.StartAnew(1);
        cluster.RunUntil(new Condition("node 1 waits", c => c.StatusOf(1) is not null));
        cluster.SetDiskFaults(1, DiskFaults.None with
        {
            LatencyMin = 200.Milliseconds(),
            LatencyMax = 200.Milliseconds(),
            CrashKeepsWhole = 0,
            CrashKeepsPrefix = 0,
        });
        cluster.RunUntil(new Condition("the log names its storage", c =>
            c.StatusOf(2)!.Configuration is { IsCommitted: true } now
                && now.Find(new NodeId("1"))?.Storage is not null));

        cluster.RecoverFrom(2, 1);

        cluster.RunUntil(Is(1, RaftMemberRole.Voter));
        cluster.SendUntilDone(new AddLine("two"), client: 2);
        cluster.RunUntil(Applied(1, 2));
    }

    static SimulatedCluster Founded(ulong seed, int snapshotEntries = 10)
    {
        var cluster = new SimulatedCluster(seed, new ClusterOptions
        {
            Nodes = 3,
            Spares = 1,
            Clients = 2,
            StateMachine = () => new Journaled(),
            Settings = settings => settings.WithSnapshotEntries(snapshotEntries).WithSnapshotTrailingEntries(0)
                .WithAppendMaxEntries(2),
        });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        cluster.SendUntilDone(new AddLine("founded"), client: 1);
        cluster.RunFor(3.Seconds());
        return cluster;
    }

    static int CutOffFollower(SimulatedCluster cluster, params int[] with)
    {
        var survivor = new[] { 1, 2, 3 }.First(node => node != cluster.Leader);
        cluster.Partition([.. new[] { 1, 2, 3 }.Where(node => node != survivor), .. with], [survivor]);
        return survivor;
    }

    static void RecoverAlone(SimulatedCluster cluster, int survivor, int[] alsoDown)
    {
        foreach (var node in new[] { 1, 2, 3 }.Concat(alsoDown)) cluster.Crash(node);
        cluster.Heal();
        cluster.Recover(survivor, survivor);
        cluster.Restart(survivor);
        cluster.RunUntil(new Condition("the survivor leads", c => c.Leader == survivor));
        cluster.SendUntilDone(new AddLine("recovered"), client: 2);
    }

    static Condition Is(int node, RaftMemberRole role) => new($"node {node} is a {role}", c => c.Leader is { } leader
        && c.StatusOf(leader)!.Configuration is { IsCommitted: true } now
        && now.Find(new NodeId($"{node}"))?.Role == role);

    static Condition Applied(int node, int other) => new($"node {node} has it", c =>
        c.StatusOf(node) is { } one && c.StatusOf(other) is { } two && one.AppliedIndex == two.AppliedIndex);
}
