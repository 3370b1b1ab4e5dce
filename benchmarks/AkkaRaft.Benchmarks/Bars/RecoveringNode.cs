using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Workers;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>Seconds since just before the process was started. CPU and allocations are of all its threads.</summary>
internal sealed record StartedNode(double SystemSeconds, double ReadSeconds, double ServesSeconds, double CpuSeconds,
    long AllocatedBytes, double PauseSeconds);

internal static class RecoveringNode
{
    public const string Kind = "recovering-node";

    static readonly TimeSpan s_patience = TimeSpan.FromMinutes(5);

    /// <summary><paramref name="begun"/> is on the machine's monotonic clock.</summary>
    public static async Task<int> Run(string data, string begun, string? ledger)
    {
        var start = long.Parse(begun, CultureInfo.InvariantCulture);
        using var system = LongLog.NewSystem();
        var there = Stopwatch.GetElapsedTime(start);
        var group = AkkaRaft.Raft.Get(system)
            .Start(RaftNodeProgram.MachineOf(ledger), LongLog.Settings(system, data));
        await group.WhenReady;
        var read = Stopwatch.GetElapsedTime(start);
        await group.Query<object>(ledger is null ? new GetValue(0) : (object)Ledger.BalanceOf(0),
            ReadConsistency.Linearizable, s_patience);
        var serves = Stopwatch.GetElapsedTime(start);
        var cost = ProcessCost.Now();
        await Console.Out.WriteLineAsync(JsonSerializer.Serialize(
            new StartedNode(there.TotalSeconds, read.TotalSeconds, serves.TotalSeconds, cost.CpuSeconds,
            cost.AllocatedBytes, cost.GcPauseSeconds)));
        await LongLog.End(group, hasTables: ledger is not null);
        return 0;
    }
}
