using Akka.Hosting;
using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;

namespace AkkaRaft.Process.Tests.Memory;

public sealed record PutBlobs(int First, int Count, int Bytes) : IRaftCommand<long>;

public sealed record RemoveBlobs(int First, int Count) : IRaftCommand<long>;

public sealed record CollectForever(int Bytes) : IRaftCommand<int>;

public sealed record CountBlobs : IRaftQuery<long>;

/// <summary>A table that small commands fill quickly, in a service with /metrics and /health.</summary>
public sealed class Blobs : TransactionalStateMachine
{
    public const string Verb = "blobs";

    public Blobs()
    {
        var blobs = Table<int, byte[]>("blobs");
        Command((PutBlobs put) =>
        {
            foreach (var key in Enumerable.Range(put.First, put.Count)) blobs[key] = new byte[put.Bytes];
            return (long)blobs.Count;
        });
        Command((RemoveBlobs remove) =>
        {
            foreach (var key in Enumerable.Range(remove.First, remove.Count)) blobs.Remove(key);
            return (long)blobs.Count;
        });
        Command((CollectForever collect) =>
        {
            List<byte[]> parts = [];
            while (parts.Count < int.MaxValue)
            {
                // This is what fails in the end, so the node's own threads always have room (docs/limits.md).
                GC.KeepAlive(GC.AllocateUninitializedArray<byte>(2 * collect.Bytes));
                parts.Add(new byte[collect.Bytes]);
            }

            return parts.Count;
        });
        Query((CountBlobs _) => (long)blobs.Count);
    }

    internal static async Task<int> Run(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddHealthChecks();
        builder.Services.AddOpenTelemetry().WithMetrics(all => all.AddMeter("AkkaRaft")
            .AddPrometheusExporter(options => options.ScrapeResponseCacheDurationMilliseconds = 0));
        builder.Services.AddRaft();
        builder.Services.AddAkka(Verb, akka => akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddRaftLogger())
            .WithRaft<Blobs>(builder.Configuration.GetSection("Raft")));
        await using var app = builder.Build();
        app.UseRaft();
        app.MapHealthChecks("/health");
        app.MapPrometheusScrapingEndpoint();
        await app.RunAsync();
        return Environment.ExitCode;
    }
}
