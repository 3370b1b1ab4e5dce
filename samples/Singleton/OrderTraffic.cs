using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Samples.Singleton;

/// <summary>
/// Simulates the shop's requests. A message starts its entity on the member that currently has its shard.
/// </summary>
internal sealed class OrderTraffic(IRequiredActor<OrderTraffic> orders) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var region = await orders.GetAsync(stoppingToken);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(500));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            for (var order = 1; order <= 4; order++) region.Tell($"order-{order}");
        }
    }
}
