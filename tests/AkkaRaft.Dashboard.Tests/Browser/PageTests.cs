using System.Text.RegularExpressions;
using AkkaRaft.Dashboard.Tests.Serving;
using AkkaRaft.Dashboard.Watching;
using AkkaRaft.Tests.Groups;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace AkkaRaft.Dashboard.Tests.Browser;

[Collection(nameof(Chromium)), Slow]
public sealed class PageTests(Chromium chromium)
{
    const string Hostile =
        "<img src=x onerror=\"document.title='owned'\"><b>bold</b><script>alert(1)</script> &amp; '\"";

    [FactWith(Needs.Chromium)]
    public async Task Text_from_nodes_and_users_never_becomes_markup()
    {
        await using var served = await ServedPage.Start();
        var group = MadeUpState.Group(Hostile) with
        {
            Verdict = Hostile,
            HeldUp = [Hostile],
            Findings = [new FindingData(Hostile, Hostile, [new EvidenceData(Hostile, Hostile)])],
            Nodes =
            [
                MadeUpState.Node("1", Hostile) with { Address = Hostile, Release = Hostile },
                MadeUpState.Node(Hostile) with
                {
                    Disk = new DiskData(1, 2, null, Hostile), Snapshot = new SnapshotData(1, 2, Hostile),
                    Repair = new RepairData(true, $"is repairing {Hostile}"),
                },
                MadeUpState.Node("3") with { Role = "stopped", WhyStopped = Hostile },
                new NodeData("4", "10.0.0.4:4053", Answers: false) { LastTrouble = Hostile },
            ],
            Events = [new EventData(MadeUpState.Now, Hostile, Hostile, Hostile)],
            Tables =
                [new TableData(Hostile, [Hostile]) { Rows = [[Hostile]], ReadAt = MadeUpState.Now, Trouble = Hostile }],
        };
        await using var window = await chromium.Open(served, page =>
            MadeUpState.Show(page, group, MadeUpState.Group()));
        await window.Page.GetByRole(AriaRole.Link, new() { Name = Hostile }).ClickAsync();

        foreach (var place in new[] { "#verdict", ".what", ".todo", ".evidence li", ".address", ".events .text",
            "#tables h2", "#tables p", "#tables th", "#tables td" })
            await Expect(window.Page.Locator(place).First).ToContainTextAsync(Hostile);
        await Expect(window.Page.Locator("#nodes")).ToContainTextAsync($"It is repairing {Hostile}");
        await Expect(window.Page.Locator("#nodes")).ToContainTextAsync($"Last response: {Hostile}");
        (await window.Page.Locator("main :is(img, b:not(.legend b), script), nav :is(img, b, script)").CountAsync())
            .ShouldBe(0);
        (await window.Page.TitleAsync()).ShouldContain(Hostile);
        window.Complaints.ShouldBeEmpty();
    }

    /// <summary>Names, landmarks, contrasts and more, by the rules of axe (WCAG 2 A and AA).</summary>
    [TheoryWith(Needs.Chromium)]
    [InlineData(ColorScheme.Light, 1400)]
    [InlineData(ColorScheme.Dark, 360)]
    public async Task The_page_has_no_accessibility_violations(ColorScheme colors, int width)
    {
        await using var served = await ServedPage.Start();
        var group = MadeUpState.Group() with
        {
            Leader = null,
            CanWrite = false,
            Findings = [new FindingData("No majority takes part.", "Start node 3.",
                [new EvidenceData("3", "is silent")])],
            Nodes =
            [
                MadeUpState.Node("1", "candidate"),
                MadeUpState.Node("2") with { Lag = 5000 },
                new NodeData("3", "10.0.0.3:4053", Answers: false),
            ],
            Events = [new EventData(MadeUpState.Now, "1", "election", "Node 1 asks for votes in term 8.")],
            Traffic = [new TrafficData(MadeUpState.Now, 12, 2, 9, 0, 0)],
            Tables =
            [
                new TableData("Locks and leases", ["Name", "Owner", "Fencing token"])
                {
                    Rows = [[new string('n', 200), "web-1:4711", "1767323045000000"]], HasMore = true,
                    ReadAt = MadeUpState.Now, Trouble = "The group did not answer in time.",
                },
            ],
        };
        await using var window = await chromium.Open(served, async page =>
        {
            await page.EmulateMediaAsync(new() { ColorScheme = colors, ReducedMotion = ReducedMotion.Reduce });
            await page.SetViewportSizeAsync(width, 900);
            await MadeUpState.Show(page, group, MadeUpState.Group("other"));
        });
        await Expect(window.Page.Locator("#level")).ToHaveTextAsync("Unavailable for writes");
        await Expect(window.Page.Locator("#tables p"))
            .ToHaveTextAsync(new Regex("^Not current: as of .* there are more"));

        var found = await window.Page.RunAxe();

        found.Passes.Length.ShouldBeGreaterThan(20);
        found.Violations.Select(rule => $"{rule.Id}: {string.Join(", ", rule.Nodes.Select(node => node.Html))}")
            .ShouldBeEmpty();
        (await window.Page.EvaluateAsync<int>("() => document.documentElement.scrollWidth - innerWidth")).ShouldBe(0);
    }

