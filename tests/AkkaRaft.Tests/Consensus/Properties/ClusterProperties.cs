namespace AkkaRaft.Tests.Consensus.Properties;

/// <summary>
/// After random faults the cluster must serve again. The oracles check Raft figure 3 after each step.
/// </summary>
[Trait("Category", "Properties")]
public sealed class ClusterProperties(ITestOutputHelper output)
{
    static readonly Gen<(int Kind, int A, int B)> Event = Gen.Select(Gen.Int[0, 99], Gen.Int[0, 1000], Gen.Int[0, 1000]);

    [Theory, InlineData(3, 80), InlineData(5, 50), InlineData(4, 20), InlineData(2, 20)]
    [Trait("RaftBug", "B01"), Trait("RaftBug", "B08"), Trait("RaftBug", "B10"), Trait("RaftBug", "B28"), Trait("RaftBug", "B30"), Trait("RaftBug", "B33")]
    [Trait("RaftBug", "B41"), Trait("RaftBug", "B50"), Trait("RaftBug", "B51"), Trait("RaftBug", "B76"), Trait("RaftBug", "B77"), Trait("RaftBug", "B80"), Trait("RaftBug", "B81"), Trait("RaftBug", "B82")]
    public void Under_any_faults_the_invariants_hold_and_afterwards_the_cluster_heals(int nodes, int iterations)
    {
        iterations = PropertyHunt.Iterations(iterations);
        long commits = 0, elections = 0, done = 0, failed = 0, reads = 0, byFollowers = 0, taken = 0, installed = 0, handedOver = 0;
        Event.Array[200, 800].Sample(events =>
        {
            var chaos = new Chaos(nodes);
            foreach (var (kind, a, b) in events) chaos.Happens(kind, a, b);
            chaos.HealsAndServes();
            Interlocked.Add(ref commits, chaos.Cluster.Oracles.Committed.Count);
            Interlocked.Add(ref elections, chaos.Elections);
            Interlocked.Add(ref done, chaos.Cluster.Oracles.Fates.Values.Count(f => f == "done"));
            Interlocked.Add(ref failed, chaos.Cluster.Oracles.Fates.Values.Count(f => f == "failed"));
            Interlocked.Add(ref reads, chaos.ReadsAnswered);
            Interlocked.Add(ref byFollowers, chaos.FollowerReadsAnswered);
            Interlocked.Add(ref taken, chaos.SnapshotsTaken);
            Interlocked.Add(ref installed, chaos.SnapshotsInstalled);
            Interlocked.Add(ref handedOver, chaos.Transferred);
        }, iter: iterations);

        output.WriteLine($"{commits} commits, {elections} elections, {done} proposals done, {failed} failed, {reads} reads answered, {byFollowers} of them linearizable ones by followers, {taken} snapshots, {installed} installed, {handedOver} handed over");
        // A few runs may not have the rare events.
        if (!PropertyHunt.IsLong) return;
        commits.ShouldBeGreaterThan(iterations * 4, "a run in which nothing happens shows nothing");
        elections.ShouldBeGreaterThan(iterations);
        reads.ShouldBeGreaterThan(iterations / 4);
        byFollowers.ShouldBeGreaterThan(iterations / 20);
        taken.ShouldBeGreaterThan(iterations);
        handedOver.ShouldBeGreaterThan(iterations / 100);
        if (nodes == 2) return;   // where both are the majority, neither falls behind nor loses what it has
        failed.ShouldBeGreaterThan(0, "leaders are deposed with entries that nobody else has");
        installed.ShouldBeGreaterThan(iterations / 10);
    }

    [Theory, InlineData(3, 60), InlineData(5, 30)]
    public void Nodes_that_quiesce_now_and_then_keep_the_invariants_too(int nodes, int iterations)
    {
        iterations = PropertyHunt.Iterations(iterations);
        long elections = 0, quiesced = 0;
        Event.Array[200, 800].Sample(events =>
        {
            var chaos = new Chaos(nodes, quiesces: true);
            foreach (var (kind, a, b) in events) chaos.Happens(kind, a, b);
            chaos.HealsAndServes();
            Interlocked.Add(ref elections, chaos.Elections);
            Interlocked.Add(ref quiesced, chaos.Quiesced);
        }, iter: iterations);

        output.WriteLine($"{elections} elections, {quiesced} effects of nodes that rest");
        quiesced.ShouldBeGreaterThan(0);
    }

    /// <summary>Thesis 6.4.1.</summary>
    [Theory, InlineData(3, 60), InlineData(5, 30)]
    [Trait("RaftBug", "B78")]
    public void Reads_by_lease_are_linearizable_while_clocks_keep_the_bound(int nodes, int iterations)
    {
        iterations = PropertyHunt.Iterations(iterations);
        long elections = 0, byLease = 0;
        Event.Array[200, 800].Sample(events =>
        {
            var chaos = new Chaos(nodes, leases: true);
            foreach (var (kind, a, b) in events) chaos.Happens(kind, a, b);
            chaos.HealsAndServes();
            Interlocked.Add(ref elections, chaos.Elections);
            Interlocked.Add(ref byLease, chaos.LeaseReadsAnsweredAtOnce);
        }, iter: iterations);

        output.WriteLine($"{elections} elections, {byLease} reads answered by lease");
        // A few runs may not have the rare events.
        if (!PropertyHunt.IsLong) return;
        elections.ShouldBeGreaterThan(iterations / 2);
        byLease.ShouldBeGreaterThan(iterations / 20);
    }
}
