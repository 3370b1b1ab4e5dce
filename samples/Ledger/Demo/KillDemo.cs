using System.Diagnostics;
using System.Runtime.InteropServices;

namespace AkkaRaft.Samples.Ledger.Demo;

/// <summary>Starts three processes, and kills and restarts each in turn while deposits and loans go on.</summary>
internal static class KillDemo
{
    const string HoconOption = "--Hocon=";

    const string Usage = """
        Starts a bank of three processes, kills and restarts each in turn, and checks that no deposit, loan,
        reminder or letter is lost or counted twice.

          --Hocon=TEXT   override settings of the processes
        """;

    public static async Task<int> Run(string[] options)
    {
        if (!options.All(option => option.StartsWith(HoconOption, StringComparison.Ordinal)))
        {
            await Console.Error.WriteLineAsync(Usage);
            return options is ["--help" or "-h"] ? 0 : 2;
        }

        // The members get Ctrl-C too. When they exit, the demo ends and deletes the data.
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);
        var folder = Directory.CreateTempSubdirectory("akkaraft-ledger-");
        try
        {
            await using var bank = new BankCluster(folder.FullName,
                string.Join('\n', options.Select(option => option[HoconOption.Length..])));
            await KillEach(bank);
            return 0;
        }
        catch (Exception failure) when (failure is InvalidOperationException or HttpRequestException)
        {
            await Console.Error.WriteLineAsync(failure.Message);
            return 1;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    static async Task KillEach(BankCluster bank)
    {
        using var loans = new LoanAudit();
        Console.WriteLine("Starting three processes. Each serves the bank's live page:");
        foreach (var node in BankCluster.Nodes) Console.WriteLine($"  {bank.PageOf(node)}");
        foreach (var node in BankCluster.Nodes) bank.Start(node);
        foreach (var node in BankCluster.Nodes)
        {
            Console.WriteLine($"All three take deposits; the bank has {await bank.Progress()}. Killing node {node}.");
            var survivor = bank.PageOf(node % BankCluster.Nodes.Length + 1);
            await loans.Request(survivor);
            await bank.Kill(node);
            var clock = Stopwatch.StartNew();
            await loans.Request(survivor);
            await bank.Progress();
            Console.WriteLine($"  After {clock.Elapsed.TotalSeconds:0.0} s all accounts work on the other two.");
            bank.Start(node);
        }

        await bank.Progress();
        await bank.PromisesKept();
        var lent = await loans.Check(bank.PageOf(1));
        Console.WriteLine($"The bank has lent {lent}, which is exactly what its borrowers owe.");
        Console.WriteLine("Each name has one customer, and each reminder and letter has been stored once.");
        Console.WriteLine($"The bank has {await bank.Progress()}. The read model has counted each deposit once.");
    }
}
