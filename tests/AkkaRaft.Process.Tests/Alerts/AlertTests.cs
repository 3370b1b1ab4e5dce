using System.Text.Json;

namespace AkkaRaft.Process.Tests.Alerts;

/// <summary>A fault of real processes shows in the health checks, in <c>explain</c>, and as an alert.</summary>
public sealed class AlertTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Promtool), Slow]
    public Task A_node_that_is_cut_off_from_the_leader_is_not_ready() => WithFolder(async folder =>
    {
        await using var cluster = new MonitoredCluster(folder);
        await cluster.Start();
        var before = await cluster.Scrape();
        var leader = await cluster.Leader();
        int[] ends = [leader, (leader % 3) + 1];

        cluster.Network.CutLink(cluster.PortOf(ends[0]), cluster.PortOf(ends[1]));

        // On a busy machine the follower may be elected, and then the former leader is the one that is cut off.
        var pages = await Eventually.Holds("a node that is not ready",
            () => Task.WhenAll(ends.Select(node => cluster.Get(node, "/ready"))),
            all => all.Any(page => page.Contains("is cut off")));
        var cut = ends[Array.FindIndex(pages, page => page.Contains("is cut off"))];
        pages.ShouldContain(page => page.StartsWith($"Unhealthy Node {cut} is cut off from the leader"));
        // The gauges may lag behind the page.
        var after = await Eventually.Holds("the gauges of a node that is cut off", cluster.Scrape,
            scrape => MonitoredCluster.WhoCounts(scrape, "cause=\"node_cut_off\"").Contains(cut)
                && MonitoredCluster.WhoCounts(scrape, "role=\"leader\"").Count > 0);
        await Promtool.ShouldRaise("RaftNodeIsCutOff", cut, before, after, folder);
        await cluster.AwaitExplanation($"Check the network link between nodes {cut} and {ends.Sum() - cut}");

        cluster.Network.Heal();
        await cluster.Await(cut, "/ready", "Healthy");
        await cluster.Write(cut);
    });

    [FactWith(Needs.Promtool), Slow]
    public Task Dead_connections_are_replaced() => WithFolder(async folder =>
    {
        await using var cluster = new MonitoredCluster(folder);
        await cluster.Start();
        var before = await cluster.Scrape();

        cluster.Network.ForgetConnections();

        foreach (var node in MonitoredCluster.Nodes) await cluster.Write(node);
        var after = await cluster.Scrape();
        var dialer = MonitoredCluster.WhoCounts(after, "akkaraft_connections_replaced_total")[0];
        await Promtool.ShouldRaise("RaftConnectionsDie", dialer, before, after, folder);
    });

    [FactWith(Needs.Promtool), Slow]
    public Task A_leader_whose_clock_jumps_is_reported_and_hands_over() => WithFolder(async folder =>
    {
        await using var cluster = new MonitoredCluster(folder);
        await cluster.Start();
        var before = await cluster.Scrape();
        var leader = await cluster.Leader();

        await cluster.ShiftClock(leader, seconds: 365 * 86_400);

        JsonSerializer.Deserialize<DateTimeOffset>(await cluster.Write(leader))
            .ShouldBeLessThan(DateTimeOffset.UtcNow.AddHours(1));
        (await cluster.Await(leader, "/node", $"Node {leader} has a wrong clock")).ShouldStartWith("Degraded");
        await Eventually.Holds("another leader", cluster.Leader, now => now != leader);
        await cluster.AwaitExplanation($"Node {leader} has a wrong clock");
        await Promtool.ShouldRaise("RaftClockIsSkewed", leader, before, await cluster.Scrape(), folder);
        await cluster.Await(leader, "/ready", "Healthy");
    });
}
