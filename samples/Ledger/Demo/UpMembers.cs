using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Samples.Ledger.Demo;

/// <summary>Prints the incarnations that this process sees as up in Akka.Cluster, whenever they change.</summary>
internal sealed class UpMembers(ActorSystem system) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        var printed = "";
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var line = "up " + string.Join(',', Akka.Cluster.Cluster.Get(system).State.Members
                .Where(member => member.Status == MemberStatus.Up).Select(member => member.UniqueAddress.Uid));
            if (line != printed) Console.WriteLine(printed = line);
        }
    }
}
