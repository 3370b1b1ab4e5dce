using System.Text.RegularExpressions;
using AkkaRaft.Samples.Singleton.Demo;

namespace AkkaRaft.Process.Tests.Leases;

/// <summary>Akka.Cluster's resolver, singletons and sharding on RaftLease, in processes of samples/Singleton.</summary>
public sealed class ClusterLeaseTests(ITestOutputHelper output) : ClusterTest(output)
{
    // A busy machine pauses processes for seconds. The lease outlasts a member's removal, so only the lease keeps a
    // successor from starting too early; and a resolver never releases its own.
    const string Times = """
        akka.coordination.lease.raft.heartbeat-timeout = 15s
        akka.cluster.failure-detector.acceptable-heartbeat-pause = 6s
        akka.cluster.split-brain-resolver.down-all-when-unstable = 1m
        akka.cluster.split-brain-resolver.lease-majority.release-after = 1h
        """;

    static readonly string s_program =
        RepositoryRoot.PathOf("samples", "Singleton", "bin", ReadmeUser.Configuration, "net11.0", "singleton.dll");

    public static TheoryData<int> Rounds => [.. Enumerable.Range(1, Soak.DowningRounds)];

    [Theory, MemberData(nameof(Rounds)), Trait("Category", "Downing"), Slow]
    public Task Three_of_five_stay_up_when_one_is_killed_and_then_the_holder_of_the_resolvers_lease(int round) =>
        WithFolder(async folder =>
    {
        await using var cluster = new ShopCluster(s_program, 5, folder, fastFailover: true, Times);
        for (var id = 1; id <= 5; id++) cluster.Start(id);
        await cluster.AllUp();

        foreach (var victim in (Func<ShopNode>[])[() => cluster.Members[round % 5], () => Holder()!])
        {
            var killed = victim();
            cluster.Members.Remove(killed);
            await killed.Child.DisposeAsync();
            await cluster.AllUp();
            await cluster.Until("a member with the resolver's lease", () => Holder() is not null);
        }

        await AllWorkersRun(cluster);
        await cluster.AllUp();
        cluster.Members.Count(node => !node.Child.HasExited).ShouldBe(3);
        ShouldHaveHadOneOwnerAtATime(cluster);

        ShopNode? Holder() => cluster.Members.Find(node => node.Last("resolver") == $"shop@127.0.0.1:{node.Port}");
    }, $"downing-{round}");

    [FactWith(Needs.Shell), Slow]
    public Task A_paused_owner_is_replaced_and_ends_when_it_wakes_and_can_join_again() => WithFolder(async folder =>
    {
        await using var cluster = new ShopCluster(s_program, 3, folder, fastFailover: true, Times);
        for (var id = 1; id <= 3; id++) cluster.Start(id);

        var owner = await Replace(cluster, node => node.Child.Pause());
        owner.Child.Resume();

        await ShouldEndDowned(owner);
        cluster.Start(owner.Id);
        await cluster.AllUp();
        await cluster.Balanced();
        await AllWorkersRun(cluster);
        ShouldHaveHadOneOwnerAtATime(cluster);
    });

    [Fact, Slow]
    public Task An_owner_that_is_cut_off_stops_its_workers_and_downs_itself() => WithFolder(async folder =>
    {
        using var network = new Switchboard();
        await using var cluster = new ShopCluster(s_program, 3, folder, fastFailover: true, Times);
        for (var id = 1; id <= 3; id++) cluster.Start(id, $"--Raft:BindPort={network.Add(cluster.PortOf(id))}");

        var owner = await Replace(cluster, node => network.CutOff(node.Port));

        await ShouldEndDowned(owner);
        owner.Child.Errors.Lines.ShouldContain(line => line.Contains("Lease has been lost. Terminating singleton"));
        owner.Child.Errors.Lines.ShouldContain(line => line.Contains("lease lost, stopping shard"));
        owner.Child.Errors.Lines.ShouldContain(line => line.Contains("SBR couldn't acquire lease"));
        await cluster.AllUp();
        ShouldHaveHadOneOwnerAtATime(cluster);
    });

