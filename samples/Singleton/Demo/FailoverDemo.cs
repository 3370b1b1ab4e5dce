using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Configuration;

namespace AkkaRaft.Samples.Singleton.Demo;

/// <summary>Starts three processes, kills the singleton's, and times the failover.</summary>
internal static class FailoverDemo
{
    const string Usage = """
        Starts a cluster of three processes, kills the one with the singleton, and shows the successor.

          --FastFailover=false   use Akka's default times
          --Rounds=N             repeat it with N new clusters, and print the median
          --Hocon=TEXT           override settings of the processes
        """;

    public static async Task<int> Run(string[] options)
    {
        if (Parse(options) is not var (rounds, fastFailover, hocon))
        {
            await Console.Error.WriteLineAsync(Usage);
            return options is ["--help" or "-h"] ? 0 : 2;
        }

        // Ctrl-C also ends the members, which ends the wait for them. Then the data is deleted.
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);
        List<double> times = [];
        try
        {
            while (times.Count < rounds) times.Add(await Round(fastFailover, hocon));
        }
        catch (TimeoutException failure)
        {
            await Console.Error.WriteLineAsync(failure.Message);
            return 1;
        }

        times.Sort();
        if (rounds > 1)
            Console.WriteLine($"Median of {rounds} failovers: {(times[(rounds - 1) / 2] + times[rounds / 2]) / 2:0.0} "
                + $"s ({times[0]:0.0} to {times[^1]:0.0} s).");
        return 0;
    }

    /// <returns>Null if an option is wrong.</returns>
    static (int Rounds, bool FastFailover, string? Hocon)? Parse(string[] options)
    {
        if (!options.All(option => option.Split('=') is ["--FastFailover" or "--Rounds" or "--Hocon", _, ..]))
            return null;
        var given = new ConfigurationBuilder().AddCommandLine(options).Build();
        return bool.TryParse(given["FastFailover"] ?? "true", out var fastFailover)
            && int.TryParse(given["Rounds"] ?? "1", out var rounds) && rounds > 0
            ? (rounds, fastFailover, given["Hocon"])
            : null;
    }

    static async Task<double> Round(bool fastFailover, string? hocon)
    {
        var folder = Directory.CreateTempSubdirectory("akkaraft-singleton-");
        try
        {
            await using var cluster =
                new ShopCluster(typeof(Worker).Assembly.Location, 3, folder.FullName, fastFailover, hocon);
            return await KillTheSingleton(cluster);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    static async Task<double> KillTheSingleton(ShopCluster cluster)
    {
        Console.WriteLine("Starting three processes.");
        for (var id = 1; id <= 3; id++) cluster.Start(id);
        await cluster.AllUp();
        await cluster.Balanced();
        var owner = (await ShowWorkers(cluster, Stopwatch.GetTimestamp()))[0].Node;

        Console.WriteLine($"Killing {owner}, which runs the singleton.");
        cluster.Members.Remove(owner);
        var killed = Stopwatch.GetTimestamp();
        await owner.Child.DisposeAsync();

        var successor = (await ShowWorkers(cluster, killed))[0];
        var seconds = Stopwatch.GetElapsedTime(killed, successor.Time).TotalSeconds;
        Console.WriteLine($"The singleton's successor ran {seconds:0.0} s after the kill.");
        return seconds;
    }

    static async Task<List<WorkerWrite>> ShowWorkers(ShopCluster cluster, long after)
    {
        List<WorkerWrite> writes = [];
        foreach (var worker in ShopCluster.Workers)
        {
            writes.Add(await cluster.NextWrite(worker, after));
            Console.WriteLine($"  {worker} writes on {writes[^1].Node} with token {writes[^1].Token}");
        }

        return writes;
    }
}
