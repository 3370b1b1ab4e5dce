namespace AkkaRaft.Tests.Groups;

/// <summary>Handlers that do not end by themselves, on real threads.</summary>
public sealed class StoppedHandlerTests
{
    static readonly TimeSpan Patience = DeployedGroup.Patience;

    [Fact, Slow]
    public async Task Canceling_a_query_or_a_long_query_ends_its_scan()
    {
        using var entered = new SemaphoreSlim(0);
        await using var group = await Start(1, "stall-timeout = 1h", () => entered.Release());

        // The third long query needs the thread of an earlier one.
        foreach (var query in (object[])[new Loop(), new Report(), new Report(), new Report()])
        {
            using var page = new CancellationTokenSource();
            var answer = group.Client.Query<int>(query, timeout: 10 * Patience, cancellationToken: page.Token);
            (await entered.WaitAsync(Patience)).ShouldBeTrue();
            await page.CancelAsync();
            await Should.ThrowAsync<OperationCanceledException>(answer);
        }

        (await group.Client.Propose(new Click())).ShouldBe(2);
    }

    [Theory, InlineData("memory"), InlineData("disk"), Slow]
    public async Task Endless_requests_fail_and_the_leader_goes_on(string store)
    {
        // Only a stall may move the leadership: neither a late heartbeat on a busy machine, nor rebalancing.
        await using var group = await Start(3, $"stall-timeout = 2s, table-store = {store}, "
            + "election-timeout-min = 5s, election-timeout-max = 10s, rebalance-after = 1h");
        var term = (await group.Cluster.Groups[1].GetStatus()).Term;

        (await Should.ThrowAsync<QueryFailedException>(group.Client.Query(new Loop())))
            .Message.ShouldContain("was stopped after");
        (await Recurse()).Message.ShouldContain("used up its stack");
        await Eventually.Holds("a pause of the recursion", Recurse, error => error.Message.Contains("paused its type"));
        (await Should.ThrowAsync<CommandFailedException>(group.Client.Propose(new Spin())))
            .Message.ShouldContain("was stopped after");

        (await group.Client.Propose(new Click())).ShouldBe(2);
        (await group.Cluster.Groups[1].GetStatus()).Term.ShouldBe(term);
        foreach (var text in (string[])[$"command {typeof(Spin)} was stopped", "used up its stack"])
            await Eventually.Holds(text, () => group.Warnings.Any(warning => warning.Contains(text)));

        Task<QueryFailedException> Recurse() =>
            Should.ThrowAsync<QueryFailedException>(group.Client.Query(new Recursion()));
    }

    [Fact, Slow]
    public async Task A_stopped_timer_is_held()
    {
        await using var group = await Start(1, "stall-timeout = 500ms");

        await group.Client.Propose(new SpinLater());

        await Eventually.Holds("a held timer", () => group.Cluster.Groups[1].GetStatus(),
            status => status.Actions.HeldTimers == 1, Patience);
        (await group.Client.Propose(new Click())).ShouldBe(2);
    }

    static async Task<DeployedGroup> Start(int nodes, string settings, Action? onLoop = null)
    {
        var group = new DeployedGroup(nodes, $"akka.raft {{ {settings} }}");
        for (var node = 1; node <= nodes; node++) await group.Deploy(node, () => new Clicks(onLoop));
        await group.Client.Propose(new Click());
        return group;
    }

    public sealed record Click : IRaftCommand<int>;

    public sealed record Spin : IRaftCommand<int>;

    public sealed record SpinLater;

    public sealed record Loop : IRaftQuery<int>;

    public sealed record Report : IRaftQuery<int>;

    public sealed record Recursion : IRaftQuery<int>;

    sealed class Clicks : TransactionalStateMachine
    {
        public Clicks(Action? onLoop)
        {
            var count = Cell("count", 0);
            Command((Click _) => ++count.Value);
            Command((Spin _) => (count.Value += 100) + Endless());
            Command((SpinLater _) => After(TimeSpan.Zero, "spin", new Spin()));
            Query((Loop _) => Endless());
            LongQuery((Report _) => Endless());
            Query((Recursion _) => Depth());

            int Endless()
            {
                onLoop?.Invoke();
                while (count.Value > 0) Thread.Yield();
                return 0;
            }

            // Large frames use up the stack long before the time limit.
            int Depth()
            {
                Span<byte> frame = stackalloc byte[16 * 1024];
                return count.Value > 0 ? Depth() + frame[count.Value] : 0;
            }
        }
    }
}
