using System.Net;
using System.Text.RegularExpressions;
using AkkaRaft.Dashboard.Tests.Serving;
using AkkaRaft.Tests.Groups;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace AkkaRaft.Dashboard.Tests.Browser;

public sealed record Shelve(string[] Titles);

public sealed record Jot(string Key, string Text);

public sealed class Shelves : TransactionalStateMachine
{
    public Shelves()
    {
        var books = Table<int, string>("books");
        var notes = Table<string, string>("notes");
        Command((Jot jot) => { notes[jot.Key] = jot.Text; });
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

    static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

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

    [Theory]
    [InlineData("Development", false, null, HttpStatusCode.Forbidden)]
    [InlineData("Development", true, "X-Forwarded-For", HttpStatusCode.Forbidden)]
    [InlineData("Production", true, null, HttpStatusCode.Forbidden)]
    [InlineData("Development", true, null, HttpStatusCode.BadRequest)]   // allowed, but there is no such group
    public async Task Without_a_policy_only_local_browsers_in_Development_can_be_given_rows(string environment,
        bool isOn, string? proxyHeader, HttpStatusCode status)
    {
        await using var served = await ServedPage.Mapped(NamedUsers.Add, app => app.MapRaftDashboard("/raft", options =>
        {
            options.ReadPolicy = "ops";
            options.LocalBrowsersMayReadRows = isOn;
        }), environment);

        using var answer = await served.Get("/raft/rows", ("User", "ada"), (proxyHeader ?? "Other", "192.0.2.1"));

        answer.StatusCode.ShouldBe(status);
    }

    [FactWith(Needs.Chromium), Slow]
    public async Task Rows_are_shown_in_pages_as_text()
    {
        await using var cluster = new LocalCluster(1, "dashboard-rows");
        await using var served = await Serve(await Filled(cluster), "lead");
        await using var window = await OpenRows(served);
        var (page, rows) = (window.Page, window.Page.Locator("#data-rows tr"));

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

    [FactWith(Needs.Chromium), Slow]
    public async Task The_results_always_answer_the_search_above_them()
    {
        await using var cluster = new LocalCluster(1, "dashboard-rows");
        var client = await Filled(cluster);
        await client.Propose(new Shelve([.. Enumerable.Repeat("book", 120)]), s_patience);
        await using var served = await Serve(client, "lead");
        await using var window = await OpenRows(served);
        var (page, rows) = (window.Page, window.Page.Locator("#data-rows tr"));
        await Expect(page.Locator("#data-table")).ToContainTextAsync("books: 120 rows");
        await page.Locator("#data-show").ClickAsync();
        await rows.Last.ScrollIntoViewIfNeededAsync();

        await page.Locator("#data-next").ClickAsync();
        await Expect(rows.First.Locator("th")).ToHaveTextAsync("50");
        await Expect(rows.First).ToBeInViewportAsync();
        await Expect(page.Locator("#data-note")).ToContainTextAsync("Rows 51 to 100; there are more.");

        await client.Propose(new Jot("new", "note"), s_patience);
        await page.Locator("#data-table").SelectOptionAsync("notes");
        await Expect(rows).ToHaveTextAsync(["\"new\"\"note\""]);
        await Expect(page.Locator("#data-table option:checked")).ToContainTextAsync("notes: 1 row,");
        await Expect(page.Locator("#data-note")).ToContainTextAsync("1 row.");

        await page.Locator("#data-prefix").FillAsync("old");
        await Expect(rows).ToHaveCountAsync(0);
        await Expect(page.Locator("#data-note")).ToHaveTextAsync("Press Enter to search.");
        window.Complaints.ShouldBeEmpty();
    }

    [FactWith(Needs.Chromium), Slow]
    public async Task Stored_text_is_readable_and_cannot_disguise_itself()
    {
        const string Family = "\U0001F468\u200d\U0001F469\u200d\U0001F467";
        const string Text = $"a   b ad\u200dmin {Family} \u2069\u202efdp.exe";
        await using var cluster = new LocalCluster(1, "dashboard-rows");
        var client = await Filled(cluster);
        await client.Propose(new Jot("customer-1", Text), s_patience);
        await client.Propose(new Jot("customer-2", new string('x', 5000)), s_patience);
        await using var served = await Serve(client, "lead");
        await using var window = await OpenRows(served);
        var (page, value) = (window.Page, window.Page.Locator("#data-rows td").First);

        await page.Locator("#data-table").SelectOptionAsync("notes");
        await page.Locator("#data-show").ClickAsync();

        (await value.InnerTextAsync()).ShouldBe($"\"{Text}\"");
        (await value.Locator(".invisible").EvaluateAllAsync<string[]>("all => all.map(one => one.dataset.code)"))
            .ShouldBe(["U+200D", "U+2069", "U+202E"]);
        (await LeftEdgeOf(value, "fdp")).ShouldBeLessThan(await LeftEdgeOf(value, "exe"));
        foreach (var width in (int[])[1400, 360])
        {
            await page.SetViewportSizeAsync(width, 800);
            (await LinesOf(page.Locator("#data-rows th").Last)).ShouldBe(1);
            await Eventually.Holds("the page fits the window",
                () => page.EvaluateAsync<bool>("() => document.documentElement.scrollWidth <= innerWidth"));
        }
    }

    [FactWith(Needs.Chromium), Slow]
    public async Task Rows_work_again_after_an_outage()
    {
        await using var cluster = new LocalCluster(2, "dashboard-outage");
        var client = await Filled(cluster);
        await cluster.Stop(2);
        await using var served = await Serve(client, "lead");
        await using var window = await OpenRows(served);
        var note = window.Page.Locator("#data-note");
        await Expect(note).ToHaveTextAsync(new Regex(" within [0-9]+ ms.* Retrying.$"));

        cluster.Start<Shelves>(2);

        await Expect(window.Page.Locator("#data-table")).ToContainTextAsync("books: 60 rows");
        await window.Page.Locator("#data-show").ClickAsync();
        await Expect(window.Page.Locator("#data-rows tr")).ToHaveCountAsync(50);
    }

    async Task<Window> OpenRows(ServedPage served)
    {
        var window = await chromium.Open(served, page => page.SetExtraHTTPHeadersAsync([new("User", "ada")]));
        await window.Page.Locator("#data summary").ClickAsync();
        return window;
    }

    static Task<double> LeftEdgeOf(ILocator element, string word) => element.EvaluateAsync<double>("""
        (element, word) => {
          const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
          while (!texts.nextNode().data.includes(word));
          const range = new Range();
          range.setStart(texts.currentNode, texts.currentNode.data.indexOf(word));
          range.setEnd(texts.currentNode, range.startOffset + word.length);
          return range.getBoundingClientRect().left;
        }
        """, word);

    static Task<int> LinesOf(ILocator element) => element.EvaluateAsync<int>("""
        element => {
          const range = new Range();
          range.selectNode(document.createTreeWalker(element, NodeFilter.SHOW_TEXT).nextNode());
          return range.getClientRects().length;
        }
        """);

    static async Task<RaftClient> Filled(LocalCluster cluster)
    {
        var client = await cluster.StartAll<Shelves>();
        await client.Propose(new Shelve([Hostile, .. Enumerable.Range(1, 59).Select(number => $"book {number}")]),
            s_patience);
        return client;
    }

    static Task<ServedPage> Serve(RaftClient client, string? policy) => ServedPage.Start(options =>
    {
        options.Clients.Add(client);
        (options.ReadPolicy, options.ActPolicy, options.DataPolicy) = ("ops", "ops", policy);
    }, NamedUsers.Add);
}
