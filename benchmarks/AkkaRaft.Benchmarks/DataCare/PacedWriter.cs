using System.Diagnostics;
using static AkkaRaft.Benchmarks.Load.SteadyCommands;

namespace AkkaRaft.Benchmarks.DataCare;

/// <summary>Begins writes at a fixed rate, whether the earlier ones were answered or not. None may fail.</summary>
internal static class PacedWriter
{
    /// <returns>How long the work has taken, and the writes that began meanwhile.</returns>
    public static async Task<Timing> During(Func<Task> work, RaftClient client, Func<object> next, double rate)
    {
        List<Task<double>> writes = [];
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1 / rate));
        var pacing = Pace();
        var began = Stopwatch.GetTimestamp();
        await work();
        var took = Stopwatch.GetElapsedTime(began);
        timer.Dispose();
        await pacing;
        return new Timing(took.TotalSeconds, await Task.WhenAll(writes));

        async Task Pace()
        {
            do writes.Add(Write(client, next()));
            while (await timer.WaitForNextTickAsync());
        }
    }

    static async Task<double> Write(RaftClient client, object command)
    {
        var began = Stopwatch.GetTimestamp();
        await client.Propose(command, Patience);
        return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
    }
}

/// <param name="Seconds">The figure of a feature.</param>
/// <param name="Writes">The milliseconds of each write that ran meanwhile.</param>
internal sealed record Timing(double Seconds, IReadOnlyList<double> Writes)
{
    /// <summary>The seconds that a node has announced beforehand, if it has.</summary>
    public double? Announced { get; init; }
}
