namespace AkkaRaft.Tests.Groups;

public sealed class DivergenceTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>With 300 rows the search for the key takes two rounds.</summary>
    [Theory, InlineData(true), InlineData(false), Slow]
    public async Task It_is_found_in_the_background_with_its_key_and_ended_by_a_resync(bool atLeader)
    {
        await using var cluster = new LocalCluster(3, more: "akka.raft.state-check-interval = 200ms");
        var client = await cluster.StartAll<Bank>();
        await Task.WhenAll(Enumerable.Range(100, 300).Select(n => client.Propose(new Open($"{n}", n), Patience)));
        await Eventually.Holds("equal replicas", () => client.Verify(), check => check.AreAllEqual);
        var leader = int.Parse((await client.FindLeader()).Node.Value, CultureInfo.InvariantCulture);
        var odd = atLeader ? leader : (leader % 3) + 1;
        var (wrong, right) = (NodeId.Parse($"{odd}"), NodeId.Parse($"{(odd % 3) + 1}"));

        var slip = await client.ProposeDetailed(new Slip("377x", PortOf(cluster, odd)), Patience);

        foreach (var group in cluster.Groups.Values)
        {
            var found = (await Eventually.Holds("an alarm",
                async () => (await group.GetStatus()).StateCheck.Divergence, found => found is not null))!;
            (found.Table, found.Key, found.Replicas[1].Single()).ShouldBe(("accounts", "\"377x\"", wrong));
            slip.Index.Value.ShouldBeInRange(found.After.Value + 1, found.Index.Value);
        }

        (await cluster.Groups[1].Diagnose()).OddNodes.Findings
            .ShouldContain(found => found.Cause == RaftCause.StateDiverged);

        await client.Resync(wrong, right, cluster.FileNamed("old.backup"), Patience);

        await Eventually.Holds("equal replicas", () => client.Verify(), check => check.AreAllEqual);
        await Eventually.Holds("the alarm's end",
            async () => (await cluster.Groups[odd].GetStatus()).StateCheck.Divergence is null);
        using var old = RaftStoredData.Open(cluster.FileNamed("old.backup"));
        (await old.Rows().SingleAsync(row => row.Key == "\"377x\"")).Value.ShouldBe("1");

        await cluster.Stop(odd);
        client = cluster.Start<Bank>(odd).Client;
        await Eventually.Holds("equal replicas after a restart", () => client.Verify(Patience),
            check => check.AreAllEqual);
    }

    [Fact, Slow]
    public async Task A_member_that_is_down_or_has_other_tables_is_skipped_and_no_alarm()
    {
        await using var cluster = new LocalCluster(3);
        var client = await cluster.StartAll<Bank>();
        await cluster.Stop(3);
        await client.Propose(new Open("ann", 1), Patience);

        var check = await client.Verify(Patience);
        (check.Divergence, check.Skipped.Single().Reason).ShouldBe((null, "did not answer"));

        cluster.Start<LargerBank>(3);
        check = await Eventually.Holds("its answer", () => client.Verify(Patience),
            check => check.Skipped is [var only] && only.Reason.Contains("not comparable", StringComparison.Ordinal));
        check.Divergence.ShouldBeNull();
    }

    [Fact, Slow]
    public async Task A_member_that_was_away_is_checked_also_in_an_idle_group()
    {
        await using var cluster = new LocalCluster(3, more: "akka.raft.state-check-interval = 200ms");
        var client = await cluster.StartAll<Bank>();
        await cluster.Stop(3);
        await client.Propose(new Slip("ann", PortOf(cluster, 3)), Patience);
        (await client.Verify(Patience)).Divergence.ShouldBeNull();

        var late = cluster.Start<Bank>(3);

        await Eventually.Holds("an alarm", async () => (await late.GetStatus()).StateCheck.Divergence is not null);
    }

    [Fact, Slow]
    public async Task Different_initial_values_of_a_cell_are_a_divergence()
    {
        await using var cluster = new LocalCluster(2);
        var client = await cluster.StartAll<RandomStart>();

        var check = await Eventually.Holds("both nodes", () => client.Verify(), check => check.Skipped.Count == 0);

        check.Divergence!.Table.ShouldBe("seed");
    }

    [Fact, Slow]
    public async Task Fields_are_compared_on_request()
    {
        await using var cluster = new LocalCluster(2);
        var client = await cluster.StartAll<Tally>();
        await client.Propose<long>(new Increase(1), Patience);

        await Eventually.Holds("equal replicas", () => client.Verify(), check => check.AreAllEqual);
    }

    [Fact]
    public async Task Another_cluster_draws_other_ids()
    {
        await using var one = new LocalCluster(1);
        await using var other = new LocalCluster(1);

        var first = await (await one.StartAll<Bank>()).ProposeDetailed(new Draw(), Patience);
        var second = await (await other.StartAll<Bank>()).ProposeDetailed(new Draw(), Patience);

        second.Index.ShouldBe(first.Index);
        second.Value.ShouldNotBe(first.Value);
    }

    static int PortOf(LocalCluster cluster, int node) =>
        int.Parse(cluster.AddressOf(node).Split(':')[1], CultureInfo.InvariantCulture);

    public sealed class RandomStart : TableStateMachine
    {
        public RandomStart() => Cell("seed", Guid.NewGuid());
    }

    public sealed class LargerBank : Bank
    {
        public LargerBank() => Table<int, int>("more");
    }
}
