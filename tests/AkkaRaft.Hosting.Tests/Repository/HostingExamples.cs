using System.Net;
using Akka.Hosting;
using AkkaRaft.AspNetCore;
using AkkaRaft.Cluster;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.AspNetCore.Hosting;

namespace AkkaRaft.Hosting.Tests.Repository;

/// <summary>Runs the examples of docs/hosting.md and docs/akka-cluster.md.</summary>
public sealed class HostingExamples : IDisposable
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-manual-");
    readonly string _address = $"127.0.0.1:{FreePort.Next()}";

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_service_its_health_checks_and_a_client()
    {
        await using var app = Service(Node());
        app.MapHealthChecks("/live", new HealthCheckOptions { Predicate = check => check.Tags.Contains("live") });
        app.MapHealthChecks("/ready", new HealthCheckOptions { Predicate = check => check.Tags.Contains("ready") });
        await app.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
        var builder = Builder("Counter:ClusterId=counter", $"Counter:ContactPoints:0=1={_address}",
            "Counter:SystemName=counter", "Counter:Host=127.0.0.1", "Counter:Port=0");
        builder.Services.AddRaft(host => host.StopHostWithNode = false);
        builder.Services.AddAkka("shop", akka => akka
            .WithRaftClient<Counter>(builder.Configuration.GetSection("Counter")));
        await using var shop = builder.Build();
        await shop.StartAsync();

        await Eventually.Holds("it serves", async () => (await http.PostAsync("/0", null)).IsSuccessStatusCode);
        await shop.Services.GetRequiredService<IRaft<Counter>>().Propose(new Add(3), Patience);

        (await (await http.PostAsync("/4", null)).Content.ReadAsStringAsync()).ShouldBe("7");
        (await http.GetAsync("/live")).StatusCode.ShouldBe(HttpStatusCode.OK);
        await Eventually.Holds("it is ready", async () => (await http.GetAsync("/ready")).IsSuccessStatusCode);
        await shop.StopAsync();
        await app.StopAsync();
    }

    [Fact]
    public async Task Several_groups_of_one_type()
    {
        var builder = Node();
        builder.Services.AddRaft();
        builder.Services.AddSingleton<Report>();
        builder.Services.AddAkka("shop", akka => akka
            .WithRaft<Counter>(builder.Configuration.GetSection("Raft"), "eu")
            .WithRaft<Counter>(builder.Configuration.GetSection("Raft"), "us"));
        await using var app = builder.Build();
        await app.StartAsync();

        (await app.Services.GetRequiredService<Report>().Add()).ShouldBe((1, 2));

        await app.StopAsync();
    }

    [Fact]
    public async Task With_Akka_Cluster()
    {
        var (builder, seed) = (Node(), _address);
        builder.Services.AddRaft();
        builder.Services.AddAkka("counter", akka => akka
            .AddHocon($$"""
                akka.cluster {
                  roles = [raft, raft-node-{{builder.Configuration["Raft:NodeId"]}}]
                  seed-nodes = ["akka.tcp://counter@{{seed}}"]
                }
                """, HoconAddMode.Append)
            .WithRaftCluster()
            .WithRaft<Counter>(builder.Configuration.GetSection("Raft")));
        await using var app = builder.Build();
        await app.StartAsync();

        (await app.Services.GetRequiredService<IRaft<Counter>>().Propose(new Add(3), Patience)).ShouldBe(3);

        var cluster = Akka.Cluster.Cluster.Get(app.Services.GetRequiredService<ActorSystem>());
        await Eventually.Holds("it is a member", () => cluster.SelfMember.Status == Akka.Cluster.MemberStatus.Up);
        await app.StopAsync();
    }

    static WebApplication Service(WebApplicationBuilder builder)
    {
        builder.Services.AddRaft();
        builder.Services.AddAkka("counter", akka => akka.WithRaft<Counter>(builder.Configuration.GetSection("Raft")));

        var app = builder.Build();
        app.UseRaft();
        app.MapPost("/{amount}", (long amount, IRaft<Counter> counter) => counter.Propose(new Add(amount)));
        return app;
    }

    static WebApplicationBuilder Builder(params string[] settings)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { Args = settings });
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().AddHealthChecks();
        return builder;
    }

    WebApplicationBuilder Node() => Builder(
        "Raft:ClusterId=counter", "Raft:NodeId=1", $"Raft:Members:0=1={_address}", $"Raft:DataDir={_folder.FullName}");

    sealed class Report([FromKeyedServices("eu")] IRaft<Counter> eu, [FromKeyedServices("us")] IRaft<Counter> us)
    {
        public async Task<(long, long)> Add() =>
            (await eu.Propose(new Add(1), Patience), await us.Propose(new Add(2), Patience));
    }
}
