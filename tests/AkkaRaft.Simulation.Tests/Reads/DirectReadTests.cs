namespace AkkaRaft.Simulation.Tests.Reads;

public sealed class DirectReadTests
{
    [Theory, InlineData(3), InlineData(5)]
    public void Each_node_answers_its_own_callers_with_the_latest_write(int nodes)
    {
        using var group = new BoardCluster(all => all with { Nodes = nodes });

        for (var node = 1; node <= nodes; node++)
        {
            group.Cluster.SendUntilDone(new Pin($"for {node}"));
            group.Ask(node).ShouldBe(($"for {node}", $"{node}"));
            group.Ask(node, new Study()).ShouldBe(($"for {node}", $"{node}"));
        }

        group.End(group.Begin(2, new Look(), ReadFrom.Leader)).Node.ShouldBe("1");
    }

    [Fact]
    public void A_follower_answers_after_a_long_idle_time()
    {
        using var group = new BoardCluster();

        group.Cluster.RunFor(600.Seconds());

        group.Ask(2).ShouldBe(("old", "2"));
    }

    [Fact]
    public void A_leader_and_a_follower_that_are_a_minority_give_no_stale_answer()
    {
        using var group = new BoardCluster(all => all with { Nodes = 5 });
        group.Ask(2);
        // With slow clocks, neither notices the partition before the others have a new leader.
        group.Cluster.SetClockRate(1, 0.1);
        group.Cluster.SetClockRate(2, 0.1);
        group.Cluster.PartitionNodes([1, 2], [3, 4, 5]);
        group.Cluster.RunFor(3.Seconds());
        group.Cluster.MoveClient(2, node: 3);
        group.Cluster.SendUntilDone(new Pin("new"), client: 2);
        group.Cluster.StatusOf(1)!.Role.ShouldBe(RaftRole.Leader);

        var answers = new[] { group.Begin(1, new Look()), group.Begin(2, new Look()) };
        group.Cluster.RunFor(1.Seconds());
        group.Cluster.Heal();

        answers.Select(answer => group.End(answer).Value).ShouldBe(["new", "new"]);
    }

    [Theory, InlineData(true, 5000), InlineData(false, 5000), InlineData(true, 150)]
    public void The_leader_answers_while_the_replica_lags(bool isDisk, int timeout)
    {
        using var group = new BoardCluster();
        group.Ask(2);
        if (isDisk) group.Cluster.StallDisk(2, 4.Seconds());
        else group.Cluster.StallStateMachine(2, 4.Seconds());
        group.Cluster.SendUntilDone(new Pin("new"));

        group.End(group.Begin(2, new Look(), timeout: timeout.Milliseconds())).ShouldBe(("new", "1"));

        foreach (var pause in (int[])[0, 2])
        {
            group.Cluster.RunFor(pause.Seconds());
            var began = group.Cluster.Now;
            group.Ask(2).ShouldBe(("new", "1"));
            (group.Cluster.Now - began).ShouldBeLessThan(100.Milliseconds(), "only the first query tries the replica");
        }

        group.Settle();
        group.Ask(2).ShouldBe(("new", "2"));
    }

    [Theory, InlineData(1), InlineData(1000)]
    public void A_stall_is_noticed_although_only_reads_wake_the_follower(int restAfter)
    {
        using var group = new BoardCluster(
            all => all with { Settings = one => one.WithRestAfter(restAfter.Milliseconds()) });
        group.Cluster.StallStateMachine(2, 4.Seconds());
        var first = group.Begin(2, new Look());

        for (var query = 0; query < 50; query++)
        {
            group.Cluster.RunFor(5.Milliseconds());
            _ = group.Begin(2, new Look());
        }

        first.IsCompletedSuccessfully.ShouldBeTrue();
    }

    [Fact]
    public void An_answer_that_is_stuck_in_a_stalled_machine_comes_from_the_leader()
    {
        using var group = new BoardCluster();
        var begun = group.Begin(2, new Study(), timeout: 30.Seconds());
        group.Cluster.RunFor(20.Milliseconds());

        group.Cluster.StallStateMachine(2, 20.Seconds());
        group.Cluster.SendUntilDone(new Pin("new"));

        group.End(begun).ShouldBe(("new", "1"));
    }

