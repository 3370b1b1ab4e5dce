using Akka.Hosting;
using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Process.Tests.Wallets;

/// <summary>This assembly as a web service whose /ready prints its reason, until a line of input.</summary>
public static class WalletNode
{
    public const string Verb = "wallets";

    public sealed record Arguments(string Node, string Peers, string Folder, string Url, WalletBuild Build);

    internal static async Task<int> Run(string[] args)
    {
        var given = new Arguments(args[0], args[1], args[2], args[3], Enum.Parse<WalletBuild>(args[4]));
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { EnvironmentName = "Production" });
        builder.WebHost.UseKestrelCore().UseUrls(given.Url);
        builder.Services.AddSingleton(given).AddRoutingCore().AddHealthChecks();
        builder.Services.AddRaft();
        builder.Services.AddAkka(Verb, akka => akka.WithRaft<WalletMachine>(raft =>
        {
            (raft.ClusterId, raft.NodeId, raft.Members) = (Verb, given.Node, given.Peers.Split(','));
            raft.DataDir = Path.Combine(given.Folder, given.Node);
        }));

        await using var app = builder.Build();
        app.UseRaft();
        app.UseRouting();
        app.MapHealthChecks("/ready", new()
        {
            Predicate = check => check.Tags.Contains("ready"),
            ResponseWriter = (http, report) =>
                http.Response.WriteAsync(string.Concat(report.Entries.Values.Select(check => check.Description))),
        });
        app.MapGet("/", (IRaft<WalletMachine> raft) => raft.Query(new ListWallets()));
        app.MapPost("/open/{count}", async (int count, IRaft<WalletMachine> raft) =>
        {
            await raft.Propose(new Open(count), ClusterTest.Patience);
        });
        // A retry may reach another build, whose command has other bytes. So it needs a fingerprint.
        app.MapPost("/{id}/{key}", (int id, string key, IRaft<WalletMachine> raft) => raft.Propose(
            given.Build == WalletBuild.Correct
                ? new NotedDeposit(id, "cash").WithIdempotencyKey(key, scope: null, fingerprint: $"{id}")
                : new Deposit(id).WithIdempotencyKey(key, scope: null, fingerprint: $"{id}")));
        await app.StartAsync();
        await Console.In.ReadLineAsync();
        await app.StopAsync();
        return 0;
    }
}
