using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Akka.Actor;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;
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
        .WithSnapshotEntries(int.MaxValue)
        .WithSnapshotBytes(long.MaxValue);

    /// <summary>Nobody connects, but it must always be the same.</summary>
    public const string Address = "127.0.0.1:19051";

    public static async Task<int> Run(string data, string entries, string perEvent)
    {
        using var system = ActorSystem.Create(RaftHocon.SystemName, RaftHocon.OurNode(Address));
        var begun = Stopwatch.GetTimestamp();
        var group = AkkaRaft.Raft.Get(system).Start(Props.Create(() => new ValueMachine()), Settings(system, data));
        await group.WhenReady;
        foreach (var some in Enumerable.Range(0, Number(entries)).Chunk(Number(perEvent)))
            await Task.WhenAll(some.Select(number => group.Propose<object?>(Command(number))));
        await group.Stop();
        var seconds = Stopwatch.GetElapsedTime(begun).TotalSeconds;
        var bytes = Directory.EnumerateFiles(LogStorage.FolderIn(data)).Sum(file => new FileInfo(file).Length);
        await system.Terminate();
        await Console.Out.WriteLineAsync(JsonSerializer.Serialize(new WrittenLog(seconds, bytes)));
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
