using System.Diagnostics;
using System.Text.Json;
using Akka.Actor;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Benchmarks.Bars;

/// <param name="ProcessMegabytes">Resident after the writes and the snapshots, with no forced collection.</param>
/// <param name="HeapMegabytes">After a full collection.</param>
/// <param name="CaptureMilliseconds">The longest time that the state machine spent on a snapshot.</param>
/// <param name="SlowestWriteMilliseconds">Of single writes while snapshots were stored, with disk and
/// collector.</param>
internal sealed record LargeTableFigures(
    double ProcessMegabytes, double HeapMegabytes, double CaptureMilliseconds, double SlowestWriteMilliseconds);

/// <summary>One node with default settings that gets a million rows, each by a command of its own.</summary>
internal static class LargeTable
{
    public const string Kind = "large-table";

    const int Rows = 1_000_000;

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public static async Task<int> Run(string data)
    {
        using var system = ActorSystem.Create(RaftHocon.SystemName, RaftHocon.OurNode(LongLog.Address));
        var pauses = new List<TimeSpan>();
        var defaults = RaftSettings.Create(system);
        var group = Raft.Get(system).Start(Props.Create(() => new Timed(pauses)), LongLog.Settings(system, data)
            .With($"snapshot {{ entries = {defaults.SnapshotEntries}, bytes = {defaults.SnapshotBytes}B }}"));
        var value = new byte[256];
        await Parallel.ForAsync(0, Rows, new ParallelOptions { MaxDegreeOfParallelism = 500 },
            async (key, cancellation) => await group.Client.Propose(new PutValue(key, value), Patience, cancellation));

        var slowest = TimeSpan.Zero;
        for (var round = 0; round < 1; round++)
        {
            var backup = group.Client.Backup(Path.Combine(data, $"{round}.backup"));
            while (!backup.IsCompleted)
            {
                var began = Stopwatch.GetTimestamp();
                await group.Client.Propose(new PutValue(Random.Shared.Next(Rows), value), Patience);
                if (Stopwatch.GetElapsedTime(began) is var took && took > slowest) slowest = took;
            }

            await backup;
        }

        var resident = Environment.WorkingSet;
        var live = GC.GetTotalMemory(forceFullCollection: true);
        await group.Stop();
        // The first capture, of a tenth of the rows, runs the JIT.
        await Console.Out.WriteLineAsync(JsonSerializer.Serialize(new LargeTableFigures(
            resident / 1e6, live / 1e6, pauses.Skip(1).Max().TotalMilliseconds, slowest.TotalMilliseconds)));
        return 0;
    }

    sealed class Timed(List<TimeSpan> pauses) : TableMachine(throws: false)
    {
        protected override bool AroundReceive(Receive receive, object message)
        {
            var began = Stopwatch.GetTimestamp();
            var isHandled = base.AroundReceive(receive, message);
            if (message is CaptureSnapshot) pauses.Add(Stopwatch.GetElapsedTime(began));
            return isHandled;
        }
    }
}
