using System.Net;
using AkkaRaft.Dashboard.Serving;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Dashboard.Tests.Serving;

public sealed class AccessTests
{
    [Theory]
    [InlineData("127.0.0.1", null)]
    [InlineData("::1", null)]
    [InlineData("::ffff:127.0.0.1", null)]
    [InlineData("10.0.0.7", "another machine")]
    [InlineData("::ffff:10.0.0.7", "another machine")]
    [InlineData(null, "another machine")]   // a Unix socket: as a proxy would use
    public void In_Development_without_a_policy_only_this_machine_is_served(string? from, string? why)
    {
        var context = new DefaultHttpContext();
        context.Request.Host = new HostString("localhost", 5000);
        context.Connection.RemoteIpAddress = from is null ? null : IPAddress.Parse(from);

        if (why is null) LocalBrowser.WhyNot(context, "ReadPolicy").ShouldBeNull();
        else LocalBrowser.WhyNot(context, "ReadPolicy").ShouldNotBeNull().ShouldContain(why);
    }

    [Theory]
    [InlineData("Host", "localhost:1", HttpStatusCode.OK)]
    [InlineData("Host", "LOCALHOST", HttpStatusCode.OK)]
    [InlineData("Host", "127.0.0.1:5000", HttpStatusCode.Forbidden)]   // nginx, with nothing but a proxy_pass
    [InlineData("Host", "[::1]:1", HttpStatusCode.Forbidden)]
    [InlineData("Host", "rebound.example", HttpStatusCode.Forbidden)]
    [InlineData("Host", "localhost.rebound.example", HttpStatusCode.Forbidden)]
    [InlineData("Forwarded", "for=10.0.0.7", HttpStatusCode.Forbidden)]
    [InlineData("X-Forwarded-For", "127.0.0.1", HttpStatusCode.Forbidden)]
    [InlineData("x-forwarded-proto", "https", HttpStatusCode.Forbidden)]
    [InlineData("X-Original-For", "127.0.0.1:1", HttpStatusCode.Forbidden)]
    [InlineData("X-Real-IP", "10.0.0.7", HttpStatusCode.Forbidden)]
    [InlineData("Via", "1.1 proxy", HttpStatusCode.Forbidden)]
    [InlineData("Sec-Fetch-Site", "same-origin", HttpStatusCode.OK)]
    [InlineData("Sec-Fetch-Site", "cross-site", HttpStatusCode.Forbidden)]
    [InlineData("Sec-Fetch-Site", "same-site", HttpStatusCode.Forbidden)]
    public async Task Without_a_policy_no_proxy_other_name_or_other_site_gets_through(string header, string value,
        HttpStatusCode status)
    {
        await using var page = await ServedPage.Start();

        foreach (var path in new[] { "/raft/data", "/raft/page.js" })
        {
            using var answer = await page.Get(path, (header, value));
            answer.StatusCode.ShouldBe(status, path);
            HeadersOf(answer).ShouldBe(s_headers, path);
        }
    }

    [Fact]
    public void No_browser_speaks_HTTP_1_0_but_proxies_do()
    {
        var context = new DefaultHttpContext();
        (context.Request.Host, context.Request.Protocol, context.Connection.RemoteIpAddress) =
            (new HostString("localhost", 5000), "HTTP/1.0", IPAddress.Loopback);

        LocalBrowser.WhyNot(context, "ReadPolicy").ShouldNotBeNull().ShouldContain("came through a proxy");
    }

    /// <summary>Over plain HTTP browsers send no Sec-Fetch-Site, and the application may let all origins
    /// read.</summary>
    [Theory]
    [InlineData("/raft/token")]
    [InlineData("/raft/data")]
    [InlineData("/raft/live")]
    public async Task A_cross_site_script_is_refused_over_plain_HTTP(string path)
    {
        await using var page = await ServedPage.Start(options => options.LocalBrowsersMayAct = true);

        using var answer = await page.Get(path, ("Origin", "http://shop.example"));

        answer.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
    }

