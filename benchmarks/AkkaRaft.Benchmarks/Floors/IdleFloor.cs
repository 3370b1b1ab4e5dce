using System.Diagnostics;
using AkkaRaft.Benchmarks.Workers;

namespace AkkaRaft.Benchmarks.Floors;

/// <summary>Two idle processes, associated by Akka.Remote, in percent of a core.</summary>
internal sealed record IdleFloor(double First, double Second)
{
    public double Points => (First + Second) / 2;

    public static async Task<IdleFloor> Measure(string folder, FloorTime time)
    {
        var address = RemotePeer.FreeAddress();
        await using var first = await FloorProcesses.Start(folder, RemoteFloor.Peer, address);
        await using var second = await FloorProcesses.Start(folder, RemoteFloor.Peer, RemotePeer.FreeAddress(),
            address);

        // The first answer costs the JIT, too.
        await Cpu(first, second);
        await Task.Delay(time.WarmUp);
        var begun = Stopwatch.GetTimestamp();
        var before = await Cpu(first, second);
        await Task.Delay(time.Measured);
        var after = await Cpu(first, second);
        var seconds = Stopwatch.GetElapsedTime(begun).TotalSeconds;
        return new IdleFloor((after.First - before.First) / seconds * 100,
            (after.Second - before.Second) / seconds * 100);
    }

    static async Task<(double First, double Second)> Cpu(WorkerProcess first, WorkerProcess second) =>
        ((await first.Cost()).CpuSeconds, (await second.Cost()).CpuSeconds);
}
