using System.Net;
using AkkaRaft.Dashboard.Tests.Serving;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Dashboard.Tests.Repository;

/// <summary>Runs the examples of docs/dashboard.md.</summary>
public sealed class DashboardExamples(OneNode one) : IClassFixture<OneNode>
{
    [Fact]
    public async Task Policies_admit_only_their_roles()
    {
        await using var page = await ServedPage.Mapped(builder =>
        {
            NamedUsers.Add(builder);
            builder.Services.AddAuthorizationBuilder()
                .AddPolicy("operators", policy => policy.RequireRole("operator"))
                .AddPolicy("on-call", policy => policy.RequireRole("on-call"));
        }, Map);

        (await page.Get("/raft/data", ("User", "operator"))).StatusCode.ShouldBe(HttpStatusCode.OK);
        (await page.Get("/raft/data", ("User", "guest"))).StatusCode.ShouldBe(HttpStatusCode.Forbidden);

        static void Map(WebApplication app)
        {
            app.MapRaftDashboard("/raft", options =>
            {
                options.ReadPolicy = "operators";
                options.ActPolicy = "on-call";
            });
        }
    }

    [Fact]
    public async Task A_custom_button_runs_its_command()
    {
        var balancer = new Balancer();
        await using var page = await ServedPage.Start(options =>
        {
            options.LocalBrowsersMayAct = true;
            options.Clients.Add(one.Client);
            options.Commands.Add(new RaftDashboardCommand("drain", "Drain", async (target, cancellation) =>
            {
                await balancer.Drain($"{target.Group}-{target.Node}", cancellation);
                return $"Node {target.Node} gets no more requests.";
            }));
        });

        using var answer = await page.Post(
            "/raft/command", new { command = "drain", group = OneNode.Group, node = "1" }, await page.Token());

        answer.StatusCode.ShouldBe(HttpStatusCode.OK);
        balancer.Drained.ShouldBe("default-1");
    }

    sealed class Balancer
    {
        public string? Drained { get; private set; }

        public Task Drain(string node, CancellationToken cancellation) => Task.Run(() => Drained = node, cancellation);
    }
}
