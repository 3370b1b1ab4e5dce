using System.Diagnostics;

namespace AkkaRaft.Simulation.Tests.Invariants;

public sealed class WholeRunTests(ITestOutputHelper output)
{
    /// <summary>Some runs with snapshots every few entries, some without any.</summary>
    [Theory, Trait("Category", "Properties")]
    [InlineData(1, false), InlineData(3, false), InlineData(5, false), InlineData(1, true), InlineData(3, true),
        InlineData(5, true)]
    [Slow]
    public void Nothing_is_wrong_with_real_cores_to_which_anything_happens(int nodes, bool snapshots)
    {
        var (elections, crashes, taken, installed, committed, unknown, answered) = (0, 0, 0, 0, 0, 0, 0);
        for (var seed = 1; seed <= (int)PropertyHunt.Seeds(10, 20); seed++)
        {
            var cluster = new LoopCluster(nodes, seed, ClusterInvariants.All(), snapshots: snapshots);
            for (var i = 0; i < 3000; i++)
            {
                cluster.Next();
                cluster.View.Violation.ShouldBeNull($"seed {seed}, event {i}");
            }

            elections += cluster.Elections;
            crashes += cluster.Crashes;
            taken += cluster.Taken;
            installed += cluster.Installed;
            committed += cluster.Committed;
            unknown += cluster.Watched.Sum(node => node.Ended[OperationOutcome.Unknown]);
            answered += cluster.Watched.Sum(node => node.Answered);
        }

        output.WriteLine(
            $"{nodes} nodes: {elections} elections, {crashes} crashes, {taken} snapshots, {installed} installed, "
            + $"{committed} committed, "
            + $"{unknown} unknown, {answered} queries answered");
        elections.ShouldBeGreaterThan(20);
        crashes.ShouldBeGreaterThan(100);
        committed.ShouldBeGreaterThan(1000);
        unknown.ShouldBeGreaterThan(0);
        answered.ShouldBeGreaterThan(0);
        if (snapshots) taken.ShouldBeGreaterThan(300);
        if (snapshots && nodes > 1) installed.ShouldBeGreaterThan(5);
    }

    [Theory]
    [InlineData(Lie.SnapshotToldBeforeItIsStored, "Snapshots Are Whole Before They Count")]
    [InlineData(Lie.ChunkNotStored, "Snapshots Are Whole Before They Count")]
    [InlineData(Lie.LogForgottenBeyondTheSnapshot, "Snapshots Are Whole Before They Count")]
    [InlineData(Lie.OneEventTooManyDeleted, "Snapshots Are Whole Before They Count")]
    [InlineData(Lie.SnapshotOfAnEarlierMoment, "Snapshot Equals Log")]
    [InlineData(Lie.MachineKeepsItsState, "Snapshot Equals Log")]
    [InlineData(Lie.NewBeginningNotStored, "Log Matching")]
    internal void A_lie_about_snapshots_is_found_out(Lie lie, string by)
    {
        for (var seed = 1; seed <= 200; seed++)
        {
            var cluster = new LoopCluster(3, seed,
                [.. ClusterInvariants.All().Where(invariant => invariant.Name == by)], lie, snapshots: true);
            try
            {
                for (var i = 0; i < 20_000 && cluster.View.Violation is null; i++) cluster.Next();
            }
            catch (Exception) when (cluster.View.Violation is null)
            {
                // The core noticed it first; another seed.
            }

            if (cluster.View.Violation is not { } violation) continue;
            output.WriteLine($"seed {seed}, after {Steps(cluster)} steps: {violation}");
            return;
        }

        Assert.Fail($"{by} never noticed {lie}.");
    }

    [Theory]
    [InlineData(Lie.SnapshotOfAnEarlierMoment)]
    [InlineData(Lie.MachineKeepsItsState)]
    internal void A_wrong_state_after_a_snapshot_shows_in_the_results(Lie lie)
    {
        var cluster = new LoopCluster(3, 1,
            [.. ClusterInvariants.All().Where(invariant => invariant is not SnapshotEqualsLog)], lie, snapshots: true);
        for (var i = 0; i < 20_000 && cluster.View.Violation is null; i++) cluster.Next();

        cluster.View.Violation.ShouldNotBeNull().Invariant.ShouldBe("State Machine Safety");
    }

