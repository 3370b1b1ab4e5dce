namespace AkkaRaft.Tests.Consensus.Properties;

/// <see cref="ClusterProperties"/> with constant membership changes (Raft 6, thesis 4).
[Trait("Category", "Properties")]
public sealed class MembershipProperties(ITestOutputHelper output)
{
    static readonly Gen<(int Kind, int A, int B)> Event = Gen.Select(Gen.Int[0, 99], Gen.Int[0, 1000], Gen.Int[0, 1000]);

    [Theory, InlineData(1, 4, false, 30), InlineData(2, 2, false, 20), InlineData(3, 2, false, 50), InlineData(3, 3, true, 30)]
    [Trait("RaftBug", "B63"), Trait("RaftBug", "B64"), Trait("RaftBug", "B65"), Trait("RaftBug", "B66"), Trait("RaftBug", "B67"), Trait("RaftBug", "B68")]
    [Trait("RaftBug", "B69"), Trait("RaftBug", "B71"), Trait("RaftBug", "B73")]
    public void While_members_change_the_invariants_hold_and_afterwards_the_cluster_heals(int initialMembers, int spares, bool leases, int iterations)
    {
        iterations = PropertyHunt.Iterations(iterations);
        long commits = 0, changed = 0, joint = 0, promoted = 0, leadersRemoved = 0, wiped = 0, installed = 0, byLease = 0;
        Event.Array[200, 800].Sample(events =>
        {
            var chaos = new Chaos(initialMembers, leases: leases, spares: spares);
            foreach (var (kind, a, b) in events) chaos.Happens(kind, a, b);
            chaos.HealsAndServes();
            Interlocked.Add(ref commits, chaos.Cluster.Oracles.Committed.Count);
            Interlocked.Add(ref changed, chaos.MembersChanged);
            Interlocked.Add(ref joint, chaos.JointEntered);
            Interlocked.Add(ref promoted, chaos.Promoted);
            Interlocked.Add(ref leadersRemoved, chaos.LeadersRemoved);
            Interlocked.Add(ref wiped, chaos.Wiped);
            Interlocked.Add(ref installed, chaos.SnapshotsInstalled);
            Interlocked.Add(ref byLease, chaos.LeaseReadsAnsweredAtOnce);
        }, iter: iterations);

        output.WriteLine($"{commits} commits, {changed} changes of members, {joint} joint, {promoted} promoted, {leadersRemoved} leaders removed, {wiped} disks wiped, {installed} snapshots installed, {byLease} reads by lease");
        // A few runs may not have the rare events.
        if (!PropertyHunt.IsLong) return;
        commits.ShouldBeGreaterThan(iterations * 4, "a run in which nothing happens shows nothing");
        changed.ShouldBeGreaterThan(iterations / 4, "with three spares, a run has 0.5 changes on average");
        joint.ShouldBeGreaterThan(iterations / 4);
        promoted.ShouldBeGreaterThan(iterations / 20);
        leadersRemoved.ShouldBeGreaterThan(0, "they are rare, and some runs have several, so that their number varies widely");
        installed.ShouldBeGreaterThan(iterations / 20);
        if (leases) byLease.ShouldBeGreaterThan(0);
    }
}