    [FactWith(Needs.Chromium)]
    public async Task Back_returns_to_the_group_that_was_shown_first()
    {
        await using var served = await ServedPage.Start();
        await using var window = await chromium.Open(served, page =>
            MadeUpState.Show(page, MadeUpState.Group("first"), MadeUpState.Group("second")));
        var name = window.Page.Locator("#name");
        await Expect(name).ToHaveTextAsync("orders/first");
        await window.Page.GetByRole(AriaRole.Link, new() { Name = "second" }).ClickAsync();
        await Expect(name).ToHaveTextAsync("orders/second");

        await window.Page.GoBackAsync();

        await Expect(name).ToHaveTextAsync("orders/first");
        window.Page.Url.ShouldEndWith("#orders%2Ffirst");
    }

    [FactWith(Needs.Chromium)]
    public async Task An_application_table_shows_its_text_as_stored()
    {
        const string Name = "two  spaces\u202e";
        await using var served = await ServedPage.Start();
        var group = MadeUpState.Group() with { Tables = [new TableData("Locks", ["Name"]) { Rows = [[Name]] }] };
        await using var window = await chromium.Open(served, page => MadeUpState.Show(page, group));

        (await window.Page.Locator("#tables td").InnerTextAsync()).ShouldBe(Name);
        await Expect(window.Page.Locator("#tables .invisible")).ToHaveAttributeAsync("data-code", "U+202E");
    }

    [FactWith(Needs.Chromium)]
    public async Task Divergence_is_the_headline_and_is_red_although_writes_commit()
    {
        await using var served = await ServedPage.Start();
        var group = GroupReport.Of(new("orders"), new("main"), AkkaRaft.Tests.Diagnostics.Told.Diverged());
        await using var window = await chromium.Open(served, page => MadeUpState.Show(page, group));

        await Expect(window.Page.Locator("#verdict")).ToHaveTextAsync("The replicas have diverged.");
        await Expect(window.Page.Locator("#head")).ToHaveAttributeAsync("data-level", "bad");
        await Expect(window.Page.Locator("#more")).ToContainTextAsync("Node 3 is unreachable");
    }

    [FactWith(Needs.Chromium)]
    public async Task An_unhealthy_node_is_highlighted_by_text()
    {
        await using var served = await ServedPage.Start();
        var group = MadeUpState.Group() with
        {
            Nodes =
            [
                MadeUpState.Node("1", "leader"),
                MadeUpState.Node("2") with { Lag = 5000, Disk = new DiskData(900, 4000, 3800, null) },
                new NodeData("3", "10.0.0.3:4053", Answers: false) { HeardAgoMs = 42_000 },
            ],
        };
        await using var window = await chromium.Open(served, page => MadeUpState.Show(page, group));

        await Expect(window.Page.Locator("#level")).ToHaveTextAsync("Needs attention");
        await Expect(window.RowOf("1").Locator(".odd")).ToBeHiddenAsync();
        await Expect(window.RowOf("2").Locator(".odd li")).ToHaveTextAsync(
            ["Disk: a write has been in flight for 3.8 s", "5,000 entries behind the leader"],
            new() { UseInnerText = true });
        await Expect(window.RowOf("3")).ToContainTextAsync("Unreachable");
        await Expect(window.RowOf("3").Locator(".odd")).ToHaveTextAsync("Last seen by another node 42 s ago",
            new() { UseInnerText = true });
    }

    [FactWith(Needs.Chromium)]
    public async Task Points_from_the_background_are_one_line_that_breaks_where_nothing_is_known()
    {
        await using var served = await ServedPage.Start();
        int[] secondsAgo = [120, 110, 100, 20, 10, 1, 0];
        var points = secondsAgo.Select(ago => new TrafficData(MadeUpState.Now.AddSeconds(-ago), 9, 2, 9, 0, 0));
        var group = MadeUpState.Group() with { Traffic = [.. points] };
        await using var window = await chromium.Open(served, page => MadeUpState.Show(page, group));

        await Expect(window.Page.Locator(".plot").First.Locator(".area")).ToHaveCountAsync(2);
    }

