using System.Diagnostics;
using System.Text.Json;
using Akka.Actor;
using AkkaRaft.Benchmarks.Comparing;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Persisting;
using AkkaRaft.Persistence;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Benchmarks.Bars;

internal enum ArchivePart
{
    Writes,
    Rate,
    Memory,
}

internal sealed record FoldedState(long Bytes, long PeakMemory);

/// <summary>What the log archive costs a cluster, and the speed and the memory of a fold.</summary>
internal static class ArchiveBar
{
    public const string FoldKind = "fold";

    const int Entries = 1_000_000;
    const long JournalBytes = 2_000_000_000;
    const int MemoryGoal = 600;

    static readonly TimeSpan s_patience = TimeSpan.FromMinutes(20);

    public static async Task<IReadOnlyList<BarResult>> Measure(BarRun run, IReadOnlyCollection<ArchivePart> parts) =>
    [
        .. parts.Contains(ArchivePart.Writes) ? await Writes(run) : [],
        .. parts.Contains(ArchivePart.Rate) ? await Rate(run) : [],
        .. parts.Contains(ArchivePart.Memory) ? await Memory(run) : [],
    ];

    /// <summary>The process of a fold to the archive's end.</summary>
    public static async Task<int> Fold(string folder, string file, string machine)
    {
        var isJournal = machine == nameof(PersistenceMachine);
        using var system = LongLog.NewSystem();
        var options = new RaftFoldOptions
        {
            Settings = RaftSettings.Default.With(isJournal ? "table-store = disk" : "table-store = memory"),
            Overwrite = true,
        };
        var folded = await (await RaftArchive.Open(BackupStore.Open(folder))).Fold(system,
            isJournal ? Props.Create<PersistenceMachine>() : RaftNodeProgram.MachineOf(null), RaftRestorePoint.Latest,
            file, options);
        using var process = Process.GetCurrentProcess();
        await Console.Out.WriteLineAsync(
            JsonSerializer.Serialize(new FoldedState(folded.Backup.StateBytes, process.PeakWorkingSet64)));
        return 0;
    }

    static async Task<BarResult[]> Writes(BarRun run)
    {
        var (folder, warmUp) = (Path.Combine(run.Folder, "writes-archive"), TimeSpan.FromSeconds(20));
        await using var with = await RunningContender.Start(
            new RaftContender(settings: $"bench.archive = {JsonSerializer.Serialize(folder)}"),
            Path.Combine(run.Folder, "with"));
        await using var without = await RunningContender.Start(new RaftContender(), Path.Combine(run.Folder, "plain"));
        await Task.WhenAll(with.WarmUp(warmUp), without.WarmUp(warmUp));

        var ratios = await CpuComparison.Measure(run, with, without);
        // An archive with gaps would have done less work.
        await ArchivingNode.WhenArchived(folder);
        run.Say($"archived: {(await RaftArchive.Open(BackupStore.Open(folder))).Ranges[0]}");
        Directory.Delete(folder, recursive: true);
        return [new BarResult("writes per CPU second, 1000 in flight, with a log archive", "at least 0.9 x",
            $"{Spread.Of(ratios)!.Times} those without", Spread.MedianOf(ratios) >= 0.9)];
    }

    static async Task<BarResult[]> Rate(BarRun run)
    {
        var (data, folder) = (Path.Combine(run.Folder, "node"), Path.Combine(run.Folder, "rate-archive"));
        Environment.SetEnvironmentVariable(ArchivingNode.Variable, folder);
        await BarProgram.Answer<WrittenLog>(run.Folder, s_patience, LongLog.Kind, data, $"{Entries}", "100");
        Environment.SetEnvironmentVariable(ArchivingNode.Variable, null);

        List<(double Fold, double Recovery)> rounds = [];
        for (var round = 1; round <= run.Rounds; round++)
        {
            var fold = await Fold(run, folder, nameof(ValueMachine));
            rounds.Add((fold.Seconds, (await RecoveryBar.Start(run, data)).ServesSeconds));
            run.Say($"round {round}: a fold in {rounds[^1].Fold:0.00} s, a recovery in {rounds[^1].Recovery:0.00} s");
        }

        return [BarResult.Beside("a node's recovery", "entries/s of a fold, with the start of the process", 0.5,
            [.. rounds.Select(round => (Entries / round.Fold, Entries / round.Recovery))])];
    }

    static async Task<BarResult[]> Memory(BarRun run)
    {
        var folder = Path.Combine(run.Folder, "journal-archive");
        await using var node = await PersistingNode.Start(run, [FreePorts.InARow(1)], 0, "",
            (ArchivingNode.Variable, folder));
        await ArchivingNode.WhenArchived(folder);
        // An event of 256 bytes takes about 300 in a backup.
        for (var million = 0; million * 300_000_000L < JournalBytes; million++) await Fill($"filled-{million}", 1000);
        await Fill("more", 10);
        var fromLog = await Fold(run, folder, nameof(PersistenceMachine));
        // The result becomes the base of the next fold.
        File.Move(Path.Combine(run.Folder, "folded.backup"),
            Path.Combine(folder, $"{RaftHocon.Cluster}+persistence+20300101T000000Z+1.backup"));
        await Fill("last", 200);
        return [Result("from its log", fromLog),
            Result("from a backup of nearly all", await Fold(run, folder, nameof(PersistenceMachine)))];

        async Task Fill(string name, int events)
        {
            await node.Run(new PersistOrder(RaftPersistence.JournalPluginId, name, 1000, PersistWork.Fill, events));
            await node.Run(new PersistOrder(RaftPersistence.JournalPluginId, name, 1000, PersistWork.Stop, 0));
        }

        static BarResult Result(string from, (FoldedState State, double Seconds) fold) => new(
            BarRun.Text($"peak memory of folding a journal of {fold.State.Bytes / 1e9:0.0} GB {from}"),
            $"at most {MemoryGoal} MB", BarRun.Text($"{fold.State.PeakMemory / 1e6:0} MB, in {fold.Seconds:0} s"),
            fold.State.PeakMemory / 1e6 <= MemoryGoal);
    }

    static async Task<(FoldedState State, double Seconds)> Fold(BarRun run, string folder, string machine)
    {
        var began = Stopwatch.GetTimestamp();
        var state = await BarProgram.Answer<FoldedState>(run.Folder, s_patience, FoldKind, folder,
            Path.Combine(run.Folder, "folded.backup"), machine);
        return (state, Stopwatch.GetElapsedTime(began).TotalSeconds);
    }
}
