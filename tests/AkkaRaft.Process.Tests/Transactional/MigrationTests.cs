namespace AkkaRaft.Process.Tests.Transactional;

public sealed class MigrationTests(ITestOutputHelper output) : ClusterTest(output)
{
    const int Members = 20_000;

    // What each visitor was told last. Each one visits as another member.
    readonly MemberView[] _acknowledged = [.. Enumerable.Repeat(new MemberView(0, null), 4)];

    [Fact, Slow]
    public Task A_failing_migration_is_rolled_back_and_corrected_under_load() => WithFolder(async folder =>
    {
        await using var cluster = new PaymentsCluster(folder);
        await cluster.Start(nameof(FirstClub), PaymentsCluster.Nodes);
        await cluster.Client.Propose(new Enroll(0, Members), Patience);
        using var end = new CancellationTokenSource();
        var load = Task.WhenAll(_acknowledged.Select((_, member) => KeepVisiting(cluster.Client, member, end.Token)));
        try
        {
            await Roll(nameof(FailingClub), "3");
            await Reports(cluster, "already has the key");
            (await cluster.RunTool("status")).ShouldContain("the step of version 2 has failed");
            await Serves(load);
            _acknowledged.ShouldAllBe(view => view.Badge == null);

            await Roll(nameof(FirstClub), "3");
            await Roll(nameof(CorrectedClub), PaymentsCluster.Nodes);
            await Eventually.Holds("the migration", () => Statuses(cluster),
                all => all.All(status => status.Upgrade?.MachineVersion == 2));
            await Serves(load);
        }
        finally
        {
            await end.CancelAsync();
        }

        await load;
        foreach (var node in PaymentsCluster.Nodes)
        {
            var there = new ReadOptions { From = ReadFrom.Node(NodeId.Parse(node)) };
            (await cluster.Client.Query(new CountMigrated(), there, Patience)).ShouldBe(Members);
            foreach (var (member, told) in _acknowledged.Index())
                (await cluster.Client.Query(new ShowMember(member), there, Patience)).ShouldBe(told);
        }

        await Patiently.ReplicasAreEqual(cluster.Client, Patience);

        async Task Roll(string build, params string[] nodes)
        {
            foreach (var node in nodes)
            {
                await cluster.Stop(node);
                await cluster.Start(build, node);
                await Serves(load);
            }
        }
    });

    [Fact, Slow]
    public Task A_step_that_crashes_takes_down_one_node_at_a_time_and_only_twice() => WithFolder(async folder =>
    {
        await using var cluster = new PaymentsCluster(folder);
        await cluster.Start(nameof(FirstClub), PaymentsCluster.Nodes);
        await cluster.Client.Propose(new Enroll(0, 1), Patience);
        await cluster.Kill(PaymentsCluster.Nodes);
        foreach (var node in PaymentsCluster.Nodes) cluster.Launch(node, nameof(OverflowingClub));

        for (var death = 1; death <= 2; death++) cluster.Launch(await NextDeath(), nameof(OverflowingClub));

        await Reports(cluster, "two nodes have died in its steps");
        await cluster.RunTool("holds release build");
        await NextDeath();

        async Task<string> NextDeath()
        {
            await Task.WhenAny(PaymentsCluster.Nodes.Select(node => cluster[node].Exited)).WaitAsync(Patience);
            var dead = PaymentsCluster.Nodes.Single(node => cluster[node].Exited.IsCompleted);
            cluster[dead].Errors.Lines.ShouldContain("Stack overflow.");
            return dead;
        }
    });

    static Task<RaftStatus[]> Statuses(PaymentsCluster cluster) =>
        Task.WhenAll(PaymentsCluster.Nodes.Select(node => cluster.Client.GetStatus(NodeId.Parse(node), Patience)));

    static async Task Reports(PaymentsCluster cluster, string problem) => await Eventually.Holds(problem,
        () => Statuses(cluster), all => all.Any(one => $"{one.Machine}".Contains(problem, StringComparison.Ordinal)));

    // No command may fail, none may be lost or repeated, and a badge never changes.
    async Task KeepVisiting(RaftClient client, int member, CancellationToken end)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!end.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None))
        {
            var before = _acknowledged[member];
            var told = await client.Propose(new Visit(member), 2 * Patience, CancellationToken.None);
            told.ShouldBe(new MemberView(before.Visits + 1, before.Badge ?? told.Badge));
            _acknowledged[member] = told;
        }
    }

    async Task Serves(Task load)
    {
        MemberView[] before = [.. _acknowledged];
        await Eventually.Holds("new visits",
            () => load.IsCompleted || before.Zip(_acknowledged, (then, now) => now.Visits - then.Visits).Min() >= 5);
        if (load.IsCompleted) await load;
    }
}
