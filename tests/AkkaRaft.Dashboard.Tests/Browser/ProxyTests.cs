using AkkaRaft.Dashboard.Tests.Serving;
using AkkaRaft.Tests.Groups;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace AkkaRaft.Dashboard.Tests.Browser;

/// <summary>A service in Production, behind nginx with the manual's configuration.</summary>
[Collection(nameof(Chromium)), Slow]
public sealed class ProxyTests(Chromium chromium)
{
    [FactWith(Needs.Chromium | Needs.Nginx)]
    public async Task The_page_works_behind_a_proxy_and_notices_when_the_server_falls_silent()
    {
        await using var cluster = new LocalCluster(3, "dashboard-proxy");
        var client = await cluster.StartAll<Shelves>();
        await client.Propose(new Shelve(["Emma"]), TimeSpan.FromMinutes(1));
        await cluster.Lead(1);
        await using var served = await Serve(client);
        using var link = new PausableLink(served.Browser.BaseAddress!.Port);
        await using var nginx = new Nginx(
            new ManualPage("docs/dashboard.md")["proxy"].Replace("127.0.0.1:5001", $"127.0.0.1:{link.Port}"));
        await nginx.Listens();
        await using var window = await chromium.OpenAddress($"{nginx.Address}/orders/raft", async page =>
        {
            await page.SetExtraHTTPHeadersAsync([new("User", "ada")]);
            // The page would fall back to polling, and so hide a stream that the proxy holds back.
            await page.RouteAsync("**/raft/data", route => route.AbortAsync());
        });
        var page = window.Page;

        await page.Locator("#data summary").ClickAsync();
        await page.Locator("#data-table").SelectOptionAsync("books");
        await Expect(page.Locator("#data-rows")).ToContainTextAsync("Emma");

        await MakeLeader(window, "2");
        await cluster.Stop(2);
        await Expect(window.RowOf("2").Locator(".role")).ToHaveTextAsync("Unreachable");
        (await page.Locator("#told").TextContentAsync()).ShouldBeEmpty();

        await page.UnrouteAllAsync();
        link.Pause();
        await UnknownStatus.IsShownEverywhere(page);
        await Expect(page.Locator("#nodes button:not([aria-disabled])")).ToHaveCountAsync(0);

        link.Resume();
        await Expect(page.Locator("#level")).ToHaveTextAsync("Needs attention");
    }

    static Task<ServedPage> Serve(RaftClient client) => ServedPage.Mapped(NamedUsers.Add,
        app => app.MapRaftDashboard("/raft", options =>
        {
            options.Clients.Add(client);
            (options.ReadPolicy, options.ActPolicy, options.DataPolicy) = ("ops", "lead", "lead");
        }), "Production");

    // On a busy machine, an election can come between. The page then refuses, or does not show the outcome.
    static Task MakeLeader(Window window, string node) => Eventually.Holds($"node {node} is made leader", async () =>
    {
        var page = window.Page;
        await window.RowOf(node).GetByRole(AriaRole.Button).ClickAsync();
        await page.Locator("#ask-yes").ClickAsync();
        await page.WaitForFunctionAsync("() => !ask.open || !document.getElementById('ask-yes').disabled");
        await page.Keyboard.PressAsync("Escape");
        return await page.Locator("#told").TextContentAsync() is { } told
            && told.StartsWith($"Node {node} is the leader", StringComparison.Ordinal);
    });
}
