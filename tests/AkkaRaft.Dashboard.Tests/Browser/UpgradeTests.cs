using AkkaRaft.Dashboard.Tests.Serving;
using AkkaRaft.Tests.Groups;
using static Microsoft.Playwright.Assertions;

namespace AkkaRaft.Dashboard.Tests.Browser;

/// <summary>The page of a real group whose application is being upgraded.</summary>
[Collection(nameof(Chromium)), Slow]
public sealed class UpgradeTests(Chromium chromium)
{
    [FactWith(Needs.Chromium)]
    public async Task The_page_shows_versions_what_the_upgrade_waits_for_and_why_a_node_that_is_gone_had_stopped()
    {
        await using var cluster = new LocalCluster(3, "upgrade");
        cluster.Start(1);
        cluster.Start<SecondTally>(2);
        cluster.Start<SecondTally>(3);
        await using var served = await ServedPage.Start(options => options.Clients.Add(cluster.Groups[2].Client));
        await using var window = await chromium.Open(served);

        await Expect(window.Page.Locator("#nodes [data-name='App version']")).ToHaveTextAsync(["1", "2", "2"]);
        await Expect(window.Page.Locator("#facts")).ToContainTextAsync("App version1 in use");
        await Expect(window.Page.Locator("#upgrade"))
            .ToContainTextAsync("version 2 of the state machine waits for node 1");

        // Node 1 is upgraded, and rolled back when it is too late.
        await cluster.Stop(1);
        var upgraded = cluster.Start<SecondTally>(1);
        await Eventually.Holds("version 2", async () => (await upgraded.GetStatus()).Upgrade?.MachineVersion == 2);
        await Expect(window.Page.Locator("#upgrade")).ToBeHiddenAsync();
        await cluster.Stop(1);
        cluster.Start(1);
        const string Why = "the group runs version 2 of its state machine, and this node has 1";
        await Expect(window.RowOf("1")).ToContainTextAsync(Why);

        await cluster.Stop(1);
        await Expect(window.RowOf("1")).ToContainTextAsync("Unreachable");
        await Expect(window.RowOf("1")).ToContainTextAsync(Why);
        window.Complaints.ShouldBeEmpty();
    }

    [FactWith(Needs.Chromium)]
    public async Task A_page_that_never_reached_a_failed_node_learns_the_reason_from_its_peers()
    {
        await using var cluster = new LocalCluster(3, "farewell");
        var failing = cluster.Start<Quitter>(1);
        var others = (RaftGroup[])[cluster.Start(2), cluster.Start(3)];
        await failing.Client.Query<long>(new HowMany(), timeout: TimeSpan.FromSeconds(60));
        await others[0].Client.Propose<long>(new Increase(1), TimeSpan.FromSeconds(60));
        await failing.WhenStopped;
        await cluster.Stop(1);

        await using var served = await ServedPage.Start(options => options.Clients.Add(others[0].Client));
        await using var window = await chromium.Open(served);

        await Expect(window.RowOf("1")).ToContainTextAsync("its state machine ended by itself");
    }

    public sealed class Quitter : RaftStateMachine
    {
        public Quitter()
        {
            Command<Increase>(increase =>
            {
                Context.Stop(Self);
                return increase.By;
            });
            Query<HowMany>(_ => 0L);
            Snapshot(() => 0L, _ => { });
        }
    }

    public sealed class SecondTally : RaftStateMachine
    {
        long _value;

        public SecondTally()
        {
            Version(2);
            Command<Increase>(increase => _value += increase.By);
            Query<HowMany>(_ => _value);
            Snapshot(() => _value, value => _value = value);
        }
    }
}