    [FactWith(Needs.Shell), Slow]
    public Task An_owner_that_leaves_is_replaced_without_a_downing() => WithFolder(async folder =>
    {
        await using var cluster = new ShopCluster(s_program, 3, folder, fastFailover: true, Times);
        for (var id = 1; id <= 3; id++) cluster.Start(id);

        var owner = await Replace(cluster, node => node.Child.Terminate());

        (await owner.Child.Exited.WaitAsync(Patience)).ShouldBe(0);
        owner.Running.ShouldBeEmpty();
        cluster.Members.ShouldAllBe(node => (node.Last("resolver") ?? "none") == "none");
        ShouldHaveHadOneOwnerAtATime(cluster);
    });

    [Fact, Slow]
    public Task The_sample_kills_an_owner_and_shows_successors_with_greater_tokens() => WithFolder(async folder =>
    {
        new ManualPage("docs/leases.md")["the sample"].ShouldBe("dotnet run --project samples/Singleton\n");
        var start = new ProcessStartInfo("dotnet", [s_program, $"--Hocon={Times}"]);
        foreach (var name in (string[])["TMPDIR", "TMP"]) start.Environment[name] = folder;
        await using var demo = ChildProcess.Start(start);

        (await demo.Exited.WaitAsync(5 * Patience)).ShouldBe(0, string.Join('\n', demo.Errors.Lines));

        var shown = demo.Output.Lines.Select(line => Regex.Match(line, @"(\S+) writes on (node \d) with token (\d+)"))
            .Where(line => line.Success).Select(line => (Worker: line.Groups[1].Value, Node: line.Groups[2].Value,
                Token: long.Parse(line.Groups[3].Value, CultureInfo.InvariantCulture))).Chunk(5).ToList();
        var moved = Enumerable.Zip(shown[0], shown[1]).Where(pair => pair.First.Node == shown[0][0].Node).ToList();
        moved.Count.ShouldBeGreaterThan(1);
        moved.ShouldAllBe(pair => pair.Second.Node != pair.First.Node && pair.Second.Token > pair.First.Token);
        demo.Output.Lines[^1].ShouldMatch(@"^The singleton's successor ran \d+\.\d s after the kill\.$");
        Directory.GetDirectories(folder, "akkaraft-*").ShouldBeEmpty();
    });

    /// <summary>
    /// Injects a fault into the member with the singleton and an entity, and waits until the others run all workers.
    /// </summary>
    static async Task<ShopNode> Replace(ShopCluster cluster, Action<ShopNode> fault)
    {
        await cluster.AllUp();
        await cluster.Balanced();
        var owner = (await cluster.NextWrite(ShopCluster.Singleton, Stopwatch.GetTimestamp())).Node;
        cluster.Members.Remove(owner);
        fault(owner);
        await cluster.AllUp();
        await AllWorkersRun(cluster);
        return owner;
    }

    static async Task AllWorkersRun(ShopCluster cluster)
    {
        var now = Stopwatch.GetTimestamp();
        foreach (var worker in ShopCluster.Workers) await cluster.NextWrite(worker, now);
    }

    /// <summary>The exit code makes a supervisor restart it.</summary>
    static async Task ShouldEndDowned(ShopNode node)
    {
        (await node.Child.Exited.WaitAsync(2 * Patience)).ShouldNotBe(0);
        node.Child.Errors.Lines.ShouldContain(line => line.Contains("ClusterDowningReason"));
        node.Running.ShouldBeEmpty();
    }

    /// <summary>
    /// A worker reads the clock, and writes if its lease is valid after that. So a token that follows a greater one in
    /// the order of that clock was valid when its successor already ran.
    /// </summary>
    static void ShouldHaveHadOneOwnerAtATime(ShopCluster cluster)
    {
        foreach (var worker in ShopCluster.Workers)
        {
            var writes = cluster.Writes.Where(write => write.Worker == worker).OrderBy(write => write.Time).ToList();
            writes.ShouldNotBeEmpty();
            Enumerable.Zip(writes, writes.Skip(1)).Where(pair => pair.Second.Token < pair.First.Token
                || (pair.Second.Token == pair.First.Token && pair.Second.Node != pair.First.Node)).ShouldBeEmpty();
        }
    }
}
