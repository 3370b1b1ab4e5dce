using AkkaRaft.Simulator;
using static AkkaRaft.TestKit.Conditions;
using Read = AkkaRaft.Simulator.Read;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Callers offer more than slow handlers can do. All times are virtual.</summary>
public sealed class OverloadTests
{
    /// <summary>Commands per second, at 50 ms each.</summary>
    const int Capacity = 20;

    const int Seconds = 30;

    [Theory, Slow]
    [InlineData(true, 2, 4096, 5), InlineData(true, 10, 4096, 5), InlineData(true, 10, 40, 5)]
    [InlineData(false, 2, 4096, 5), InlineData(false, 10, 4096, 5), InlineData(false, 10, 40, 5)]
    [InlineData(true, 10, 4096, 1), InlineData(false, 10, 4096, 1)]
    public void The_excess_is_refused_and_the_rest_is_served(bool isTransactional, int times, int window, int timeout)
    {
        using var cluster = Slow(isTransactional, settings => settings.WithMaxSessionResults(window));
        var writes = new OpenLoad(cluster, raft => raft.Propose(new Increase(1), timeout.Seconds()));

        OpenLoad.Offer(cluster, Seconds.Seconds(), (writes, times * Capacity));

        writes.Answered.ShouldBeGreaterThan(Capacity * Seconds * 8 / 10);
        writes.OtherErrors.ShouldAllBe(error => error is OutcomeUnknownException);
        writes.OtherErrors.Count().ShouldBeLessThan(writes.Ended.Count / 100);
        Total(cluster).ShouldBeInRange(writes.Answered, writes.Answered + writes.OtherErrors.Count());
    }

