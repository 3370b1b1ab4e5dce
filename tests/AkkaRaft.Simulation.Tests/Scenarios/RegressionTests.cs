using AkkaRaft.Client;
using AkkaRaft.Coordination;
using AkkaRaft.Simulator;
using AkkaRaft.Simulator.Purging;
using AkkaRaft.TestKit.Reports;
using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Scenarios;

/// <summary>
/// Bugs that random seeds found, as scripts. A seed loses its scenario when timing changes, so each script asserts that
/// it reaches the situation.
/// </summary>
public sealed class RegressionTests
{
    [Fact]
    public void The_network_duplicates_no_command_without_a_session()
    {
        using var cluster = Started(new ClusterOptions { StateMachine = () => new CounterMachine() });
        var (world, host) = (cluster.World, cluster.World.ClientHosts[0]);
        world.History.View.Clients.IsOfApplication = _ => true;
        var settings = RaftClientSettings.Create(host.System!).WithClusterId(world.Settings.ClusterId)
            .WithContactPoints(world.Settings.Members).WithSessions(false);
        cluster.NetworkFaults = new NetworkFaults { Duplication = 1 };

        world.Kernel.RunAs(host, () => _ = RaftClient.Create(host.System!, settings).Propose(new Increase(1)));
        cluster.RunFor(1.Seconds());

        cluster.Counters.MessagesDuplicated.ShouldBeGreaterThan(0);
        LeadersCommands(cluster).ShouldHaveSingleItem().Stamp.ShouldBeNull("it was sent without a session");
    }

    /// <summary>The state exists only in the leader's memory, and may lack a write, so it must not spread.</summary>
    [Fact]
    public void A_group_waits_if_all_snapshots_are_corrupt_and_the_leader_has_an_unconfirmed_failure()
    {
        using var cluster = Started(new ClusterOptions
        {
            StateMachine = () => new Reminders(),
            Settings = settings => settings.WithSnapshotEntries(5).WithSnapshotTrailingEntries(0),
        });
        for (var i = 0; i < 12; i++) cluster.SendUntilDone(new Forget("t"));
        cluster.RunFor(1.Seconds());
        var leader = cluster.Leader!.Value;
        var state = cluster.AllNodes[leader - 1].View.State!;
        var committed = state.CommitIndex;
        cluster.FailNextHandler(leader);
        cluster.Send(new Remind("t", 0, 200_000, 1));
        cluster.RunUntil(new Condition("it is committed", _ => state.CommitIndex > committed));

        int[] followers = [.. Enumerable.Range(1, 3).Except([leader])];
        foreach (var node in followers) cluster.Crash(node);
        foreach (var node in followers.Append(leader)) cluster.DamageSnapshot(node, chunk: 1);
        foreach (var node in followers) cluster.Restart(node);

        Should.Throw<SimulationFailedException>(() => cluster.RunUntil(Converged, 30.Seconds()));
        state.ReplaceSnapshotAt.ShouldNotBeNull();
        state.Applied.ShouldBe(committed);
        cluster.World.TryAcceptWaiting().ShouldBeTrue();
    }

    [Fact]
    public void A_feed_reader_leaves_a_node_that_was_removed()
    {
        using var cluster = new SimulatedCluster(1, new ClusterOptions { StateMachine = () => new Reminders() });
        var record = new RunRecorder(cluster, "").Record;
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        cluster.SendUntilDone(new Charge(null, 1));
        cluster.RunFor(5.Seconds());
        var removed = ReadersNode();
        cluster.TransferLeadership(to: (removed % 3) + 1);
        cluster.RunFor(2.Seconds());
        ReadersNode().ShouldBe(removed);
        var changes = cluster.Counters.ChangesRead;

        cluster.RemoveMember(removed);
        cluster.RunFor(5.Seconds());
        cluster.SendUntilDone(new Charge(null, 2));

        cluster.AllNodes[cluster.Leader!.Value - 1].View.State!.Configuration.Voters.Count().ShouldBe(2);
        cluster.AllNodes[removed - 1].View.State!.Leader.ShouldNotBeNull("it still runs, and names its last leader");
        cluster.RunUntil(new Condition("the reader has a change", _ => cluster.Counters.ChangesRead > changes));
        ReadersNode().ShouldNotBe(removed);

        int ReadersNode() => record.Messages.ToArray().Last(row => row.Kind == nameof(ChangesRequest)).To.Value + 1;
    }