    /// <summary>A leader whose followers' disks hang commits nothing; and what the page does not reach, clients
    /// may.</summary>
    [TheoryWith(Needs.Chromium)]
    [InlineData(true, "Unavailable for writes")]
    [InlineData(false, "Status unknown")]
    public async Task The_headline_says_what_clients_can_do(bool answers, string word)
    {
        await using var served = await ServedPage.Start();
        var group = answers
            ? MadeUpState.Group() with { IsWell = false, CanWrite = false }
            : MadeUpState.Group() with { IsWell = false, CanWrite = null, Leader = null,
                Nodes = [new NodeData("1", "10.0.0.1:4053", Answers: false)] };
        await using var window = await chromium.Open(served, page => MadeUpState.Show(page, group));

        await Expect(window.Page.Locator("#level")).ToHaveTextAsync(word);
        await Expect(window.Page).ToHaveTitleAsync($"{word}: orders/main");
        await Expect(window.Page.GetByRole(AriaRole.Status).First).ToHaveTextAsync(
            $"{word}: orders/main. {(answers ? "Leader: node 1" : "All nodes unreachable")}.");
    }

    /// <summary>Without a leader no node refuses anything, and clients get nothing.</summary>
    [FactWith(Needs.Chromium)]
    public async Task A_report_does_not_take_silence_for_success()
    {
        await using var served = await ServedPage.Start();
        var group = MadeUpState.Group() with
            { Leader = null, CanWrite = false, Traffic = [new TrafficData(MadeUpState.Now, 0, null, null, 0, 0)] };
        await using var window = await chromium.Open(served, async page =>
        {
            await page.AddInitScriptAsync("Object.defineProperty(navigator, 'clipboard', { value: undefined })");
            await MadeUpState.Show(page, group);
        });

        await window.Page.GetByRole(AriaRole.Button, new() { Name = "Copy as text" }).ClickAsync();

        var report = await window.Page.Locator("#ask-report").InputValueAsync();
        report.ShouldContain("orders/main, 2026-01-02 03:04:05 UTC: Unavailable for writes");
        report.ShouldContain("rejected or outcome unknown: 0/s; last 5 minutes: up to 0\n  commands that reached no "
            + "leader are not counted");
    }

    [FactWith(Needs.Chromium)]
    public async Task An_application_command_runs_after_confirmation()
    {
        await using var cluster = new LocalCluster(1, "orders");
        var client = cluster.Start(1).Client;
        var drain = new RaftDashboardCommand("drain", "Drain", (target, _) => target.Node!.Value.Value == "2"
            ? Task.FromResult("Node 2 gets no more requests.")
            : throw new InvalidOperationException("Node 1 has to stay."));
        await using var served = await ServedPage.Start(options =>
        {
            options.LocalBrowsersMayAct = true;
            options.Clients.Add(client);
            options.Commands.Add(drain);
        });
        await using var window = await chromium.Open(served, page =>
            MadeUpState.Show(page, [drain], MadeUpState.Group("default")));
        var dialog = window.Page.GetByRole(AriaRole.Dialog);
        var yes = dialog.GetByRole(AriaRole.Button, new() { Name = "Drain" });

        await window.Page.GetByRole(AriaRole.Button, new() { Name = "Drain node 1" }).ClickAsync();
        await yes.ClickAsync();
        await Expect(dialog.GetByRole(AriaRole.Alert)).ToHaveTextAsync("Node 1 has to stay.");
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Close" }).ClickAsync();

        await window.Page.GetByRole(AriaRole.Button, new() { Name = "Drain node 2" }).ClickAsync();
        await yes.ClickAsync();
        await Expect(window.Page.Locator("#told")).ToHaveTextAsync("Node 2 gets no more requests.");
        await Expect(dialog).ToBeHiddenAsync();
    }

    [FactWith(Needs.Chromium)]
    public async Task A_page_whose_server_is_gone_shows_its_age_and_reconnects()
    {
        await using var served = await ServedPage.Start();
        await using var window = await chromium.Open(served, page => MadeUpState.Show(page, MadeUpState.Group()));
        await Expect(window.Page.Locator("#verdict")).ToHaveTextAsync("There is a leader: node 1, of term 7.");

        await window.Page.UnrouteAllAsync();
        await window.Page.RouteAsync("**/raft/*", route => route.FulfillAsync(new() { Status = 502 }));
        var broken = window.Page.Locator("#broken");
        await Expect(broken).ToHaveTextAsync(new Regex("status 502. Last update at [0-9:]{8}, [0-9]+ s ago."));
        await Expect(window.Page.GetByRole(AriaRole.Status).First).ToContainTextAsync("Not receiving updates.");
        (await window.Page.RunAxe()).Violations.Select(rule => rule.Id).ShouldBeEmpty();

        await MadeUpState.Show(window.Page, MadeUpState.Group() with
            { Verdict = "There is a leader: node 1, of term 8." });
        await Expect(broken).ToBeHiddenAsync();
        await Expect(window.Page.Locator("#verdict")).ToHaveTextAsync("There is a leader: node 1, of term 8.");
    }
}
