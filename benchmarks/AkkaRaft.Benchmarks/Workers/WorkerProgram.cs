using System.Runtime;
using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Benchmarks.Persisting;

namespace AkkaRaft.Benchmarks.Workers;

/// <summary>Each line of stdin is a request, each line of stdout its answer. The process ends with its stdin.</summary>
internal static class WorkerProgram
{
    public const string Ready = "ready";

    /// <summary>Without a store it only reports its costs.</summary>
    public static async Task Serve(IStoreClient? store, Func<PersistOrder, Task<long>>? persist = null,
        Func<TimeSpan, double>? floor = null)
    {
        await Console.Out.WriteLineAsync(Ready);
        while (await Console.In.ReadLineAsync() is { } line)
        {
            var request = JsonSerializer.Deserialize<WorkerRequest>(line)!;
            var answer = new WorkerAnswer
            {
                Load = request.Load is { } load
                    ? await LoadRunner.Run(store ?? throw new InvalidOperationException("This process has no client."),
                    load) : null,
                Events = request.Order is { } order ? await persist!(order) : 0,
                FloorMicroseconds = request.Floor is { } time ? floor!(time) : 0,
                Cost = request.Cost ? ProcessCost.Now() : null,
            };
            await Console.Out.WriteLineAsync(JsonSerializer.Serialize(answer));
        }
    }

    public static async Task<int> Client(IContender contender, string endpoints)
    {
        await using var store = await contender.Connect(endpoints);
        await Serve(store);
        return 0;
    }
}

internal sealed record WorkerRequest
{
    public LoadRequest? Load { get; init; }

    public PersistOrder? Order { get; init; }

    public TimeSpan? Floor { get; init; }

    public bool Cost { get; init; }
}

internal sealed record WorkerAnswer
{
    public LoadReport? Load { get; init; }

    public long Events { get; init; }

    public double FloorMicroseconds { get; init; }

    public ProcessCost? Cost { get; init; }
}

/// <summary><c>JitSeconds</c> are near 0 once a process is warm.</summary>
internal sealed record ProcessCost(double CpuSeconds, long AllocatedBytes, double GcPauseSeconds, int[] Collections,
    double JitSeconds)
{
    /// <summary>The part of <see cref="CpuSeconds"/> that a <see cref="MeasuredMachine"/> has used.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double MachineSeconds { get; init; }

    public static ProcessCost Now() => new(
        Environment.CpuUsage.TotalTime.TotalSeconds, GC.GetTotalAllocatedBytes(precise: true),
        GC.GetTotalPauseDuration().TotalSeconds, [.. Enumerable.Range(0, 3).Select(GC.CollectionCount)],
        JitInfo.GetCompilationTime().TotalSeconds) { MachineSeconds = MeasuredMachine.CpuSeconds };

    public ProcessCost Since(ProcessCost before) => new(
        CpuSeconds - before.CpuSeconds, AllocatedBytes - before.AllocatedBytes, GcPauseSeconds - before.GcPauseSeconds,
        [.. Collections.Zip(before.Collections, (now, then) => now - then)],
        JitSeconds - before.JitSeconds) { MachineSeconds = MachineSeconds - before.MachineSeconds };
}