    [Fact]
    public void A_lock_is_claimed_again_if_the_session_has_dropped_the_result_of_the_claim()
    {
        using var cluster = Started(new ClusterOptions
        {
            StateMachine = () => new CoordinationMachine(),
            Settings = settings => settings.WithMaxSessionResultBytes(1),
        });
        cluster.World.History.View.Clients.IsOfApplication = _ => true;
        var (client, leader) = (cluster.World.ClientAt(1), cluster.AllNodes[cluster.Leader!.Value - 1]);
        var options = Simulator.Coordinating.CoordinationHunt.OptionsOf(client.Host);
        Task<RaftLock> acquire = null!;
        client.Run(raft => acquire = new RaftLocks(raft, options).Acquire("lock"));
        cluster.RunUntil(new Condition("the claim is appended", _ => Claims() == 1));

        cluster.World.Network.SetCut(leader.Name, client.Host.Name, isCut: true);
        cluster.RunFor(500.Milliseconds());
        cluster.Heal();
        cluster.RunUntil(new Condition("the call has ended", _ => acquire.IsCompleted));

        acquire.Exception.ShouldBeNull();
        Claims().ShouldBe(2, "the retry in the session got no result, so a new claim followed");

        int Claims() => LeadersCommands(cluster)
            .Where(entry => entry.Command.Manifest.Contains("ClaimLock", StringComparison.Ordinal))
            .DistinctBy(entry => entry.Stamp?.Sequence).Count();
    }

    [Fact]
    public void No_disk_is_wiped_while_a_majority_needs_a_member_that_has_no_entry()
    {
        using var cluster = new SimulatedCluster(1, new ClusterOptions { StateMachine = () => new CounterMachine() });
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        var leader = cluster.Leader!.Value;
        cluster.StatusOf(leader)!.CommitIndex.ShouldBe(LogIndex.Zero, "so even an empty disk lacks no committed entry");

        cluster.WipeDisk((leader % 3) + 1);

        cluster.Counters.DisksWiped.ShouldBe(0);
    }

    [Fact]
    public void A_start_deletes_no_version_that_the_directory_still_names()
    {
        using var cluster = Started(new ClusterOptions
        {
            StateMachine = () => new Ledger(),
            Settings = settings => settings.WithTableStore(RaftTableStore.Disk).WithSnapshotEntries(3),
        });
        var snapshots = cluster.AllNodes[0].View.Disk.Snapshots;
        for (var value = 0; value < 50; value++) cluster.Propose(new Put("a", value));
        cluster.RunUntil(new Condition("two slots share a file", _ => SharesFile()));

        cluster.Crash(1);
        SharesFile().ShouldBeTrue();
        cluster.Restart(1);

        cluster.RunUntil(new Condition("the older slot is deleted", _ =>
        {
            foreach (var slot in snapshots.Slots) snapshots.WhyNotIntact(slot).ShouldBeNull();
            return !SharesFile();
        }));
        cluster.RunUntil(OperationsEnded);
        cluster.RunUntil(Converged);

        bool SharesFile() => snapshots.Slots is [{ Tables: { } one }, { Tables: { } other }] && one.File == other.File;
    }

    [Fact]
    public void A_group_that_is_recovered_from_an_empty_log_runs_transactions_before_the_others_rejoin()
    {
        using var cluster = RecoveredFromAnEmptyLog(() => new Bank());

        cluster.SendUntilDone(new Put("a", 1)).Result!.Outcome.ShouldBe(OperationOutcome.Done);

        cluster.MendRecoveries();
        cluster.RunUntil(Converged);
    }

