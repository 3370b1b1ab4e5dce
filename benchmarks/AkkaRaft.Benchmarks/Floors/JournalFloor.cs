using System.Globalization;
using Akka.Actor;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Benchmarks.Workers;
using AkkaRaft.Consensus;
using AkkaRaft.Offline;

namespace AkkaRaft.Benchmarks.Floors;

/// <summary>
/// Our LogJournal without a cluster: entries of 256 bytes, one event after the other. <c>OneOfThree</c> is with three
/// processes at once, as three nodes on one disk.
/// </summary>
internal sealed record JournalFloor(FloorFigures One, FloorFigures OneOfThree, FloorFigures Many)
{
    public const string Writer = "journal";

    public const int ManyEntries = 400;

    public double ManyEntriesPerSecond => Many.PerSecond * ManyEntries;

    public static async Task<JournalFloor> Measure(string folder, FloorTime time) =>
        new(await By(1, folder, 1, time), await By(3, folder, 1, time), await By(1, folder, ManyEntries, time));

    public static Task<WorkerProcess> StartWriter(string folder, string data, int entries) =>
        FloorProcesses.Start(folder, Writer, data, entries.ToString(CultureInfo.InvariantCulture));

    static async Task<FloorFigures> By(int count, string folder, int entries, FloorTime time)
    {
        var data = Path.Combine(folder, Guid.NewGuid().ToString("n"));
        try
        {
            return await FloorProcesses.Measure(count, time, number =>
                StartWriter(folder, Path.Combine(data, number.ToString(CultureInfo.InvariantCulture)), entries));
        }
        finally
        {
            Directory.Delete(data, recursive: true);
        }
    }
}

internal static class JournalWriter
{
    public static async Task<int> Serve(string folder, int entries)
    {
        using var system = ActorSystem.Create(RaftHocon.SystemName,
            RaftHocon.Client.WithFallback(AkkaRaft.Raft.DefaultConfig()));
        var node = NodeId.Parse("1");
        await using var stores = await OfflineStores.Open(system, RaftSettings.Create(system)
            .WithClusterId(RaftHocon.Cluster)
            .WithNodeId(node)
            .WithMembers(new RaftMember(node, "127.0.0.1:4051"))
            .WithDataDir(folder));
        await stores.Begin(new StorageId("0123456789abcdef0123456789abcdef"));

        var value = new byte[LoadRequest.ValueBytes];
        Random.Shared.NextBytes(value);
        var term = new Term(1);
        var (write, last) = (0L, EntryId.Zero);
        await WorkerProgram.Serve(new Repeated(() =>
        {
            var time = DateTimeOffset.UtcNow;
            var batch = new LogEntry[entries];
            for (var place = 0; place < entries; place++)
                batch[place] = new CommandEntry(new EntryId(new LogIndex(last.Index.Value + 1 + place), term), time,
                    new Payload(1, "put", value));
            var append = new AppendToLog(++write, last, batch);
            last = batch[^1].Id;
            return stores.Append(append);
        }));
        return 0;
    }
}
