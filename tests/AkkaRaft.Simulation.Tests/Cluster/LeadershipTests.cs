namespace AkkaRaft.Simulation.Tests.Cluster;

public sealed class LeadershipTests
{
    /// <summary>Until then it does not know what the group has agreed on.</summary>
    [Fact]
    public void A_leader_whose_first_entry_takes_long_is_idle_meanwhile()
    {
        using var cluster = new SimulatedCluster(1, new ClusterOptions { StateMachine = () => new Journaled() });
        cluster.Start();
        cluster.RunFor(5.Seconds());
        var slow = DiskFaults.None with { LatencyMin = 300.Milliseconds(), LatencyMax = 300.Milliseconds() };
        for (var node = 1; node <= 3; node++) cluster.SetDiskFaults(node, slow);
        var next = cluster.Leader == 1 ? 2 : 1;
        cluster.TransferLeadership(to: next);
        cluster.RunUntil(Conditions.Leads(next));
        var add = cluster.Propose(new AddLine("a"), timeout: 10.Seconds());
        var before = cluster.Counters.Messages;

        cluster.RunUntil(add.Ended);

        add.Result!.Outcome.ShouldBe(OperationOutcome.Done);
        (cluster.Counters.Messages - before).ShouldBeLessThan(1000);
    }

    /// <summary>Thesis 3.10.</summary>
    [Fact, Trait("RaftBug", "B81"), Slow]
    public void Leadership_is_transferred_under_load_and_no_write_fails()
    {
        for (var seed = 1ul; seed <= 5; seed++)
        {
            // Client 5 asks for leaders: a writer that learns of the next one too early must report its writes as
            // unknown.
            using var cluster = Elected(seed, clients: 5);
            var writes = new List<SimulatedOperation>();
            for (var round = 0; round < 6; round++)
            {
                for (var client = 1; client <= 4; client++)
                {
                    for (var i = 0; i < 10; i++)
                        writes.Add(cluster.Propose(new AddLine($"{round}.{client}.{i}"), client));
                }

                var next = cluster.Leader!.Value % 3 + 1;
                cluster.TransferLeadership(next, client: 5);
                cluster.RunUntil(new Condition($"node {next} leads", c => c.Leader == next));
            }

            cluster.RunUntil(Conditions.OperationsEnded);
            writes.Where(write => write.Result!.Outcome != OperationOutcome.Done).Select(write => write.Result!.Error)
                .ShouldBeEmpty();
            cluster.RunUntil(Conditions.Converged);
            cluster.RunFor(2.Seconds());   // until the client has found each leader
            cluster.Counters.TransfersDone.ShouldBe(6);
        }
    }

    /// <summary>The old leader continues and serves the queued requests.</summary>
    [Fact, Trait("RaftBug", "B82")]
    public void A_target_that_dies_holds_nobody_up_for_longer_than_an_election_timeout()
    {
        using var cluster = Elected(1);
        var leader = cluster.Leader!.Value;
        var target = leader % 3 + 1;
        cluster.Crash(target);
        cluster.TransferLeadership(target);
        cluster.RunFor(20.Milliseconds());
        var write = cluster.Propose(new AddLine("waits"));
        var asked = cluster.Now;

        cluster.RunUntil(write.Ended);

        write.Result!.Outcome.ShouldBe(OperationOutcome.Done);
        (cluster.Now - asked).ShouldBeInRange(500.Milliseconds(), 1500.Milliseconds());
        cluster.Leader.ShouldBe(leader);
        cluster.Counters.TransfersDone.ShouldBe(0);
    }

    /// <summary>It still has the request in its mailbox.</summary>
    [Fact, Trait("RaftBug", "B91")]
    public void A_target_that_is_paused_does_not_disturb_when_it_wakes()
    {
        using var cluster = Elected(1);
        var leader = cluster.Leader!.Value;
        var target = leader % 3 + 1;
        cluster.TransferLeadership(target);
        cluster.Pause(target);
        cluster.RunFor(3.Seconds());
        cluster.Leader.ShouldBe(leader);
        var elections = cluster.Counters.Elections;

        cluster.Resume(target);
        cluster.RunFor(5.Seconds());

        cluster.Leader.ShouldBe(leader);
        cluster.Counters.Elections.ShouldBe(elections);
    }

    [Fact, Trait("RaftBug", "B90")]
    public void A_leader_whose_disk_hangs_gives_up_and_another_leads_on()
    {
        using var cluster = Elected(1);
        var leader = cluster.Leader!.Value;
        cluster.StallDisk(leader, 20.Seconds());
        var hanging = cluster.Propose(new AddLine("a"));
        var began = cluster.Now;

        cluster.RunUntil(new Condition("another leads", c => c.Leader is { } other && other != leader));

        (cluster.Now - began).ShouldBeLessThan(4.Seconds());
        cluster.RunFor(5.Seconds());
        cluster.Leader.ShouldNotBe(leader, "it does not stand again while its disk hangs");
        cluster.RunUntil(hanging.Ended);
        var write = cluster.Propose(new AddLine("b"));
        cluster.RunUntil(write.Ended);
        write.Result!.Outcome.ShouldBe(OperationOutcome.Done);
        cluster.EndFaults();
        cluster.RunUntil(Conditions.Converged);
    }

    [Fact, Trait("Category", "Properties"), Slow]
    public void Repeated_leadership_transfers_break_nothing()
    {
        var scenario = Simulate.Defined(cluster => cluster
            .Nodes(3).For(10.Seconds()).Faults(Faults.Transfers).StateMachine(() => new Journaled())
            .Clients(3, random => new AddLine($"{random.Between(0, 1000)}")));

        var counters = new TestKit.Scenarios.SeedRunner(scenario, "transfers").Run(1, PropertyHunt.IsLong ? 10 : 4);

        counters.TransfersDone.ShouldBeGreaterThan(10);
        // A client that waits only 150 ms may give up meanwhile.
        counters.OperationsUnknown.ShouldBeLessThan(counters.OperationsDone / 50);
    }

    static SimulatedCluster Elected(ulong seed, int clients = 1, Func<RaftSettings, RaftSettings>? settings = null)
    {
        var cluster = new SimulatedCluster(seed, new ClusterOptions
        {
            Clients = clients,
            StateMachine = () => new Journaled(),
            Fingerprint = machine => ((Journaled)machine).State,
            Settings = settings ?? (same => same),
        });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        return cluster;
    }
}