    /// <summary>Format 1 cannot serialize a page of keys.</summary>
    [Fact]
    public void A_group_that_is_recovered_from_an_empty_log_lists_keys_before_the_others_rejoin()
    {
        using var cluster = RecoveredFromAnEmptyLog(() => new CoordinationMachine());
        cluster.World.History.View.Clients.IsOfApplication = _ => true;
        var client = cluster.World.ClientAt(1);
        var options = Simulator.Coordinating.CoordinationHunt.OptionsOf(client.Host);

        Task<KeyPage> page = null!;
        client.Run(raft => page = new KeyValueStore(raft, options).Prefix("a"));
        cluster.RunUntil(new Condition("the call has ended", _ => page.IsCompleted));

        page.Exception.ShouldBeNull();
    }

    /// <summary>Node 3 leads. Node 2 is a learner that has not rejoined, so the format cannot switch.</summary>
    static SimulatedCluster RecoveredFromAnEmptyLog(Func<RaftStateMachine> machine)
    {
        var cluster = new SimulatedCluster(1, new ClusterOptions { StateMachine = machine });
        cluster.Start();
        cluster.Crash(1);
        cluster.Crash(2);
        cluster.RunFor(1.Seconds());
        cluster.Crash(3);
        cluster.Recover(3, 3, 2).LastEntry.Index.Value.ShouldBe(1, "the recovery's own entry");
        cluster.Restart(3);
        cluster.RunUntil(LeaderElected);
        return cluster;
    }

    /// <summary>
    /// The leader crashes while the plan's last request is on its way. The next leader does not know what is committed
    /// until its slow disk has stored its first entry.
    /// </summary>
    [Fact]
    public void The_plan_of_a_purge_covers_every_acknowledged_deletion_across_a_failover()
    {
        using var cluster = Started(new ClusterOptions { Nodes = 1, StateMachine = () => new Vault() });
        cluster.SendUntilDone(new Deposit(1, "secret"));
        cluster.SendUntilDone(new Erase(1));
        var erasure = LeadersCommands(cluster).Last().Index;
        var (delay, latency) = (10.Milliseconds(), 300.Milliseconds());
        cluster.NetworkFaults = new NetworkFaults { DelayMin = delay, DelayMax = delay };
        cluster.SetDiskFaults(1, new DiskFaults { LatencyMin = latency, LatencyMax = latency });
        // The first plan may take longer, while the client finds the leader.
        Finish(BeginPlan());
        var start = cluster.Now;
        Finish(BeginPlan());
        var duration = cluster.Now - start;

        var planning = BeginPlan();
        cluster.RunFor(duration - (1.5 * delay));
        planning.IsCompleted.ShouldBeFalse();
        cluster.Crash(1);
        cluster.Start();
        var plan = Finish(planning);

        plan.Through.ShouldBeGreaterThanOrEqualTo(erasure);
        plan.Leader.Actions.Changes.ShouldBe(1, "the operator must be asked before a change is discarded");

        Task<PurgePlan> BeginPlan()
        {
            Task<PurgePlan>? begun = null;
            cluster.World.Clients[0].Run(client => begun = client.Purges.Plan());
            return begun!;
        }

        PurgePlan Finish(Task<PurgePlan> begun)
        {
            cluster.World.RunUntil("the plan is made", () => begun.IsCompleted);
            return begun.GetAwaiter().GetResult();
        }
    }

    static SimulatedCluster Started(ClusterOptions options)
    {
        var cluster = new SimulatedCluster(1, options);
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        cluster.RunFor(1.Seconds());
        return cluster;
    }

    static IEnumerable<CommandEntry> LeadersCommands(SimulatedCluster cluster) =>
        cluster.AllNodes[cluster.Leader!.Value - 1].View.Disk.Log.OfType<CommandEntry>();
}
