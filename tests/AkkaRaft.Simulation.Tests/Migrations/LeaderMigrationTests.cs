using AkkaRaft.Simulator;
using static AkkaRaft.TestKit.Conditions;
using Read = AkkaRaft.Simulator.Read;

namespace AkkaRaft.Simulation.Tests.Migrations;

/// <summary>Steps that succeed. The invariants compare all replicas with what the steps left on the leader.</summary>
public sealed class LeaderMigrationTests
{
    static RaftSettings SmallWindow(RaftSettings settings) => settings.WithMaxPendingProposalBytes(1 << 20);

    [Fact]
    public void All_pending_steps_run_once_on_the_leader_and_see_the_new_version()
    {
        using var group = new Deployment(shelf => shelf.Values["a"] += 10 * shelf.Running.Version,
            shelf => shelf.Texts[1] = $"{Guid.NewGuid()}");

        group.Deploy();
        group.Cluster.Crash(1);
        group.Cluster.Restart(1);
        group.Settle();

        (group.Runs, group.Send(new Get("a"))).ShouldBe((1, 31));
        group.Versions.ShouldBe([3, 3, 3]);
        group.Send(new WhichVersion()).ShouldBe(3);
    }

    [Theory, InlineData(RaftTableStore.Memory), InlineData(RaftTableStore.Disk), Slow]
    public void A_step_may_write_more_than_a_command_and_is_appended_with_backpressure(RaftTableStore store)
    {
        using var group = new Deployment(shelf => shelf.Fill(90),
            settings: settings => SmallWindow(settings).WithTableStore(store));
        var mostUnsettled = 0L;

        group.DeployUntil(() =>
        {
            foreach (var node in group.Cluster.AllNodes)
                mostUnsettled = Math.Max(mostUnsettled, node.View.State?.Leadership?.UnsettledBytes ?? 0);
            return group.Versions.All(version => version == 2);
        });

        group.Send(new Read()).ShouldBe(90);
        mostUnsettled.ShouldBeInRange(1 << 19, 2 << 20);
        group.Cluster.AllNodes.Sum(Deployment.PiecesOf).ShouldBe(0);
    }

    [Fact]
    public void A_command_waits_for_the_agreement_and_a_snapshot_follows_it()
    {
        using var group = new Deployment(Doubling, settings: SmallWindow);
        group.DeployUntilPieces();
        var lastPiece = group.Leader.View.State!.Log.Last.Index;

        group.Try(new Raise("a", 5)).Output.ShouldBe(7);

        group.Settle();
        group.Cluster.AllNodes.ShouldAllBe(node => node.View.State!.Snapshot!.Last.Index > lastPiece);
    }

    [Fact]
    public void The_leaders_own_entries_wait_for_the_agreement_too()
    {
        // With a small window, backpressure alone would hold the entry back.
        using var group = new Deployment(shelf => shelf.Fill(100));
        group.DeployUntilPieces();
        Task? order = null;

        group.Cluster.World.Kernel.RunAs(group.Leader.Host!,
            () => order = group.Leader.Group!.Client.DropTimers(RaftSelection.Held));
        group.Cluster.RunUntil(new Condition("the order", _ => order!.IsCompletedSuccessfully));

        var log = group.Leader.View.State!.Log;
        log[log.Last.Index].ShouldBeOfType<NoteEntry>();
        group.Leader.Machine!.Replicated.Version.ShouldBe(2);
    }

    [Fact]
    public void A_new_leader_discards_the_pieces_and_starts_over()
    {
        var rows = 40;
        using var group = new Deployment(shelf => shelf.Fill(rows), settings: SmallWindow);
        group.DeployUntilPieces();
        var killed = group.Leader.Number;
        rows = 1;

        group.Cluster.Crash(killed);
        group.Cluster.Restart(killed);
        group.Cluster.RunUntil(Upgraded);

        group.Send(new Read()).ShouldBe(1);
    }

    [Fact]
    public void A_rollback_of_the_majority_ends_the_attempt()
    {
        using var group = new Deployment(Doubling, settings: SmallWindow);
        group.DeployUntilPieces();

        group.Cluster.StallLeaderStateMachine(2.Seconds());
        foreach (var node in Enumerable.Range(1, 3).Except([group.Leader.Number])) group.Cluster.RollBack(node);
        group.Settle();

        group.Versions.ShouldBe([1, 1, 1]);
        group.Cluster.AllNodes.Sum(Deployment.PiecesOf).ShouldBe(0);
        group.Deploy();
        group.Send(new Get("a")).ShouldBe(2);
    }

    [Fact]
    public void A_step_has_the_index_of_its_first_piece_and_its_changes_that_of_the_agreement()
    {
        var index = LogIndex.Zero;
        using var group = new Deployment(shelf =>
        {
            index = shelf.Running.Index;
            shelf.News.Publish("migrated");
            shelf.Later(new Raise("a", 5));
        });

        group.DeployUntil(() => group.Versions.Contains(2));

        var log = group.Leader.View.State!.Log;
        log[index].ShouldBeOfType<CommandEntry>().Command.Manifest.ShouldBe("~migration");
        log[index.Next].ShouldBeOfType<AgreementEntry>();
        group.Settle();
        ActionOrdinal.Of(group.Leader.View.Actions()!.Feeds["news"].Rows.Scan().Single().Key).Index
            .ShouldBe(index.Next.Value);
        group.Send(new Get("a")).ShouldBe(6);
    }

    [Fact]
    public void A_slow_step_keeps_its_leader_healthy()
    {
        using var group = new Deployment(_ => { });
        group.Cluster.World.StepsEvaluated = leader => leader.HangInSteps(100.Seconds());
        group.DeployUntil(() => group.Runs == 1);
        var first = group.Leader;

        group.Cluster.RunFor(90.Seconds());

        (group.Status().Machine.Condition, group.Status().Machine.Trouble)
            .ShouldBe((RaftMachineCondition.Healthy, null));
        group.Status().Upgrade!.HeldUp.ShouldBe(["the migration to version 2 is running"]);
        first.Group!.Liveness.WhyHung.ShouldBeNull();
        group.Cluster.RunUntil(Upgraded);
        (group.Runs, group.Leader).ShouldBe((1, first));
    }

    [Fact]
    public void A_new_group_takes_the_requests_of_its_newest_version()
    {
        using var cluster = new SimulatedCluster(1,
            new ClusterOptions { StateMachine = () => new Shelf("values", shelf => shelf.Values["a"] = 1) });
        cluster.Start();

        var first = cluster.Propose(new Raise("a", 2));
        cluster.RunUntil(first.Ended);

        first.Result!.Output.ShouldBe(3);
    }

    [Fact]
    public void Only_the_step_that_switches_to_transactions_runs_on_each_node()
    {
        List<int> runs = [];
        using var cluster = new SimulatedCluster(1, new ClusterOptions { StateMachine = () => new Switching(runs) });
        cluster.Start();

        cluster.RunUntil(Upgraded);
        cluster.RunUntil(Converged);

        runs.Order().ShouldBe([2, 2, 2, 3]);
    }

    static void Doubling(Shelf shelf)
    {
        shelf.Values["a"] *= 2;
        shelf.Fill(40);
    }

    sealed class Switching : TransactionalStateMachine
    {
        public Switching(List<int> runs) : base(since: 2)
        {
            Version(2, () => runs.Add(2));
            Migration(3, () => runs.Add(3));
        }
    }
}
