using Akka.Actor;
using Akka.Cluster;
using AkkaRaft.Coordination;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Samples.Singleton;

/// <summary>Prints each change of the members, of the lease's health, and of the resolver's lease.</summary>
internal sealed class StatusLines(ActorSystem system, RaftLocks locks, HealthCheckService health) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(
        Print("members", () => Task.FromResult(Members()), stoppingToken),
        Print("health", () => Health(stoppingToken), stoppingToken),
        PrintResolver(stoppingToken));

    static async Task Print(string topic, Func<Task<string>> read, CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        for (var last = ""; await timer.WaitForNextTickAsync(stoppingToken);)
        {
            var now = await read();
            if (now != last) Console.WriteLine($"{topic} {last = now}");
        }
    }

    string Members()
    {
        var state = Cluster.Get(system).State;
        return string.Join(',', state.Members.Select(member =>
            $"{member.Address.Port}:{(state.Unreachable.Contains(member) ? "Unreachable" : $"{member.Status}")}"));
    }

    async Task<string> Health(CancellationToken stoppingToken) =>
        $"{(await health.CheckHealthAsync(check => check.Tags.Contains("lease"), stoppingToken)).Status}";

    async Task PrintResolver(CancellationToken stoppingToken)
    {
        await foreach (var holder in locks.Observe($"{system.Name}-akka-sbr", stoppingToken))
            Console.WriteLine($"resolver {holder?.Owner ?? "none"}");
    }
}