    /// <summary>A proxy on the same machine can send exactly what a local browser sends.</summary>
    [Theory]
    [InlineData("Production", false)]
    [InlineData("Production", true)]
    [InlineData("Staging", false)]
    public async Task Outside_Development_nobody_is_served_without_a_policy(string environment, bool mayAct)
    {
        await using var page = await ServedPage.Mapped(null,
            app => app.MapRaftDashboard("/raft", options => options.LocalBrowsersMayAct = mayAct), environment);

        foreach (var path in (string[])
            ["/raft", "/raft/page.js", "/raft/data", "/raft/live", "/raft/rights", "/raft/token"])
        {
            using var answer = await page.Get(path);
            answer.StatusCode.ShouldBe(HttpStatusCode.Forbidden, path);
            (await answer.Content.ReadAsStringAsync()).ShouldContain("options.ReadPolicy");
        }

        (await page.Post("/raft/transfer", new { }, "")).StatusCode.ShouldBe(HttpStatusCode.Forbidden);
    }

    [Fact]
    public async Task Outside_Development_a_policy_opens_the_page()
    {
        await using var page = await ServedPage.Mapped(
            builder => builder.Services.AddAuthorizationBuilder()
                .AddPolicy("all", policy => policy.RequireAssertion(_ => true)),
            app => app.MapRaftDashboard("/raft", options => options.ReadPolicy = "all"), "Production");

        using var answer = await page.Get("/raft", ("Host", "orders.example"));

        answer.StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task A_refusal_says_what_to_do()
    {
        await using var page = await ServedPage.Start();

        using var answer = await page.Get("/raft", ("Host", "orders.example"), ("Accept", "text/html"));

        (await answer.Content.ReadAsStringAsync()).ShouldBe(
            "Access is limited to browsers on the server's own machine, at http://localhost, and this request is for "
                + "another host name. To allow other users, set "
            + "the authorization policy that they must meet: "
            + "app.MapRaftDashboard(\"/raft\", options => options.ReadPolicy = \"...\").\n");
    }

    [Fact]
    public async Task A_link_from_elsewhere_opens_the_page()
    {
        await using var page = await ServedPage.Start();

        using var answer = await page.Get("/raft", ("Sec-Fetch-Site", "cross-site"), ("Sec-Fetch-Mode", "navigate"));

        answer.StatusCode.ShouldBe(HttpStatusCode.OK);
        HeadersOf(answer).ShouldBe(s_headers);
    }

    [Fact]
    public async Task A_policy_decides_who_reads_regardless_of_their_address()
    {
        await using var page = await ServedPage.Start(options => options.ReadPolicy = "ops", NamedUsers.Add);

        using var stranger = await page.Get("/raft/data");
        using var user = await page.Get("/raft/data", ("User", "bob"), ("X-Forwarded-For", "10.0.0.7"),
            ("Host", "orders.example"));

        stranger.StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
        user.StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    /// <summary>It may come from a group of endpoints around the page.</summary>
    [Fact]
    public async Task AllowAnonymous_does_not_undo_a_policy()
    {
        await using var page = await ServedPage.Start(options => options.ReadPolicy = "ops", NamedUsers.Add,
            more: endpoints => endpoints.AllowAnonymous());

        using var answer = await page.Get("/raft/data");

        answer.StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task An_unknown_policy_fails_at_startup()
    {
        (await Should.ThrowAsync<InvalidOperationException>(() => ServedPage.Start(options =>
            options.ReadPolicy = "opps", NamedUsers.Add))).Message.ShouldContain("\"opps\"");
        (await Should.ThrowAsync<InvalidOperationException>(() =>
            ServedPage.Start(options => options.ActPolicy = "ops"))).Message.ShouldContain("AddAuthorization");
    }

    static readonly string[] s_headers =
    [
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
        "nosniff", "no-referrer", "no-store",
    ];

    static IEnumerable<string> HeadersOf(HttpResponseMessage answer) =>
        new[] { "Content-Security-Policy", "X-Content-Type-Options", "Referrer-Policy", "Cache-Control" }.Select(name =>
            answer.Headers.GetValues(name).Single());
}
