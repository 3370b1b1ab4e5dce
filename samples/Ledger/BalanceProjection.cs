using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Streams;
using AkkaRaft.Persistence;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Samples.Ledger;

/// <summary>Adds up all deposits. It keeps its sums in memory, so it starts at the first event.</summary>
internal sealed class BalanceProjection(ActorSystem system) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var sums = new Dictionary<string, long>();
        var deposits = system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
            .EventsByTag(DepositTagger.Tag, Offset.NoOffset());
        await foreach (var envelope in deposits.RunAsAsyncEnumerable(system).WithCancellation(stoppingToken))
        {
            var (account, amount, balance) = (Deposited)envelope.Event;
            sums[account] = sums.GetValueOrDefault(account) + amount;
            Console.WriteLine($"{(sums[account] == balance ? "projected" : "wrong")} {account} {sums[account]}");
        }
    }
}
