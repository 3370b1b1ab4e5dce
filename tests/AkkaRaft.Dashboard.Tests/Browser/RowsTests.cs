using System.Net;
using AkkaRaft.Dashboard.Tests.Serving;
using AkkaRaft.Tests.Groups;
using Deque.AxeCore.Playwright;
using static Microsoft.Playwright.Assertions;

namespace AkkaRaft.Dashboard.Tests.Browser;

public sealed record Shelve(string[] Titles);

public sealed class Shelves : TransactionalStateMachine
{
    public Shelves()
    {
        var books = Table<int, string>("books");
        Command((Shelve shelve) =>
        {
            foreach (var (place, title) in shelve.Titles.Index()) books[place] = title;
        });
    }
}

/// <summary>The view of a group's rows.</summary>
[Collection(nameof(Chromium))]
public sealed class RowsTests(Chromium chromium)
{
    const string Hostile = "<img src=x onerror=alert(1)><b>bold</b>";
    const string Books = "/raft/rows?group=dashboard-rows/default&table=books";

    [Fact]
    public async Task Only_viewers_who_meet_the_data_policy_get_rows()
    {
        await using var cluster = new LocalCluster(1, "dashboard-rows");
        var client = await Filled(cluster);
        await using var off = await Serve(client, null);
        await using var on = await Serve(client, "lead");

        (await off.Get(Books, ("User", "ada"))).StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        (await on.Get(Books, ("User", "bob"))).StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        (await on.Get(Books)).IsSuccessStatusCode.ShouldBeFalse();
        (await on.Get($"{Books}&key=x", ("User", "ada"))).StatusCode.ShouldBe(HttpStatusCode.BadRequest);
        var rows = await (await on.Get($"{Books}&key=0", ("User", "ada"))).Content.ReadAsStringAsync();
        rows.ShouldContain("bold");
        rows.ShouldNotContain('<');
    }

    [FactWith(Needs.Chromium), Slow]
    public async Task Rows_are_shown_in_pages_as_text()
    {
        await using var cluster = new LocalCluster(1, "dashboard-rows");
        await using var served = await Serve(await Filled(cluster), "lead");
        await using var window = await chromium.Open(served,
            page => page.SetExtraHTTPHeadersAsync([new("User", "ada")]));
        var (page, rows) = (window.Page, window.Page.Locator("#data-rows tr"));

        await page.Locator("#data summary").ClickAsync();
        await Expect(page.Locator("#data-table")).ToContainTextAsync("books: 60 rows");
        await page.Locator("#data-show").ClickAsync();
        await Expect(rows).ToHaveCountAsync(50);
        await Expect(rows.First).ToContainTextAsync(Hostile);
        (await page.Locator("#data :is(img, b)").CountAsync()).ShouldBe(0);
        (await page.RunAxe()).Violations.Select(rule => rule.Id).ShouldBeEmpty();

        await page.Locator("#data-next").ClickAsync();
        await Expect(rows).ToHaveCountAsync(10);
        await Expect(page.Locator("#data-next")).ToBeHiddenAsync();
        await page.Locator("#data-key").FillAsync("7");
        await page.Locator("#data-key").PressAsync("Enter");
        await Expect(rows).ToHaveTextAsync(["7\"book 7\""]);
        window.Complaints.ShouldBeEmpty();
    }

    static async Task<RaftClient> Filled(LocalCluster cluster)
    {
        var client = await cluster.StartAll<Shelves>();
        await client.Propose(new Shelve([Hostile, .. Enumerable.Range(1, 59).Select(number => $"book {number}")]),
            TimeSpan.FromMinutes(1));
        return client;
    }

    static Task<ServedPage> Serve(RaftClient client, string? policy) => ServedPage.Start(options =>
    {
        options.Clients.Add(client);
        (options.ReadPolicy, options.ActPolicy, options.DataPolicy) = ("ops", "ops", policy);
    }, NamedUsers.Add);
}
