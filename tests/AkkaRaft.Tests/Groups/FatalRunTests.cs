using System.Diagnostics.CodeAnalysis;

namespace AkkaRaft.Tests.Groups;

[Slow]
public sealed class FatalRunTests
{
    // Long election timeouts keep a busy machine from adding leaders that these tests do not count on.
    const string ShortStalls = "akka.raft { stall-timeout = 1s, election-timeout-min = 3s, election-timeout-max = 5s }";

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    readonly TaskCompletionSource _release = new();
    int _runs;

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_command_that_blocks_two_leaders_fails_and_the_third_serves(bool sessions)
    {
        // Without a session the outcome is rightly unknown if the client learns of the next leader before it has the
        // old one's refusal. That run shows nothing, and its leaders stay blocked.
        for (var run = 1; !await new FatalRunTests().BlocksTwoLeaders(sessions); run++) run.ShouldBeLessThan(5);
    }

    async Task<bool> BlocksTwoLeaders(bool sessions)
    {
        await using var cluster = new LocalCluster(3, more: ShortStalls);
        var own = await StartBlocking(cluster);
        await using var client = RaftClient.Create(cluster.SystemOf(1), own.Settings.WithSessions(sessions));
        try
        {
            var failed = await Record.ExceptionAsync(() => client.Propose(new Work("a"), Patience));
            if (failed is OutcomeUnknownException && !sessions) return false;

            failed.ShouldBeOfType<CommandFailedException>().Message.ShouldContain("Two leaders have died or hung");
            _runs.ShouldBe(2);
            (await client.Propose(new Schedule([]), Patience)).ShouldBeTrue();
            await Reports(cluster, status => status.Role == RaftRole.Leader,
                $"two nodes hang in the handler of command {typeof(Work)}");
            return true;
        }
        finally
        {
            _release.SetResult();
        }
    }

    [Fact]
    public async Task Leaders_that_are_deposed_in_a_handler_report_it_without_waiting_for_the_stall_timeout()
    {
        await using var cluster = new LocalCluster(3, more: $"{ShortStalls}\nakka.raft.stall-timeout = 2m");
        var client = await StartBlocking(cluster);
        try
        {
            await client.Propose(new Schedule(["sweep"]), Patience);
            var healthy = cluster.Groups.Values.Select(group => group.Settings.NodeId).ToList();
            foreach (var runs in new[] { 1, 2 })
            {
                await Eventually.Holds($"run {runs}", () => Volatile.Read(ref _runs) >= runs);
                healthy.Remove((await client.FindLeader(Patience)).Node);
                await client.TransferLeadership(healthy[0], Patience);
            }

            await Reports(cluster, status => status.Role == RaftRole.Leader, "two nodes hang");
        }
        finally
        {
            _release.SetResult();
        }
    }

    [Fact]
    public async Task A_periodic_timer_that_blocks_two_leaders_fires_again_when_their_runs_return()
    {
        await using var cluster = new LocalCluster(3, more: ShortStalls);
        var client = await StartBlocking(cluster);
        try
        {
            await client.Propose(new Schedule(["sweep", "sweep too"]), Patience);

            await Reports(cluster, status => status.Machine.Condition == RaftMachineCondition.Healthy,
                $"{typeof(Work)} for the timer \"sweep\"");
            await Should.ThrowAsync<CommandFailedException>(() => client.Propose(new Work("other"), Patience));
            _runs.ShouldBe(2, "no timer or command of that type may block the last node");
        }
        finally
        {
            _release.SetResult();
        }

        await Eventually.Holds("two firings", () => client.Query(new Done(), timeout: Patience), done => done >= 2);
        (await client.ListTimers().ToListAsync()).ShouldAllBe(timer => timer.State == RaftActionState.Pending);
    }

    [Fact]
    public async Task An_idempotency_key_that_blocks_two_leaders_is_accepted_when_their_runs_return()
    {
        await using var cluster = new LocalCluster(3, more: ShortStalls);
        var client = await StartBlocking(cluster);
        var command = new Work("a").WithIdempotencyKey("key");

        var refusal = await Record.ExceptionAsync(() => client.Propose(command, Patience));
        _release.SetResult();

        refusal.ShouldBeOfType<CommandFailedException>();
        await Eventually.Holds("the key to be accepted",
            async () => await Record.ExceptionAsync(() => client.Propose(command, Patience)) is null);
        (await client.Query(new Done(), timeout: Patience)).ShouldBe(1);
    }

    [Fact]
    public async Task After_three_fatal_runs_a_type_is_held_until_an_operator_resumes_it()
    {
        await using var cluster = new LocalCluster(1);
        var group = Start(cluster, 1, _ => throw new InsufficientMemoryException());
        // The first timer may stop the node before it has answered.
        _ = group.Propose(new Schedule([.. Enumerable.Range(0, 2000).Select(number => $"{number}")],
            Repeats: false), Patience);
        for (var stops = 1; stops <= 6; stops++)
        {
            await group.WhenStopped.WaitAsync(Patience);
            await cluster.Stop(1);
            group = Start(cluster, 1, stops < 6 ? _ => throw new InsufficientMemoryException() : _ => { });
        }

        (await Should.ThrowAsync<CommandFailedException>(() => group.Propose(new Work("new"), Patience)))
            .Message.ShouldContain("akkaraft holds release handlers");
        await Reports(cluster, status => status.Actions.HeldTimers == 2000,
            $"holds all commands of the same type as in the handler of command {typeof(Work)}");

        (await group.Client.ResumeTimers(RaftSelection.Held, Patience)).ShouldBe(2000);
        await Eventually.Holds("all firings", () => group.Query(new Done(), timeout: Patience), done => done == 2000);
        await Eventually.Holds("no trouble", () => group.GetStatus(), status => status.Machine.Trouble is null);
    }