    [Theory]
    [InlineData(Lie.TermWrittenLater, "Journal Order")]
    [InlineData(Lie.EntriesWrittenLater, "Journal Order")]
    [InlineData(Lie.VoteNotStored, "Journal Order")]
    [InlineData(Lie.VoteForgotten, "Nothing Goes Back")]
    [InlineData(Lie.TermForgotten, "Nothing Goes Back")]
    [InlineData(Lie.MachineUsesItsNodesName, "State Machine Safety")]
    [InlineData(Lie.AnswersOneIndexTooLow, "Clients Are Told The Truth")]
    internal void A_lie_is_found_out(Lie lie, string by)
    {
        var cluster = new LoopCluster(3, 1, ClusterInvariants.All(), lie);
        for (var i = 0; i < 20_000 && cluster.View.Violation is null; i++) cluster.Next();

        var violation = cluster.View.Violation.ShouldNotBeNull();
        output.WriteLine($"after {Steps(cluster)} steps: {violation}");
        violation.Invariant.ShouldBe(by);
    }

    /// <summary>Each invariant alone: the first one to report must not hide that others miss the violation.</summary>
    [Theory]
    [InlineData(Lie.VoteForgotten, typeof(ElectionSafety), 90)]   // earlier seeds do not show it
    [InlineData(Lie.EntriesWrittenLater, typeof(CommittedOnQuorum))]
    [InlineData(Lie.TermForgotten, typeof(ElectionSafety))]
    [InlineData(Lie.MachineUsesItsNodesName, typeof(StateMachineSafety))]
    internal void What_follows_from_a_lie_is_found_out_too(Lie lie, Type by, int firstSeed = 1)
    {
        for (var seed = firstSeed; seed <= 200; seed++)
        {
            var cluster = new LoopCluster(3, seed,
                [.. ClusterInvariants.All().Where(invariant => invariant.GetType() == by)], lie);
            try
            {
                for (var i = 0; i < 20_000 && cluster.View.Violation is null; i++) cluster.Next();
            }
            catch (RaftInvariantException)
            {
                // The core noticed it first; another seed.
            }

            if (cluster.View.Violation is not { } violation) continue;
            output.WriteLine($"seed {seed}, after {Steps(cluster)} steps: {violation}");
            return;
        }

        Assert.Fail($"{by.Name} never noticed {lie}.");
    }

    [Fact, Slow]
    public void Checking_costs_no_memory_while_nothing_changes()
    {
        var cluster = new LoopCluster(3, 1, ClusterInvariants.All());
        for (var i = 0; i < 3000; i++) cluster.Next();
        var node = cluster.View.Nodes.First(node => node.State is not null);
        Look(cluster, node, 10);

        var before = GC.GetAllocatedBytesForCurrentThread();
        Look(cluster, node, 100_000);
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        var watch = Stopwatch.StartNew();
        Look(cluster, node, 1_000_000);

        output.WriteLine($"all invariants, nothing changed: {watch.Elapsed.TotalNanoseconds / 1_000_000:0} ns a step");
        allocated.ShouldBeLessThan(1000);
    }

    /// <summary>Prints how long the invariants take.</summary>
    [Fact]
    public void Checking_changes_nothing_of_a_run()
    {
        var watch = Stopwatch.StartNew();
        var without = Run([]);
        var alone = watch.Elapsed;
        watch.Restart();
        var with = Run(ClusterInvariants.All());
        var watched = watch.Elapsed;

        output.WriteLine(
            $"{Steps(with)} steps: {alone.TotalMicroseconds / Steps(with):0.00} us each without invariants, "
            + $"{watched.TotalMicroseconds / Steps(with):0.00} us with all");
        (Steps(with), with.Committed, with.Elections, with.Crashes)
            .ShouldBe((Steps(without), without.Committed, without.Elections, without.Crashes));
    }

    static long Steps(LoopCluster cluster) => cluster.Watched.Sum(node => node.Steps);

    static LoopCluster Run(IReadOnlyList<ClusterInvariant> invariants)
    {
        var cluster = new LoopCluster(3, 7, invariants);
        for (var i = 0; i < 10_000; i++) cluster.Next();
        cluster.View.Violation.ShouldBeNull();
        return cluster;
    }

    static void Look(LoopCluster cluster, NodeView node, int times)
    {
        for (; times > 0; times--)
        {
            for (var i = 0; i < cluster.Invariants.Count; i++) cluster.Invariants[i].OnStep(node, cluster.View);
        }
    }
}
