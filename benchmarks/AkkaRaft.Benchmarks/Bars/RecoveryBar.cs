using System.Diagnostics;
using System.Globalization;
using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>
/// From a node's start to its first linearizable read, with a log that was never compacted. An empty node starts in
/// turns with it.
/// </summary>
internal static class RecoveryBar
{
    const double WantedSeconds = 1.5;
    static readonly TimeSpan s_patience = TimeSpan.FromMinutes(10);

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run, int entries, int perEvent)
    {
        var data = Path.Combine(run.Folder, "node");
        var written = await BarProgram.Answer<WrittenLog>(run.Folder, s_patience, LongLog.Kind, data, Number(entries),
            Number(perEvent));
        run.Say($"{entries} entries of {LoadRequest.ValueBytes} bytes in events of up to {perEvent}: {written.FileBytes / 1e6:0} MB, written in {written.Seconds:0.0} s");

        var starts = new List<StartedNode>();
        var empty = new List<double>();
        for (var round = 1; round <= run.Rounds; round++)
        {
            empty.Add((await Start(run, Path.Combine(run.Folder, $"empty-{Number(round)}"))).ServesSeconds);
            starts.Add(await Start(run, data));
            var (system, read, served) = (starts[^1].SystemSeconds, starts[^1].ReadSeconds, starts[^1].ServesSeconds);
            run.Say($"round {round} of {run.Rounds}: serves {served:0.00} s after the start of its process: ActorSystem at {system:0.00} s, journal read at {read:0.00} s; {starts[^1].CpuSeconds:0.0} s of CPU, {starts[^1].AllocatedBytes / 1e9:0.0} GB allocated, {starts[^1].PauseSeconds:0.00} s of GC pauses");
        }

        var more = Spread.MedianOf(starts.Zip(empty, (start, alone) => start.ServesSeconds - alone));
        var whole = Spread.MedianOf(starts.Select(start => start.ServesSeconds));
        return
        [
            new BarResult(BarRun.Text($"recovery of {entries:#,0} entries, until the first linearizable read"),
                BarRun.Text($"at most {WantedSeconds:0.0} s more than an empty node's start"),
                BarRun.Text($"{whole:0.00} s; {more:0.00} s more than an empty node ({Spread.MedianOf(empty):0.00} s)"),
                more <= WantedSeconds),
        ];
    }

    public static async Task<StartedNode> Start(BarRun run, string data, params string[] ledger)
    {
        var begun = Stopwatch.GetTimestamp();
        return await BarProgram.Answer<StartedNode>(run.Folder, s_patience, RecoveringNode.Kind,
            [data, Number(begun), .. ledger]);
    }

    static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);
}
