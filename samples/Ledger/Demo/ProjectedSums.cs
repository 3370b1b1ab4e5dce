using Akka.Actor;
using AkkaRaft.Hosting;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Samples.Ledger.Demo;

/// <summary>Prints each new sum of the read model. After a skipped or repeated deposit, it stays wrong.</summary>
internal sealed class ProjectedSums(IRaft<BackOffice> office, ActorSystem system) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // A leader with an older build refuses a new query until it has heard of this node's build. A process joins
        // the cluster only when its node is ready, and so is known.
        var joined = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Akka.Cluster.Cluster.Get(system).RegisterOnMemberUp(joined.SetResult);
        await joined.Task.WaitAsync(stoppingToken);

        AccountSum[] printed = [];
        await foreach (var books in office.Watch(new ReadBooks(), stoppingToken))
        {
            foreach (var (account, sum, balance) in books.Accounts.Except(printed))
                Console.WriteLine($"{(sum == balance ? "projected" : "wrong")} {account} {sum}");
            printed = books.Accounts;
        }
    }
}
