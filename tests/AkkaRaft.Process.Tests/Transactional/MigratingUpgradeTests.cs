using System.Net;
using AkkaRaft.Process.Tests.Chaos;

namespace AkkaRaft.Process.Tests.Transactional;

/// <summary>A node of release 0.5 has no standby, and would stop at the agreement of a <c>Migration</c>.</summary>
[Slow, Trait("Category", "Releases")]
public sealed class MigratingUpgradeTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Shell | Needs.History)]
    public Task Nodes_of_0_5_serve_until_the_last_one_stops_and_the_group_then_migrates() => WithFolder(async folder =>
    {
        var released = await ReleasedPrograms.Of(Release.Of("0.5"), "Tickets");
        await using var shop = new TicketShop(folder, "tickets", size: 3);
        await Task.WhenAll(shop.Nodes.Select(node => shop.Deploy(node, released)));
        await Open("hamlet");

        await Upgrade(3);
        await Upgrade(2);
        await Eventually.Holds("the reason", () => shop.StatusOf(2),
            status => status.Upgrade!.HeldUp.Any(why => why.Contains("node 1 to stop", StringComparison.Ordinal)));
        await Open("lear");

        // A rollback is still possible.
        await shop.Deploy(2, released);
        await Open("macbeth", node: 2);
        await Upgrade(2);
        await Open("othello");
        (await shop.StatusOf(1)).Upgrade!.MachineVersion.ShouldBe(1);

        await Upgrade(1);
        (await shop.Send(HttpMethod.Get, "shows")).Body.ShouldBe("hamlet 20, lear 20, macbeth 20, othello 20");

        // A retry after a lost answer finds that the show exists.
        async Task Open(string show, int node = 1) =>
            (await shop.Send(HttpMethod.Put, $"shows/{show}?seats=10", node: node)).Status
                .ShouldBeOneOf(HttpStatusCode.OK, HttpStatusCode.Conflict);

        async Task Upgrade(int node)
        {
            await shop.Deploy(node, NodeWithClients.Program, NextTickets.Verb);
            (await shop.Send(HttpMethod.Get, "ready", node: node)).Status.ShouldBe(HttpStatusCode.OK);
        }
    });
}