    [Fact]
    public void The_end_of_a_stall_does_not_let_a_machine_overtake_its_slow_handler()
    {
        using var cluster = new SimulatedCluster(1,
            new ClusterOptions { Nodes = 1, Clients = 2, StateMachine = () => new Shop(isTransactional: false) });
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        cluster.SendUntilDone(new Increase(1));
        cluster.SlowHandlers(600.Milliseconds(), TimeSpan.Zero, 1.Seconds());
        cluster.Send(new Increase(1));
        cluster.RunFor(100.Milliseconds());
        cluster.StallLeaderStateMachine(1.Seconds());
        cluster.Send(new Increase(1), client: 2);
        cluster.RunFor(100.Milliseconds());

        cluster.EndFaults();

        cluster.RunUntil(OperationsEnded);
        Total(cluster).ShouldBe(3);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Lasting_overload_is_refused_at_once_with_a_time_for_the_retry(bool isTransactional)
    {
        using var cluster = Slow(isTransactional);
        var (writes, settled) = (Writes(cluster), cluster.Now + 12.Seconds());

        OpenLoad.Offer(cluster, Seconds.Seconds(), (writes, 5 * Capacity));

        var refused = writes.Ended.Where(call => call.Began > settled && call.Error is not null).ToList();
        refused.Count(call => call.Took < 400.Milliseconds()).ShouldBeGreaterThan(refused.Count * 9 / 10);
        refused[^1].Error.ShouldBeOfType<OverloadedException>().RetryAfter.ShouldNotBeNull();
    }

    [Theory, InlineData(true, 5), InlineData(false, 5), InlineData(true, 20), InlineData(false, 20), Slow]
    public void A_burst_that_fits_into_its_timeout_is_served_and_its_retries_become_no_entries(bool isTransactional,
        int timeout)
    {
        using var cluster = Slow(isTransactional);
        OpenLoad.Offer(cluster, 8.Seconds(), (Writes(cluster), 5 * Capacity));
        cluster.RunUntil(Converged);
        var (burst, before) = (Capacity * timeout * 85 / 100, cluster.Counters.Commits);
        var writes = new OpenLoad(cluster, raft => raft.Propose(new Increase(1), timeout.Seconds()));

        writes.Begin(burst);
        writes.Drain();

        writes.Answered.ShouldBe(burst);
        (cluster.Counters.Commits - before).ShouldBeLessThan(burst + 5);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_new_client_gets_its_session_ahead_of_an_import(bool isTransactional)
    {
        using var cluster = Slow(isTransactional);
        new OpenLoad(cluster, raft => raft.Propose(new Increase(1), 60.Seconds())).Begin(Capacity * 20);
        cluster.RunFor(1.Seconds());
        var late = new OpenLoad(cluster, raft => raft.Propose(new Increase(1)), client: 2);

        late.Begin(1);
        late.Drain();

        late.OtherErrors.ShouldBeEmpty();
    }

    [Fact]
    public void A_new_client_gets_its_session_ahead_of_slow_timers()
    {
        using var cluster = Slow(isTransactional: true);
        cluster.SendUntilDone(new SetTimers(20 * Capacity));
        cluster.RunFor(4.Seconds());

        var first = cluster.Propose(new Increase(2), client: 2);
        cluster.RunUntil(first.Ended);

        first.Result!.Error.ShouldBeNull();
    }

    [Theory, InlineData(true, 600, 1000), InlineData(false, 600, 1000), InlineData(false, 20, 200), Slow]
    public void Callers_are_served_although_their_timeout_is_short(bool isTransactional, int handler, int timeout)
    {
        using var cluster = Slow(isTransactional);
        cluster.SlowHandlers(handler.Milliseconds(), 1.Seconds(), 600.Seconds());
        var writes = new OpenLoad(cluster, raft => raft.Propose(new Increase(1), timeout.Milliseconds()));

        OpenLoad.Offer(cluster, 100 * handler.Milliseconds(), (writes, 10_000.0 / handler));

        writes.Answered.ShouldBeGreaterThan(70);
    }

    /// <summary>A slow query writes no entry, so the group looks idle, and has only one tick per second.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public void Impatient_callers_behind_patient_ones_are_refused_in_time_by_an_idle_group(bool areCommands)
    {
        using var cluster = Slow(isTransactional: true);
        cluster.SlowHandlers(4500.Milliseconds(), 4500.Milliseconds(), 600.Seconds());
        cluster.RunFor(30.Seconds());
        var (patient, impatient) = (Calls(60.Seconds()), Calls(400.Milliseconds()));
        patient.Begin(3);
        cluster.RunFor(100.Milliseconds());

        OpenLoad.Offer(cluster, 8.Seconds(), (impatient, 1.5));

        impatient.Ended.ShouldAllBe(call => call.Error is OverloadedException);

        OpenLoad Calls(TimeSpan timeout) => new(cluster, raft => areCommands ? raft.Propose(new Increase(1), timeout)
            : raft.Query<long>(new Report(), new ReadOptions { Consistency = ReadConsistency.Local,
                From = ReadFrom.Leader }, timeout));
    }

    [Fact]
    public void A_leadership_transfer_under_overload_leaves_few_outcomes_unknown()
    {
        using var cluster = Slow(isTransactional: true);
        var writes = Writes(cluster);
        writes.Begin(10 * Capacity);
        cluster.RunFor(2500.Milliseconds());

        cluster.TransferLeadership(client: 2);
        writes.Drain();

        writes.OtherErrors.Count().ShouldBeLessThan(3);
        Total(cluster).ShouldBeInRange(writes.Answered, writes.Answered + writes.OtherErrors.Count());
    }

    [Fact, Slow]
    public void Callers_that_cancel_long_before_their_timeout_are_served_and_so_are_patient_ones_afterwards()
    {
        using var cluster = Slow(isTransactional: true);
        var writes = new OpenLoad(cluster, async raft =>
        {
            using var patience = new CancellationTokenSource(1.Seconds(), cluster.World.ClientAt(1).Host.Time);
            await raft.Propose(new Increase(1), cancellationToken: patience.Token);
        });

        OpenLoad.Offer(cluster, Seconds.Seconds(), (writes, 3 * Capacity));

        writes.Answered.ShouldBeGreaterThan(Capacity * Seconds * 7 / 10);
        cluster.RunFor(2.Seconds());
        using var never = new CancellationTokenSource();
        var patient = new OpenLoad(cluster, raft => raft.Propose(new Increase(1), cancellationToken: never.Token));
        patient.Begin(3 * Capacity);
        patient.Drain();
        patient.Answered.ShouldBe(3 * Capacity);
    }

    [Theory, InlineData(4096), InlineData(200), InlineData(40)]
    public void Of_a_burst_that_is_too_large_as_much_is_served_as_fits(int window)
    {
        using var cluster = Slow(isTransactional: true, settings => settings.WithMaxSessionResults(window));
        var writes = Writes(cluster);

        writes.Begin(12 * Capacity);
        writes.Drain();

        writes.Answered.ShouldBeGreaterThan(4 * Capacity);
        writes.OtherErrors.ShouldBeEmpty();
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Twenty_reports_neither_stop_writes_nor_run_after_their_callers_have_left(bool isTransactional)
    {
        using var cluster = Slow(isTransactional);
        var (reports, writes) = (Reports(cluster, ReadFrom.Leader), Writes(cluster));

        reports.Begin(20);
        OpenLoad.Offer(cluster, 20.Seconds(), (writes, 2));

        writes.Ended.ShouldAllBe(call => call.Error == null && call.Took < 1500.Milliseconds());
        reports.Answered.ShouldBeGreaterThanOrEqualTo(3);
        ReportsRun(cluster).ShouldBeLessThanOrEqualTo(reports.Answered + 1);
    }

    [Theory, InlineData(true), InlineData(false), Slow]
    public void Too_many_commands_and_too_many_queries_share_the_time(bool isTransactional)
    {
        using var cluster = Slow(isTransactional);
        var (reports, writes) = (Reports(cluster, ReadFrom.Leader), Writes(cluster));

        OpenLoad.Offer(cluster, Seconds.Seconds(), (writes, 3 * Capacity), (reports, 3));

        writes.Answered.ShouldBeGreaterThan(Capacity * Seconds * 4 / 10);
        reports.Answered.ShouldBeGreaterThan(Seconds * 4 / 10);
    }

    [Theory, InlineData(10), InlineData(200), Slow]
    public void A_flood_of_one_query_does_not_starve_another(int perSecond)
    {
        using var cluster = Slow(isTransactional: true);
        var others = new OpenLoad(cluster, raft => raft.Query<long>(new Read()));

        OpenLoad.Offer(cluster, Seconds.Seconds(), (Reports(cluster, ReadFrom.Leader), perSecond), (others, 0.2));

        others.Answered.ShouldBe(others.Ended.Count);
    }

    [Theory, InlineData("leader", 1), InlineData("follower", 1), InlineData("any", 2), Slow]
    public void Slow_queries_keep_their_rate_at_any_node(string where, int nodes)
    {
        using var cluster = Slow(isTransactional: true);
        var reports = Reports(cluster, where switch
        {
            "leader" => ReadFrom.Leader,
            "follower" => ReadFrom.Node(cluster.AllNodes[cluster.Leader!.Value % 3].Id),
            _ => ReadFrom.AnyNode,
        });

        OpenLoad.Offer(cluster, Seconds.Seconds(), (reports, 10 * nodes));

        reports.Answered.ShouldBeGreaterThan(nodes * Seconds * 8 / 10);
        reports.OtherErrors.Count().ShouldBeLessThan(reports.Ended.Count / 100);
    }

    [Fact]
    public void Slow_timers_that_are_due_together_do_not_stop_the_commands_of_a_deterministic_machine()
    {
        using var cluster = Slow(isTransactional: false);
        cluster.SendUntilDone(new SetTimers(20 * Capacity));
        var writes = Writes(cluster);

        OpenLoad.Offer(cluster, Seconds.Seconds(), (writes, 1));

        writes.Answered.ShouldBe(Seconds);
        Total(cluster).ShouldBe(Seconds + (20 * Capacity));
    }

    [Theory, InlineData(true), InlineData(false), Slow]
    public void No_refused_command_is_applied_although_messages_are_lost_or_late_and_leaders_crash(bool isTransactional)
    {
        using var cluster = Slow(isTransactional);
        cluster.NetworkFaults = new NetworkFaults { Loss = 0.05, Stragglers = 0.1, Ordered = false };

        // The invariants follow each command, because all amounts differ.
        for (var i = 0; i < 1000; i++)
            cluster.Propose(new Increase(i + 2), client: 1 + (i % 100), timeout: (1100 + i).Milliseconds());
        cluster.RunFor(8.Seconds());
        cluster.CrashLeader();
        cluster.RunUntil(OperationsEnded);

        cluster.World.Operations.ShouldContain(ended => ended.Outcome == OperationOutcome.NotDone
            && ended.Returned - ended.Invoked > 1.Seconds() && ended.Error!.Contains("overloaded"));
    }

    static OpenLoad Writes(SimulatedCluster cluster) => new(cluster, raft => raft.Propose(new Increase(1)));

    static OpenLoad Reports(SimulatedCluster cluster, ReadFrom from) =>
        new(cluster, raft => raft.Query<long>(new Report(), new ReadOptions { From = from }));

    static long Total(SimulatedCluster cluster) => (long)cluster.SendUntilDone(new Read()).Result!.Output!;

    static int ReportsRun(SimulatedCluster cluster) => cluster.AllNodes.Sum(node => ((Shop)node.Machine!).Reports);

    /// <summary>A serving cluster, in which a command takes 50 ms, and a query a second.</summary>
    static SimulatedCluster Slow(bool isTransactional, Func<RaftSettings, RaftSettings>? settings = null)
    {
        var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            StateMachine = () => new Shop(isTransactional), Clients = 100, Settings = settings ?? (same => same),
        });
        var book = cluster.World.History.View.Clients;
        book.IsOfApplication = command => book.SentOf(command).Begun == 0;
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        cluster.SendUntilDone(new SetTimers(0));
        cluster.SlowHandlers(1.Seconds() / Capacity, 1.Seconds(), 600.Seconds());
        return cluster;
    }

    public sealed record Report;

    public sealed record SetTimers(int Count);

    sealed class Shop : TableStateMachine
    {
        public Shop(bool isTransactional)
        {
            if (isTransactional) Variation.Switch(this, since: 1);
            var total = Cell("total", 0L);
            Command<Increase, long>(more => total.Value += more.Amount);
            Command<SetTimers>(timers =>
            {
                for (var i = 0; i < timers.Count; i++) After(1.Seconds(), $"timer {i}", new Increase(1));
            });
            Query<Read, long>(_ => total.Value);
            Query<Report, long>(_ => ++Reports);
        }

        public int Reports { get; private set; }
    }
}