    [Fact]
    [SuppressMessage("Usage", "CA2201", Justification = "The test cannot exhaust the memory of its own process.")]
    public async Task A_single_voter_holds_each_timer_that_has_run_out_of_memory_twice()
    {
        await using var cluster = new LocalCluster(1);
        List<string> failed = [];
        var group = Start(cluster, 1, _ => { });
        await group.Propose(new Schedule(["a", "b", "once"]), Patience);

        for (var start = 0; start <= 5; start++)
        {
            await cluster.Stop(1);
            group = Start(cluster, 1, name =>
            {
                if (name == "once" && failed.Contains(name)) return;
                failed.Add(name);
                throw new OutOfMemoryException();
            });
            if (start < 5) await group.WhenStopped.WaitAsync(Patience);
        }

        var before = await group.Query(new Done(), timeout: Patience);
        await Eventually.Holds("a firing", () => group.Query(new Done(), timeout: Patience), done => done > before);
        await Eventually.Holds("held timers", () => group.GetStatus(), status => status.Actions.HeldTimers == 2);
        failed.ShouldBe(["a", "a", "b", "b", "once"], ignoreOrder: true);
    }

    [Fact]
    [SuppressMessage("Usage", "CA2201", Justification = "The test cannot exhaust the memory of its own process.")]
    public async Task The_repeats_of_an_idempotency_key_from_other_clients_are_one_run()
    {
        await using var cluster = new LocalCluster(1);
        var command = new Work("a").WithIdempotencyKey("key");
        for (var start = 0; start < 2; start++)
        {
            var dying = Start(cluster, 1, _ => throw new OutOfMemoryException());
            var proposal = dying.Propose(command, Patience);
            await dying.WhenStopped.WaitAsync(Patience);
            await cluster.Stop(1);
            await Should.ThrowAsync<Exception>(proposal);
        }

        var group = Start(cluster, 1, _ => { });
        (await Should.ThrowAsync<CommandFailedException>(() => group.Propose(command, Patience)))
            .Message.ShouldContain("Two leaders have died or hung");
        (await group.Propose(new Work("a").WithIdempotencyKey("other"), Patience)).ShouldBe(1);

        await cluster.Stop(1);
        (await Start(cluster, 1, _ => { }).Propose(command, Patience)).ShouldBe(2, "a clean stop forgets the deaths");
    }

    // A status shows the trouble only from the node's next tick on.
    static Task<string> Reports(LocalCluster cluster, Func<RaftStatus, bool> which, string trouble) =>
        Eventually.Holds($"the node to report: {trouble}",
            async () => (await Task.WhenAll(cluster.Groups.Values.Select(group => group.GetStatus())))
                .FirstOrDefault(which)?.Machine.Trouble ?? "",
            text => text.Contains(trouble, StringComparison.Ordinal));

    async Task<RaftClient> StartBlocking(LocalCluster cluster)
    {
        foreach (var node in Enumerable.Range(1, 3))
        {
            Start(cluster, node, _ =>
            {
                Interlocked.Increment(ref _runs);
                _release.Task.Wait();
            });
        }

        foreach (var node in Enumerable.Range(1, 3)) await cluster.UsesNewestFormat(node);
        return cluster.Groups[1].Client;
    }

    static RaftGroup Start(LocalCluster cluster, int node, Action<string> work)
    {
        var system = cluster.NewSystem(node);
        return cluster.Groups[node] = Raft.Get(system).Start(Props.Create<Worker>(work), RaftSettings.Create(system));
    }

    public sealed record Work(string Name) : IRaftCommand<int>;

    public sealed record Schedule(string[] Timers, bool Repeats = true) : IRaftCommand<bool>;

    public sealed record Done : IRaftQuery<int>;

    public sealed class Worker : TransactionalStateMachine
    {
        public Worker(Action<string> work)
        {
            var done = Cell("done", 0);
            Command((Work command) =>
            {
                // As if the memory had run out in the middle of a write, which stops the node.
                Scope.TornWrite = (OutOfMemoryException?)Record.Exception(() => work(command.Name));
                return ++done.Value;
            });
            Command((Schedule schedule) =>
            {
                foreach (var name in schedule.Timers)
                {
                    if (schedule.Repeats) Every(TimeSpan.FromMilliseconds(200), name, new Work(name));
                    else After(TimeSpan.FromMilliseconds(200), name, new Work(name));
                }

                return true;
            });
            Query((Done _) => done.Value);
        }
    }
}
