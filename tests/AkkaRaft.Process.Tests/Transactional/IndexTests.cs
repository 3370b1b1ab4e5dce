using System.Runtime.CompilerServices;

namespace AkkaRaft.Process.Tests.Transactional;

[Slow]
public sealed class IndexTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public Task A_selector_that_crashes_its_leaders_halts_only_its_build() => WithFolder(async folder =>
    {
        await using var cluster = new PaymentsCluster(folder);
        await cluster.Start(nameof(FirstClub), PaymentsCluster.Nodes);
        await cluster.Client.Propose(new Enroll(0, 10), Patience);
        await cluster.Kill(PaymentsCluster.Nodes);
        foreach (var node in PaymentsCluster.Nodes) cluster.Launch(node, nameof(IndexedClub));

        var lookup = cluster.Client.Query(new CountMigrated(), timeout: 2 * Patience);
        while (await Task.WhenAny([lookup, .. PaymentsCluster.Nodes.Select(node => cluster[node].Exited)]) != lookup)
            cluster.Launch(PaymentsCluster.Nodes.First(node => cluster[node].Exited.IsCompleted), nameof(IndexedClub));

        var failed = await Should.ThrowAsync<QueryFailedException>(lookup);
        failed.Message.ShouldContain("indexed the row with the key 7");
        (await cluster.Client.Propose(new Visit(0), Patience)).Visits.ShouldBe(1);
    });
}

/// <summary>A build of <see cref="FirstClub"/> whose selector overflows the stack at one row.</summary>
public sealed class IndexedClub : TransactionalStateMachine
{
    public IndexedClub()
    {
        var members = Table("members", (OldMember member) => member.Id);
        var byDepth = members.Index("depth", member => IsInTrial ? 0 : DepthOf(member));
        Command((Visit visit) => new MemberView(++members[visit.Member].Visits, null));
        Query((CountMigrated _) => byDepth.Keys.Count());
    }

    // A crash in the trial would halt the deployment before the index is built.
    static bool IsInTrial => Environment.StackTrace.Contains("BuildTrial", StringComparison.Ordinal);

    [MethodImpl(MethodImplOptions.NoInlining | MethodImplOptions.NoOptimization)]
    static int DepthOf(OldMember member) => member.Id == 7 ? DepthOf(member) + 1 : 0;
}