    [Theory, InlineData(1), InlineData(2)]
    public void A_burst_within_the_clients_limit_is_answered(int node)
    {
        using var group = new BoardCluster();

        var burst = Enumerable.Range(0, RaftClientSettings.Default.MaxPendingRequests)
            .Select(_ => group.Begin(node, new Look())).ToList();

        burst.Select(answer => group.End(answer).Value).Distinct().ShouldBe(["old"]);
    }

    [Fact]
    public void Long_queries_that_overflow_to_the_leader_take_no_other_with_them()
    {
        using var group = new BoardCluster();

        var reports = Enumerable.Range(0, 10).Select(_ => group.Begin(2, new Study())).ToList();

        reports.Select(report => group.End(report).Node).Distinct().ShouldBe(["2", "1"]);
        group.Ask(2).Node.ShouldBe("2");
    }

    [Theory, InlineData(1, true), InlineData(2, true), InlineData(1, false)]
    public void The_leader_answers_for_a_node_of_another_build(int upgraded, bool hasNewType)
    {
        using var group = new BoardCluster(
            all => all with { NextStateMachine = () => hasNewType ? new Board(isNext: true) : new FixedBoard() });
        group.Cluster.Upgrade(upgraded);
        group.Lead(1);
        group.Settle();

        group.Ask(2).ShouldBe(("old", "1"));

        group.Cluster.UpgradeAll();
        group.Lead(1);
        group.Settle();
        group.Ask(2).ShouldBe(("old", "2"));
    }

    [Fact]
    public void A_query_survives_the_crash_of_the_leader()
    {
        using var group = new BoardCluster();

        group.Cluster.Crash(1);

        group.Ask(2).Value.ShouldBe("old");
    }

    [Theory, InlineData(0), InlineData(20)]
    public void A_canceled_query_ends_alone(int after)
    {
        using var group = new BoardCluster();
        using var cancellation = new CancellationTokenSource();
        var other = group.Begin(2, new Study());
        var answer = group.Begin(2, new Study(), cancellation: cancellation.Token);
        if (after > 0) group.Cluster.RunFor(after.Milliseconds());

        group.Cluster.World.Kernel.RunAs(group.Cluster.AllNodes[1].Host!, cancellation.Cancel);

        Should.Throw<OperationCanceledException>(() => group.End(answer));
        group.End(other).ShouldBe(("old", "2"));
    }

    [Fact]
    public void A_caller_gets_the_handlers_object_only_if_no_copy_could_differ_from_it()
    {
        using var group = new BoardCluster();

        Board.Samples.Where(sample => sample.Key != "too large"
                && ReferenceEquals(group.Ask(2, new Sample(sample.Key)).Value, sample.Value))
            .Select(sample => sample.Key).ShouldBe(["record", "text"]);
        Should.Throw<ResultUnavailableException>(() => group.Ask(2, new Sample("too large")));
    }

    [Fact]
    public void A_query_that_runs_again_after_a_lost_download_has_its_original_values()
    {
        using var group = new BoardCluster();
        var query = new Padding { Length = 1_500_000 };
        var began = group.Cluster.Now;
        group.End(group.Begin(2, query, ReadFrom.Leader));
        var answer = group.Begin(2, query, ReadFrom.Leader, 30.Seconds());
        query.Length = 1;
        group.Cluster.RunFor((group.Cluster.Now - began) / 2);

        group.Cluster.Crash(1);

        var (padding, node) = group.End(answer);
        (((string)padding).Length, node == "1").ShouldBe((1_500_000, false));
    }

    [Fact]
    public void A_caller_that_changes_its_query_or_answer_affects_no_other()
    {
        using var group = new BoardCluster();
        var query = new Echo([1]);

        var answer = group.Begin(2, query);
        query.Numbers.Add(2);
        ((Framed)group.Ask(2, new Sample("mutable inside")).Value).Inside.Text = "changed";

        group.End(answer).Value.ShouldBe(new List<int> { 1 });
        group.Ask(2, new Sample("mutable inside")).Value.ShouldBe(new Framed(new Scribble()));
    }
}
