using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using AkkaRaft.OrderService;
using static AkkaRaft.Benchmarks.Load.SteadyCommands;

namespace AkkaRaft.Benchmarks.DataCare;

/// <summary>The work of the <see cref="DataFeature"/>s on one cluster. A wrong answer ends the benchmark.</summary>
internal sealed partial class DataRun(OrderCluster cluster, OrderTable table, double writeRate)
{
    /// <summary>How long this build has needed to import the table, once that is known.</summary>
    public TimeSpan ImportTime { get; init; }

    public OrderCluster Cluster => cluster;

    public OrderTable Table => table;

    public RaftClient Client => cluster.Client;

    public string BackupFile => Path.Combine(cluster.Folder, "orders.backup");

    public static void Require(bool holds, string otherwise)
    {
        if (!holds) throw new InvalidOperationException($"The benchmark has failed: {otherwise}.");
    }

    /// <summary>Times some work beside the writes. They also make sure that no earlier snapshot is current.</summary>
    public Task<Timing> Time(Func<Task> work) => PacedWriter.During(work, Client, table.NextWrite, writeRate);

    public Task<Timing> TimeTool(long lines, params string[] arguments) => Time(async () =>
        Require(await cluster.Tool(arguments) >= lines, $"akkaraft {arguments[0]} has printed too little"));

    public Task Backup() => Client.Backup(BackupFile, new RaftBackupOptions { Overwrite = true });

    public async Task<Timing> QueryBackup(string query)
    {
        if (!File.Exists(BackupFile)) await Backup();
        return await Time(() => cluster.OfflineTool("sql", query, BackupFile));
    }

    public async Task<Timing> ImportRows()
    {
        var file = Path.Combine(cluster.Folder, "orders.jsonl");
        await File.WriteAllLinesAsync(file,
            Enumerable.Range(1, table.Rows).Select(id => JsonSerializer.Serialize(OrderTable.OrderOf(id))));
        return await TimeTool(1, "row", "import", "--table", Orders.TableName, "--file", file);
    }

    public async Task ReadPages()
    {
        string? continuation = null;
        for (var rows = 0; rows < table.Rows / 10;)
        {
            var page = await Client.Query(new PageOfOrders(continuation), timeout: Patience);
            rows += page.Rows.Count;
            continuation = page.Continuation;
        }
    }

    /// <summary>From the start of all nodes to the first write.</summary>
    public async Task<Timing> Restart()
    {
        await cluster.StopAll();
        var started = cluster.StartAll();
        var timing = await Time(() => Client.Propose(table.NextWrite(), Patience));
        await started;
        return timing with { Writes = [] };
    }

    /// <summary>From the restore of all nodes of a new cluster to its first write.</summary>
    public async Task<Timing> Restore()
    {
        if (!File.Exists(BackupFile)) await Backup();
        await using var restored = cluster.Successor();
        var began = Stopwatch.GetTimestamp();
        await restored.Restore(BackupFile);
        var started = restored.StartAll();
        await restored.Client.Propose(table.NextWrite(), Patience);
        var took = Stopwatch.GetElapsedTime(began);
        await started;
        return new Timing(took.TotalSeconds, []);
    }

    /// <summary>The longest wait of a write, from the restart that completes the majority of new nodes on.</summary>
    public async Task<Timing> Migrate()
    {
        var leader = await cluster.Leader();
        var first = (leader + 1) % OrderCluster.Nodes;
        cluster.Changes |= Changes.Migration;
        await cluster.Restart(first);
        var announced = cluster.LogOf(first).Select(line => Announcement().Match(line)).Last(match => match.Success);
        var timing = await Time(async () =>
        {
            await cluster.Restart((leader + 2) % OrderCluster.Nodes);
            await Until(async () => (await cluster.Status()).Upgrade?.MachineVersion == 2);
        });
        await cluster.Restart(leader);
        var number = double.Parse(announced.Groups["number"].Value, CultureInfo.InvariantCulture);
        return new Timing(timing.Writes.Max() / 1000, [])
            { Announced = announced.Groups["unit"].Value == "ms" ? number / 1000 : number };
    }

    /// <summary>From the handover to a node that declares the index until the index is ready.</summary>
    public async Task<Timing> BuildIndex()
    {
        var leader = await cluster.Leader();
        var next = (leader + 1) % OrderCluster.Nodes;
        cluster.Changes |= Changes.Index;
        await cluster.Restart(next);
        await cluster.Restart((leader + 2) % OrderCluster.Nodes);
        var timing = await Time(async () =>
        {
            await Client.TransferLeadership(OrderCluster.IdOf(next), Patience);
            await Until(async () => (await cluster.Status()).Indexes is [{ IsReady: true }]);
        });
        Require((await cluster.Status()).Indexes[0].Entries == table.AllRows, "the index lacks rows");
        return timing;
    }

    /// <summary>From the moment at which all rows are due until the last one is removed.</summary>
    public async Task<Timing> Expire()
    {
        // This import also writes the entries of the expiry, and the machine's speed drifts between the two.
        var due = TimeProvider.System.GetUtcNow() + TimeSpan.FromSeconds(5) + (3.5 * ImportTime);
        await table.Import(Client, due);
        var left = due - TimeProvider.System.GetUtcNow();
        Require(left > TimeSpan.Zero, "rows have expired before all were loaded");
        await Time(() => Task.Delay(left));
        Require((await cluster.Status()).Indexes[0].Entries > 0, "the rows have no expiry");
        return await Time(() => Until(async () => (await cluster.Status()).Indexes is [{ Entries: 0 }]));
    }

    static async Task Until(Func<Task<bool>> holds)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (!await holds()) await Task.Delay(50, patience.Token);
    }

    [GeneratedRegex(@"Its rehearsal took (?<number>[\d.]+) (?<unit>m?s)")]
    private static partial Regex Announcement();
}
