using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Samples.Ledger.Demo;

/// <summary>Simulates the bank's requests: deposits into each account, and prints the confirmed balances.</summary>
internal sealed class Teller(IRequiredActor<Account> accounts) : BackgroundService
{
    public static readonly string[] Accounts = ["ann", "bob", "cem", "dora", "eve", "finn"];

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(Accounts.Select(account => KeepDepositing(account, stoppingToken)));

    async Task KeepDepositing(string account, CancellationToken stoppingToken)
    {
        var region = await accounts.GetAsync(stoppingToken);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                var done = await region.Ask<Deposited>(new Deposit(account, 1), TimeSpan.FromSeconds(1), stoppingToken);
                Console.WriteLine($"confirmed {account} {done.Balance}");
            }
            catch (AskTimeoutException)
            {
                // The deposit may have been stored. A real one has an id, so that its retry is applied only once.
            }
        }
    }
}
