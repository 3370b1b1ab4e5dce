using AkkaRaft.Tests.Groups;

namespace AkkaRaft.Dashboard.Tests.Serving;

public sealed class DataTests
{
    static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_group_whose_actor_system_has_ended_does_not_break_the_page()
    {
        await using var cluster = new LocalCluster(1, "dashboard-ended");
        var client = cluster.Start(1).Client;
        await cluster.Stop(1);
        await using var page = await ServedPage.Start(options => options.Clients.Add(client));

        (await page.Data())["groups"]!.AsArray().ShouldBeEmpty();
    }

    [Fact, Slow]
    public async Task The_data_report_the_leader_and_silent_nodes()
    {
        await using var cluster = new LocalCluster(3, "dashboard-data");
        await cluster.StartAll<Tally>();
        await cluster.Stop(3);
        await cluster.Groups[1].Client.FindLeader(s_patience);
        await using var page = await ServedPage.Start(options => options.Clients.Add(cluster.Groups[1].Client));

        // A busy node answers too late now and then.
        var data = await Eventually.Holds("a leader is shown, and both nodes answer", page.Data, data =>
            data["groups"]![0]!["leader"] is not null
            && data["groups"]![0]!["nodes"]!.AsArray().Count(node => node!["answers"]!.GetValue<bool>()) == 2);

        var group = data["groups"]!.AsArray().ShouldHaveSingleItem()!;
        group["id"]!.GetValue<string>().ShouldBe("dashboard-data/default");
        var nodes = group["nodes"]!.AsArray();
        nodes.Select(node => node!["node"]!.GetValue<string>()).ShouldBe(["1", "2", "3"]);
        nodes.Select(node => node!["answers"]!.GetValue<bool>()).ShouldBe([true, true, false]);
        nodes[2]!["address"]!.GetValue<string>().ShouldBe(cluster.AddressOf(3));
        nodes.ShouldAllBe(node => node!["isVoter"]!.GetValue<bool>());
    }

    [Fact, Slow]
    public async Task The_groups_of_the_process_are_found_as_long_as_they_run()
    {
        await using var page = await ServedPage.Start();
        await using (var cluster = new LocalCluster(1, "dashboard-found"))
        {
            cluster.Start(1);
            await Eventually.Holds("the group is shown", IsShown);
        }

        await Eventually.Holds("the group is gone", async () => !await IsShown());

        async Task<bool> IsShown() => (await page.Data())["groups"]!.AsArray()
            .Any(group => group!["cluster"]!.GetValue<string>() == "dashboard-found");
    }

    [Fact]
    public async Task The_data_include_earlier_events_and_the_traffic()
    {
        await using var cluster = new LocalCluster(1, "dashboard-events");
        var group = cluster.Start(1);
        await group.Client.Propose(new Increase(1), s_patience);
        await using var page = await ServedPage.Start(options => options.Clients.Add(group.Client));

        await Eventually.Holds("the election is shown", page.Data,
            data => data["groups"]![0]!["events"]!.AsArray()
                .Any(happened => happened!["text"]!.GetValue<string>().StartsWith("Node 1 leads in term ")));
        await group.Client.Propose(new Increase(1), s_patience);
        var traffic = await Eventually.Holds("a write is shown", page.Data,
            data => data["groups"]![0]!["traffic"]!.AsArray()
                .Any(point => point!["writesPerSecond"]!.GetValue<double>() > 0));
        traffic["groups"]![0]!["traffic"]!.AsArray()
            .ShouldContain(point => point!["p99Ms"] != null && point["p99Ms"]!.GetValue<double>() > 0);
    }
}
