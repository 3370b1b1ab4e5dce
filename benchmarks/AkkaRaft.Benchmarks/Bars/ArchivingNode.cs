using Akka.Actor;
using Akka.Event;
using AkkaRaft.Archive;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>Starts a node with the log archive's default settings, as a host does.</summary>
internal static class ArchivingNode
{
    /// <summary>The environment variable with the archive's folder, for a process without settings.</summary>
    public const string Variable = "BENCH_ARCHIVE";

    public static string? Folder => Environment.GetEnvironmentVariable(Variable);

    /// <summary>Without a folder there is no archive. With one, only the first backup is taken.</summary>
    public static RaftGroup Start(ActorSystem system, Props machine, RaftSettings settings, string? folder)
    {
        if (folder is null) return Raft.Get(system).Start(machine, settings);
        var plan = new BackupPlan(BackupStore.Open(folder), _ => DateTimeOffset.MaxValue, 1)
            { ArchiveBytes = 128 * 1024 * 1024 };
        var group = Raft.Get(system).StartWith(machine, settings, new OutboxHandlers(), plan.ArchiveBytes);
        _ = new ScheduledBackups(group, plan, RaftSetup.Of(system), Logging.GetLogger(system, typeof(Raft))).Run();
        return group;
    }

    /// <summary>Waits until the archive is one range, up to an index.</summary>
    public static async Task WhenArchived(string folder, LogIndex index = default)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!Directory.Exists(folder) || Directory.GetFiles(folder, "*.backup").Length == 0
            || (await RaftArchive.Open(BackupStore.Open(folder))).Ranges is not [var only] || only.Last < index)
            await Task.Delay(TimeSpan.FromMilliseconds(200), patience.Token);
    }
}
