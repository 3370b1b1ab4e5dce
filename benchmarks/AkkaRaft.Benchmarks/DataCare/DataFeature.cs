using AkkaRaft.OrderService;
using static AkkaRaft.Benchmarks.Load.SteadyCommands;

namespace AkkaRaft.Benchmarks.DataCare;

/// <summary>Something that an operator waits for, and whose time may grow with the data.</summary>
/// <param name="Name">For the option <c>--feature</c>.</param>
/// <param name="Title">For the report.</param>
/// <param name="Measure">Does the work.</param>
internal sealed record DataFeature(string Name, string Title, Func<DataRun, Task<Timing>> Measure)
{
    const string Table = Orders.TableName;
    const string GroupBy = $"select Status, count(*), sum(Total) from {Table} group by Status";

    /// <summary>Null if it needs the imported rows. Otherwise it gets an empty cluster with these changes.</summary>
    public Changes? OwnCluster { get; init; }

    /// <summary>It fills the cluster that the features share.</summary>
    public static DataFeature Import { get; } =
        new("import", "import by a batch command", run => run.Time(() => run.Table.Import(run.Client)));

    /// <summary>In the order in which they run. Those that restart nodes come last.</summary>
    public static IReadOnlyList<DataFeature> All { get; } =
    [
        Import,
        new("row-import", "import by `akkaraft row import`", run => run.ImportRows()) { OwnCluster = Changes.None },
        new("backup", "`RaftClient.Backup`", run => run.Time(run.Backup)),
        new("tool-backup", "`akkaraft backup`", run => run.TimeTool(0, "backup", run.BackupFile, "--force")),
        new("sql-group", "`akkaraft sql`, group by", run => run.TimeTool(4, "sql", GroupBy)),
        new("sql-key", "`akkaraft sql`, one row by its key",
            run => run.TimeTool(1, "sql", $"select * from {Table} where key = {run.Table.Rows / 2}")),
        new("sql-file", "`akkaraft sql`, group by, on a backup file", run => run.QueryBackup(GroupBy)),
        new("export-csv", "export by `sql --csv`",
            run => run.TimeTool(run.Table.AllRows, "sql", "--csv", $"select * from {Table}")),
        new("export-json", "export by `state --json`", run => run.TimeTool(run.Table.AllRows,
            "state", "--json", "--table", Table, "--limit", $"{run.Table.AllRows}")),
        new("status", "`akkaraft status`", run => run.TimeTool(OrderCluster.Nodes, "status")),
        new("verify", "`akkaraft verify`", run => run.TimeTool(1, "verify")),
        new("count", "a long query that counts",
            run => run.Time(() => run.Client.Query(new CountOpenOrders(), timeout: Patience))),
        new("sum", "a long query that adds",
            run => run.Time(() => run.Client.Query(new SumTotals(), timeout: Patience))),
        new("pages", "a tenth of the rows, in pages of 100", run => run.Time(run.ReadPages)),
        new("restore", "a restore of all nodes, to the first write", run => run.Restore()),
        new("restart", "a restart of all nodes, to the first write", run => run.Restart()),
        new("migration", "the pause of a migration", run => run.Migrate()),
        new("index", "building an index", run => run.BuildIndex()),
        new("expiry", "the expiry of all rows", run => run.Expire()) { OwnCluster = Changes.Expiry },
    ];
}
