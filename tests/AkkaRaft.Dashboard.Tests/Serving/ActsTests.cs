using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using AkkaRaft.Tests.Groups;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.Dashboard.Tests.Serving;

public sealed class ActsTests(OneNode one) : IClassFixture<OneNode>
{
    [Fact, Slow]
    public async Task Leadership_is_transferred_with_the_pages_token()
    {
        await using var cluster = new LocalCluster(3, "dashboard-transfer");
        foreach (var node in new[] { 1, 2, 3 }) cluster.Start(node);
        var client = cluster.Groups[1].Client;
        var old = await client.FindLeader(TimeSpan.FromSeconds(60));
        var next = old.Node.Value == "1" ? "2" : "1";
        await using var page = await Serve(options => options.Clients.Add(client));

        using var done = await Transfer(next, old);

        done.StatusCode.ShouldBe(HttpStatusCode.OK);
        var now = await client.FindLeader(TimeSpan.FromSeconds(60));
        now.Node.Value.ShouldBe(next);
        (await TextOf(done, "text")).ShouldStartWith($"Node {next} is the leader in term ");

        // The page was held still, or the click came late.
        using var late = await Transfer(null, old);
        late.StatusCode.ShouldBe(HttpStatusCode.Conflict);
        (await TextOf(late, "detail"))
            .ShouldStartWith($"The leader has changed: it is node {next}, in term {now.Term}. Nothing was done");

        using var nobody = await Transfer("9", now);
        nobody.StatusCode.ShouldBe(HttpStatusCode.Conflict);
        (await TextOf(nobody, "detail")).ShouldContain("9");

        async Task<HttpResponseMessage> Transfer(string? to, LeaderInfo shown) => await page.Post("/raft/transfer",
            new { group = "dashboard-transfer/default", to, leader = shown.Node.Value, term = shown.Term.Value },
                await page.Token());
    }

    [Fact]
    public async Task A_programs_command_runs_for_a_node_of_a_group()
    {
        await using var page = await Serve(options =>
        {
            options.Clients.Add(one.Client);
            options.Commands.Add(new RaftDashboardCommand("kill", "Kill", (target, _) => target.Node?.Value == "3"
                ? throw new FormatException("Node 3 is half dead.")
                : Task.FromResult($"Node {target.Node} of {target.Group} in {target.Cluster} is dead.")));
        });

        var data = await page.Data();
        data["commands"]!.ToJsonString().ShouldBe("""[{"name":"kill","label":"Kill","needsNode":true}]""");
        (await Run("kill", "2")).ShouldBe((HttpStatusCode.OK, "Node 2 of default in dashboard-acts is dead."));
        (await Run("kill", "3")).ShouldBe((HttpStatusCode.Conflict, "Node 3 is half dead."));
        (await Run("kill", null))
            .ShouldBe((HttpStatusCode.BadRequest, "The command \"kill\" requires a node. Nothing was done."));
        (await Run("fly", "2")).ShouldBe((HttpStatusCode.BadRequest, "Unknown command \"fly\". Nothing was done."));
        (await Run("kill", "2", "orders/main"))
            .ShouldBe((HttpStatusCode.BadRequest, "Unknown group \"orders/main\". Nothing was done."));
        (await Run("kill", "<b>")).Status.ShouldBe(HttpStatusCode.BadRequest);

        async Task<(HttpStatusCode Status, string Text)> Run(string command, string? node, string group = OneNode.Group)
        {
            using var answer = await page.Post("/raft/command", new { command, group, node }, await page.Token());
            return (answer.StatusCode, await TextOf(answer, answer.IsSuccessStatusCode ? "text" : "detail"));
        }
    }

    /// <summary>An action that has started cannot be canceled, and must be auditable.</summary>
    [Fact]
    public async Task An_action_outlasts_its_browser_and_its_outcome_is_logged()
    {
        var drain = new Drain(one.Client);
        using var tab = new CancellationTokenSource();
        var pressed = drain.Press(tab.Token);
        await drain.Begun;

        await tab.CancelAsync();
        drain.End("Node 1 is drained.");
        await pressed;

        drain.Log.Lines.ShouldBe(
        [
            $"(nobody) at 127.0.0.1 requested: run \"drain\" for node 1 of {OneNode.Group}",
            $"Completed for (nobody): run \"drain\" for node 1 of {OneNode.Group}. Node 1 is drained.",
        ]);
    }

    [Fact]
    public async Task An_action_times_out_after_a_minute()
    {
        var drain = new Drain(one.Client);
        var pressed = drain.Press(CancellationToken.None);
        await drain.Begun;

        drain.Time.Advance(TimeSpan.FromMinutes(1));

        const string late = "The action did not finish within 60.0 s, and may still complete.";
        var (status, detail) = await pressed;
        (status, detail).ShouldBe((504, late));
        drain.Log.Lines[^1].ShouldEndWith(late);
    }

