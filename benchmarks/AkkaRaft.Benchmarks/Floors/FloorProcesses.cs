using System.Text.Json;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Benchmarks.Workers;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Benchmarks.Floors;

/// <summary>The warm-up is for the JIT.</summary>
internal sealed record FloorTime(TimeSpan WarmUp, TimeSpan Measured);

/// <summary>Latencies in milliseconds.</summary>
internal sealed record FloorFigures(double P50, double P99, double PerSecond);

/// <summary>Runs each baseline (a "floor") in separate processes, like the nodes.</summary>
internal static class FloorProcesses
{
    static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    /// <summary>Does one thing (<see cref="FloorProgram"/>) for each write.</summary>
    public static Task<WorkerProcess> Start(string folder, string kind, params IEnumerable<string> arguments) =>
        WorkerProcess.Start(Path.Combine(folder, $"floor-{kind}.log"), [FloorProgram.Command, kind, .. arguments]);

    /// <summary>All at once.</summary>
    public static async Task<FloorFigures> Measure(IReadOnlyList<WorkerProcess> workers, FloorTime time,
        int inFlight = 1)
    {
        var reports = await Task.WhenAll(
            workers.Select(worker =>
            worker.Run(new LoadRequest(LoadKind.Write, inFlight, Rate: 0, time.WarmUp, time.Measured))));
        if (reports.FirstOrDefault(report => report.FirstFailure is not null) is { } failed)
            throw new InvalidOperationException($"A floor could not be measured: {failed.FirstFailure}");
        var all = Histograms.New();
        foreach (var report in reports) all.Add(Histograms.Decode(report.Histogram));
        return new FloorFigures(all.Percentile(50), all.Percentile(99), reports.Sum(report => report.PerSecond));
    }

    public static async Task<FloorFigures> Measure(int count, FloorTime time, Func<int, Task<WorkerProcess>> start)
    {
        var workers = new List<WorkerProcess>();
        try
        {
            for (var number = 0; number < count; number++) workers.Add(await start(number));
            return await Measure(workers, time);
        }
        finally
        {
            foreach (var worker in workers) await worker.DisposeAsync();
        }
    }

    public static async Task<T> Answer<T>(string folder, string kind, TimeSpan work,
        params IEnumerable<string> arguments)
    {
        await using var process =
            ChildProcess.Start(ThisProgram.WithArguments([FloorProgram.Command, kind, .. arguments]),
            new OutputLog(Path.Combine(folder, $"floor-{kind}.log")));
        var code = await process.Exited.WaitAsync(work + s_patience);
        return code == 0 && process.Output.Lines is [.., var line]
            ? JsonSerializer.Deserialize<T>(line)!
            : throw new InvalidOperationException($"The process of floor {kind} has ended with exit code {code}. Its last lines:{Environment.NewLine}{string.Join(Environment.NewLine, process.Errors.Last(20))}");
    }
}
