using AkkaRaft.Dashboard.Tests.Serving;
using AkkaRaft.Tests.Groups;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace AkkaRaft.Dashboard.Tests.Browser;

[Collection(nameof(Chromium)), Slow]
public sealed class FailOverTests(Chromium chromium)
{
    [FactWith(Needs.Chromium)]
    public async Task An_open_page_shows_how_another_node_takes_over()
    {
        await using var cluster = new LocalCluster(3, "dashboard-fail-over");
        var old = await LeaderOf(cluster);
        var survivor = cluster.Groups.First(group => $"{group.Key}" != old).Value.Client;
        await using var served = await ServedPage.Start(options => options.Clients.Add(survivor));
        await using var window = await chromium.Open(served);
        await Expect(window.RowOf(old).Locator(".role")).ToHaveTextAsync("Leader");

        await cluster.Stop(int.Parse(old, CultureInfo.InvariantCulture));

        await Expect(window.RowOf(old).Locator(".role")).ToHaveTextAsync("Unreachable");
        var successor = window.Page.Locator("#nodes > tr").Filter(new() { HasText = "Leader" });
        await Expect(successor).ToHaveCountAsync(1);
        await Expect(window.Page.Locator("#level")).ToHaveTextAsync("Needs attention");
        var next = await successor.Locator(".id").TextContentAsync();
        await Expect(window.Page.Locator("#verdict")).ToContainTextAsync($"node {next}");
        await Expect(window.Page.Locator("#events")).ToContainTextAsync($"Node {next} leads in term");
        await Expect(window.Page.Locator(".plot text.election").First).ToHaveTextAsync("election");
        window.Complaints.ShouldBeEmpty();
    }

    [FactWith(Needs.Chromium)]
    public async Task Leadership_is_transferred_by_keyboard_alone()
    {
        await using var cluster = new LocalCluster(3, "dashboard-keyboard");
        var old = await LeaderOf(cluster);
        var next = old == "1" ? "2" : "1";
        await using var served = await ServedPage.Start(options =>
        {
            options.LocalBrowsersMayAct = true;
            options.Clients.Add(cluster.Groups[1].Client);
        });
        await using var window = await chromium.Open(served);
        var keyboard = window.Page.Keyboard;
        var button = window.RowOf(next).GetByRole(AriaRole.Button);
        await Expect(button).ToHaveAccessibleNameAsync($"Make leader: node {next}");

        for (var i = 0; i < 20 && !await HasFocus(button); i++) await keyboard.PressAsync("Tab");
        await keyboard.PressAsync("Enter");
        await Expect(window.Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync($"Make node {next} the leader?");
        await keyboard.PressAsync("Tab");
        await keyboard.PressAsync("Enter");

        // On a busy machine a node may not be elected in time. Then the dialog says so, and asks again.
        var told = window.Page.Locator("#told");
        var yes = window.Page.Locator("#ask-yes:enabled");
        await Eventually.Holds("leadership is handed over", async () =>
        {
            if (await yes.IsVisibleAsync()) await yes.PressAsync("Enter");
            return await told.TextContentAsync() != "";
        });
        await Expect(told).ToContainTextAsync($"Node {next} is the leader in term");
        await Expect(window.RowOf(next).Locator(".role")).ToHaveTextAsync("Leader");
        // A keyboard user continues from there, although the button does something else now.
        await Expect(window.Page.Locator("section:has(#nodes) :focus")).ToHaveCountAsync(1);
        await Expect(button).ToHaveAccessibleNameAsync($"Transfer leadership: node {next}");
        window.Complaints.ShouldBeEmpty();
    }

    static async Task<string> LeaderOf(LocalCluster cluster)
    {
        foreach (var node in new[] { 1, 2, 3 }) cluster.Start(node);
        return (await cluster.Groups[1].Client.FindLeader()).Node.Value;
    }

    static Task<bool> HasFocus(ILocator element) => element.EvaluateAsync<bool>("it => it === document.activeElement");
}
