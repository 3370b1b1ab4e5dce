using AkkaRaft.Hosting;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Samples.Ledger.Demo;

/// <summary>Prints each new sum of the read model. After a skipped or repeated deposit, it stays wrong.</summary>
internal sealed class ProjectedSums(IRaft<BackOffice> office) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        AccountSum[] printed = [];
        await foreach (var books in office.Watch(new ReadBooks(), stoppingToken))
        {
            foreach (var (account, sum, balance) in books.Accounts.Except(printed))
                Console.WriteLine($"{(sum == balance ? "projected" : "wrong")} {account} {sum}");
            printed = books.Accounts;
        }
    }
}
