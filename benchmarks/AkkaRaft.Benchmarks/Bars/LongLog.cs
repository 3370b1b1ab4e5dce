using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Samples.ClusterLauncher.Processes;
using AkkaRaft.Storage;

namespace AkkaRaft.Benchmarks.Bars;

internal sealed record WrittenLog(double Seconds, long FileBytes);

/// <summary>Prepares a long log, through a real node and a client with a session.</summary>
internal static class LongLog
{
    public const string Kind = "long-log";

    public static RaftSettings Settings(ActorSystem system, string data) => RaftSettings.Create(system)
        .WithClusterId(RaftHocon.Cluster)
        .WithNodeId(NodeId.Parse("1"))
        .WithMembers(RaftMember.Parse($"1={Address}"))
        .WithDataDir(data)
        // This disables snapshots.
        .With(AkkaRaft.Settings.SettingKeys.SnapshotEntries, int.MaxValue)
        .With(AkkaRaft.Settings.SettingKeys.SnapshotBytes, long.MaxValue);

    /// <summary>Nobody connects, but it must always be the same.</summary>
    public const string Address = "127.0.0.1:19051";

    public static ActorSystem NewSystem() => ActorSystem.Create(RaftHocon.SystemName,
        ConfigurationFactory.ParseString("akka.coordinated-shutdown.run-by-clr-shutdown-hook = off")
            .WithFallback(RaftHocon.OurNode(Address)));

    /// <summary>Ends a node. One with tables must not stop cleanly: it would replace its log by a snapshot.</summary>
    public static async Task End(RaftGroup group, bool hasTables)
    {
        // An archive's first backup has taken one before the first command.
        if ((await group.GetStatus()).Snapshot.Last is { Index.Value: > 10 } last)
            throw new InvalidOperationException($"The node has a snapshot at {last}, and would not replay its log.");
        if (hasTables) Environment.Exit(0);
        await group.Stop();
    }

    /// <summary><paramref name="ledger"/> names a machine of the <see cref="Ledger"/>; null for plain values.</summary>
    public static async Task<int> Run(string data, string entries, string perEvent, string? ledger)
    {
        using var system = NewSystem();
        var begun = Stopwatch.GetTimestamp();
        var archive = ArchivingNode.Folder;
        var group = ArchivingNode.Start(system, RaftNodeProgram.MachineOf(ledger), Settings(system, data), archive);
        await group.WhenReady;
        if (archive is not null) await ArchivingNode.WhenArchived(archive);
        foreach (var some in Enumerable.Range(0, Number(entries)).Chunk(Number(perEvent)))
            await Task.WhenAll(some.Select(number => group.Propose<object?>(
                ledger is null ? Command(number) : (object)Ledger.DepositTo(number % LoadRequest.Keys))));
        var seconds = Stopwatch.GetElapsedTime(begun).TotalSeconds;
        if (archive is not null) await ArchivingNode.WhenArchived(archive, (await group.GetStatus()).CommitIndex);
        var bytes = FileSizes.Under(WalStorage.FolderIn(data));
        await Console.Out.WriteLineAsync(JsonSerializer.Serialize(new WrittenLog(seconds, bytes)));
        await End(group, hasTables: ledger is not null);
        await system.Terminate();
        return 0;
    }

    static PutValue Command(int number)
    {
        var value = new byte[LoadRequest.ValueBytes];
        Random.Shared.NextBytes(value);
        return new PutValue(number % LoadRequest.Keys, value);
    }

    static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
