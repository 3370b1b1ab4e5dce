using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Samples.Singleton;

/// <summary>Stands for the shop's requests: a message starts its entity, wherever that belongs now.</summary>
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
