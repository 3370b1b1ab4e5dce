namespace AkkaRaft.Tests.Groups;

/// <summary>A node reports the rows that its build cannot read, although no request has needed them.</summary>
[Slow]
public sealed class UnreadableRowsTests
{
    static readonly TimeSpan Patience = DeployedGroup.Patience;

    [Theory, InlineData("memory"), InlineData("disk")]
    public async Task A_follower_names_a_row_from_the_log_or_a_snapshot_until_it_is_gone(string store)
    {
        await using var group = await WithOtherFollower<Narrow>($"akka.raft.table-store = {store}");

        await group.Client.Propose(new Fill(Rows: 2000, LargeAt: 1500));

        await Reports(group, 3, "In \"stock\", at key 1500");
        var finding = (await group.Client.Diagnose()).OddNodes.Findings
            .Where(one => one.Cause == RaftCause.MachineUnhealthy).ShouldHaveSingleItem();
        finding.Evidence[0].Node.ShouldBe(new NodeId("3"));
        finding.Evidence[0].Fact.ShouldContain(nameof(Narrow.Pieces));

        await (await group.Deploy(3, () => new Stock<Narrow>(null))).WhenReady;
        await Reports(group, 3, "at key 1500");

        await group.Client.Propose(new Discard(1500));
        await Eventually.Holds("the node recovers",
            async () => (await group.Cluster.Groups[3].GetStatus()).Machine == RaftMachineStatus.Healthy, Patience);
    }

    [Fact]
    public async Task In_a_large_table_the_last_write_and_a_row_that_failed_a_request_come_first()
    {
        const int Rows = 100_000;
        await using var group = await WithOtherFollower<Narrow>();
        await group.Client.Propose(new Fill(Rows, LargeAt: Rows - 2));
        await group.Client.Propose(new Fill(Rows: 1, LargeAt: Rows, From: Rows));

        await Reports(group, 3, $"at key {Rows}");
        await group.Client.Propose(new Discard(Rows));
        await Should.ThrowAsync<TooStaleException>(
            group.Cluster.Groups[3].Query(new Describe(Rows - 2), new ReadOptions { From = ReadFrom.LocalNode }));

        await Reports(group, 3, $"at key {Rows - 2}");
    }

    [Fact]
    public async Task A_follower_applies_entries_and_stops_while_decoding_hangs()
    {
        await using var group = await WithOtherFollower<Hanging>("akka.raft.state-check = off");
        try
        {
            await group.Client.Propose(new Fill(Rows: 1, LargeAt: 0));
            await Hanging.Entered.Task.WaitAsync(Patience);

            await group.Client.Propose(new Fill(Rows: 5, LargeAt: 0));

            var committed = (await group.Cluster.Groups[1].GetStatus()).CommitIndex;
            await Eventually.Holds("the follower applies the command",
                async () => (await group.Cluster.Groups[3].GetStatus()).AppliedIndex >= committed, Patience);
            await group.Cluster.Stop(3).WaitAsync(Patience);
        }
        finally
        {
            Hanging.Released.SetResult();
        }
    }

    static async Task<DeployedGroup> WithOtherFollower<TRow>(string more = "")
    {
        var group = new DeployedGroup(3, $"akka.raft.max-payload-size = 16MiB\n{DeployedGroup.AnySchema}\n{more}");
        foreach (var node in new[] { 1, 2 }) await group.Deploy(node, () => new Stock<Wide>(count => new Wide(count)));
        await group.Deploy(3, () => new Stock<TRow>(null));
        await group.Cluster.Lead(1);
        return group;
    }

    // A healthy condition keeps the node ready, while the trouble makes the state check Degraded.
    static Task Reports(DeployedGroup group, int node, string text) => Eventually.Holds($"a report with {text}",
        async () => (await group.Cluster.Groups[node].GetStatus()).Machine,
        machine => machine is { Condition: RaftMachineCondition.Healthy, Trouble: { } why } && why.Contains(text),
        Patience);

    sealed record Fill(int Rows, int LargeAt, int From = 0) : IRaftCommand<int>;

    sealed record Discard(int Key) : IRaftCommand<bool>;

    sealed record Describe(int Key) : IRaftQuery<string>;

    sealed record Wide(long Pieces);

    sealed record Narrow(int Pieces);

    sealed record Hanging(long Pieces)
    {
        public static readonly TaskCompletionSource Entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        public static readonly TaskCompletionSource Released = new();

        // It runs because the stored rows lack this member.
        public bool HasWaited { get; init; } = Pieces == long.MaxValue && Wait();

        static bool Wait()
        {
            Entered.TrySetResult();
            return Released.Task.Wait(Timeout.Infinite);
        }
    }

    /// <summary>Without a way to make rows, it leaves that command to a node with the other build.</summary>
    sealed class Stock<TRow> : TransactionalStateMachine
    {
        public Stock(Func<long, TRow>? make)
        {
            var stock = Table<int, TRow>("stock");
            Command((Discard discard) => stock.Remove(discard.Key));
            Query((Describe query) => $"{stock[query.Key]}");
            if (make is null) return;
            Command((Fill fill) =>
            {
                foreach (var key in Enumerable.Range(fill.From, fill.Rows))
                    stock[key] = make(key == fill.LargeAt ? long.MaxValue : key);
                return stock.Count;
            });
        }
    }
}