    [Fact]
    public async Task The_log_has_the_user_whom_the_token_is_for()
    {
        var log = new RecordedLog();
        await using var page = await ServedPage.Start(options =>
        {
            options.ReadPolicy = options.ActPolicy = "ops";
            options.Clients.Add(one.Client);
            options.Commands.Add(new RaftDashboardCommand("kill", "Kill", (_, _) =>
                throw new InvalidOperationException("It lives.")) { NeedsNode = false });
        }, builder =>
        {
            NamedUsers.Add(builder);
            builder.Logging.AddProvider(log);
        });

        using var answer = await page.Post("/raft/command", new { command = "kill", group = OneNode.Group },
            await page.Token(("User", "ada")), ("User", "ada"));

        log.Lines.ShouldBe(
        [
            $"named::ada at 127.0.0.1 requested: run \"kill\" for {OneNode.Group}",
            $"Failed for named::ada, or outcome unknown: run \"kill\" for {OneNode.Group}. It lives.",
        ]);
    }

    [Fact]
    public async Task An_action_requires_the_users_own_token()
    {
        var kills = 0;
        await using var page = await ServedPage.Start(options =>
        {
            options.ReadPolicy = options.ActPolicy = "ops";
            options.Clients.Add(one.Client);
            options.Commands.Add(new RaftDashboardCommand("kill", "Kill", (_, _) => Task.FromResult($"{++kills}"))
                { NeedsNode = false });
        }, NamedUsers.Add);
        var ofBob = await page.Token(("User", "bob"));

        foreach (var token in new[] { "", "x", ofBob, ofBob[..^1] })
            (await Kill(token, ("User", "ada"))).ShouldBe(HttpStatusCode.BadRequest);
        (await Kill(ofBob)).ShouldBe(HttpStatusCode.Unauthorized);
        kills.ShouldBe(0);
        (await Kill(ofBob, ("User", "bob"))).ShouldBe(HttpStatusCode.OK);

        async Task<HttpStatusCode> Kill(string token, params (string, string)[] headers)
        {
            using var answer = await page.Post("/raft/command", new { command = "kill", group = OneNode.Group }, token,
                headers);
            return answer.StatusCode;
        }
    }

    [Fact]
    public async Task A_read_only_user_gets_no_buttons_and_no_token()
    {
        await using var page = await ServedPage.Start(options =>
        {
            (options.ReadPolicy, options.ActPolicy) = ("ops", "lead");
            options.Commands.Add(new RaftDashboardCommand("kill", "Kill", (_, _) => Task.FromResult("")));
        }, NamedUsers.Add);

        foreach (var (user, mayAct) in new[] { ("bob", false), ("ada", true) })
        {
            using var token = await page.Get("/raft/token", ("User", user));
            using var data = await page.Get("/raft/data", ("User", user));
            token.StatusCode.ShouldBe(mayAct ? HttpStatusCode.OK : HttpStatusCode.Forbidden);
            var told = JsonNode.Parse(await data.Content.ReadAsStringAsync())!;
            (told["mayAct"]!.GetValue<bool>(), told["commands"]!.AsArray().Count).ShouldBe((mayAct, mayAct ? 1 : 0));
        }
    }

    [Fact]
    public async Task Without_a_policy_to_act_nobody_acts()
    {
        await using var page = await ServedPage.Start();

        using var token = await page.Get("/raft/token");

        token.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        (await TextOf(token, "detail")).ShouldContain("options.ActPolicy");
        (await page.Data())["mayAct"]!.GetValue<bool>().ShouldBeFalse();
    }

    [Fact]
    public async Task Where_local_browsers_may_act_readers_elsewhere_may_not()
    {
        await using var page = await ServedPage.Start(options => (options.ReadPolicy, options.LocalBrowsersMayAct) =
            ("ops", true), NamedUsers.Add);

        using var here = await page.Get("/raft/token", ("User", "ada"));
        using var elsewhere = await page.Get("/raft/token", ("User", "ada"), ("X-Forwarded-For", "10.0.0.7"));

        here.StatusCode.ShouldBe(HttpStatusCode.OK);
        elsewhere.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        (await TextOf(elsewhere, "detail")).ShouldContain("options.ActPolicy");
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{")]
    [InlineData("[]")]
    [InlineData("{\"group\":7}")]
    [InlineData("{}")]
    public async Task What_the_page_does_not_send_is_refused(string body)
    {
        await using var page = await Serve();

        using var answer = await page.Post("/raft/transfer", new StringContent(body, null, "application/json"),
            await page.Token());

        answer.StatusCode.ShouldBe(HttpStatusCode.BadRequest);
        (await TextOf(answer, "detail")).ShouldEndWith("Nothing was done.");
    }

    [Fact]
    public async Task A_body_without_end_is_not_read()
    {
        await using var page = await Serve();

        using var answer = await page.Post("/raft/transfer",
            JsonContent.Create(new { group = new string('x', 100_000) }), await page.Token());

        answer.StatusCode.ShouldBe(HttpStatusCode.BadRequest);
    }

    /// <summary>A page on which the tests' own browser may act.</summary>
    static Task<ServedPage> Serve(Action<RaftDashboardOptions>? configure = null) => ServedPage.Start(options =>
    {
        options.LocalBrowsersMayAct = true;
        configure?.Invoke(options);
    });

    static async Task<string> TextOf(HttpResponseMessage answer, string name) =>
        JsonNode.Parse(await answer.Content.ReadAsStringAsync())![name]!.GetValue<string>();
}
