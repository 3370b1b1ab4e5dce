using AkkaRaft.Hosting;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Samples.Tickets;

/// <summary>
/// Counts the sold seats of each show in SQLite. A change and its position are stored in one transaction, so after a
/// crash no sale is missed or counted twice.
/// </summary>
internal sealed class SalesProjection(IRaft<BoxOffice> office, IConfiguration settings) : BackgroundService
{
    public Dictionary<string, long> Read()
    {
        using var database = Open();
        using var rows = Command(database, "SELECT show, seats FROM sales").ExecuteReader();
        var sales = new Dictionary<string, long>();
        while (rows.Read()) sales[rows.GetString(0)] = rows.GetInt64(1);
        return sales;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await using var database = Open();
        while (true)
        {
            try
            {
                var position = await Command(database, "SELECT position FROM progress")
                    .ExecuteScalarAsync(stoppingToken)
                    is string stored ? ChangePosition.Parse(stored) : ChangePosition.Beginning;
                await foreach (var change in office.Changes<Sold>("sales", position, stoppingToken))
                    Store(database, [change.Value], change.Position, replaces: false);
            }
            catch (ChangesUnavailableException)
            {
                var all = await office.Query(new AllSales(), timeout: Timeout.InfiniteTimeSpan,
                    cancellationToken: stoppingToken);
                Store(database, all.Shows, all.Position, replaces: true);
            }
        }
    }

    static void Store(SqliteConnection database, Sold[] sales, ChangePosition position, bool replaces)
    {
        using var transaction = database.BeginTransaction();
        if (replaces) Command(database, "DELETE FROM sales").ExecuteNonQuery();
        foreach (var (show, seats) in sales)
        {
            Command(database, "INSERT INTO sales VALUES ($0, $1) ON CONFLICT DO UPDATE SET seats = seats + $1", show,
                seats)
                .ExecuteNonQuery();
        }

        Command(database, "INSERT OR REPLACE INTO progress VALUES (1, $0)", $"{position}").ExecuteNonQuery();
        transaction.Commit();
    }

    static SqliteCommand Command(SqliteConnection database, string sql, params object[] values)
    {
        var command = database.CreateCommand();
        command.CommandText = sql;
        for (var i = 0; i < values.Length; i++) command.Parameters.AddWithValue($"${i}", values[i]);
        return command;
    }

    SqliteConnection Open()
    {
        var file = Path.GetFullPath($"{settings["Raft:DataDir"] ?? "data/single"}-sales.db");
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        var database = new SqliteConnection(new SqliteConnectionStringBuilder { DataSource = file }.ToString());
        database.Open();
        Command(database, """
            CREATE TABLE IF NOT EXISTS sales (show TEXT PRIMARY KEY, seats INTEGER);
            CREATE TABLE IF NOT EXISTS progress (id INTEGER PRIMARY KEY, position TEXT)
            """).ExecuteNonQuery();
        return database;
    }
}
