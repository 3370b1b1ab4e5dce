using System.Globalization;
using AkkaRaft.Benchmarks.Persisting;
using Npgsql;

namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>A workload on PostgreSQL. Each transaction is one prepared call of a function.</summary>
internal sealed class PostgresStore : WorkloadStore
{
    const double TicksPerSecond = 100;

    readonly ITpcWorkload _workload;
    readonly string _folder;
    readonly ReplicatedPostgres _servers;
    readonly NpgsqlDataSource _source;

    public PostgresStore(ITpcWorkload workload, string folder, string binaries)
    {
        (_workload, _folder) = (workload, folder);
        _servers = new ReplicatedPostgres(binaries, folder);
        _source = NpgsqlDataSource.Create($"{_servers.ConnectionString};Max Auto Prepare=10;No Reset On Close=true");
    }

    public override string Title => field ??= _servers.Title;

    public override IEnumerable<string> TableFiles => Directory.GetDirectories(_folder)
        .SelectMany(server => Directory.GetFiles(Path.Combine(server, "base"), "*", SearchOption.AllDirectories));

    public override async Task Load()
    {
        await _servers.Start();
        // The servers' user may have no access to this program's folder.
        var script = $"{_workload.Name}.sql";
        File.Copy(Path.Combine(AppContext.BaseDirectory, "Workloads", script), Path.Combine(_folder, script));
        await _servers.Psql("-v", $"scale={_workload.Scale}", "-f", script, "-c", "vacuum analyze");
    }

    public override async Task<double> LogBytes(Func<Task> work)
    {
        await using var position = _source.CreateCommand("select (pg_current_wal_lsn() - '0/0')::float8");
        var before = (double)(await position.ExecuteScalarAsync())!;
        await work();
        return (double)(await position.ExecuteScalarAsync())! - before;
    }

    public override async ValueTask DisposeAsync()
    {
        await _source.DisposeAsync();
        await _servers.DisposeAsync();
    }

    protected override async Task Transact()
    {
        var (sql, arguments) = _workload.NextCall();
        await using var call = _source.CreateCommand(sql);
        foreach (var argument in arguments) call.Parameters.Add(new NpgsqlParameter<int> { TypedValue = argument });
        try
        {
            await call.ExecuteNonQueryAsync();
        }
        catch (PostgresException aborted) when (aborted.SqlState == PostgresErrorCodes.DeadlockDetected)
        {
            await Transact();
        }
    }

    protected override Task<Func<Task<ServerCpu>>> StartCpuMeter()
    {
        var before = CpuSeconds();
        return Task.FromResult(() => Task.FromResult(new ServerCpu(CpuSeconds() - before)));
    }

    double CpuSeconds() => Directory.GetDirectories("/proc")
        .Select(path => int.TryParse(Path.GetFileName(path), out var id) ? TicksOf(id) : 0).Sum() / TicksPerSecond;

    /// <summary>The CPU time of a server or of its child, with that of its ended children; else 0.</summary>
    long TicksOf(int process)
    {
        try
        {
            // See proc_pid_stat(5): the parent is field 4, and the four times begin at field 14.
            var stat = File.ReadAllText($"/proc/{process}/stat");
            long[] fields = [.. stat[(stat.LastIndexOf(')') + 4)..].Split(' ').Take(14)
                .Select(number => long.Parse(number, CultureInfo.InvariantCulture))];
            return _servers.ProcessIds.Any(id => id == process || id == fields[0]) ? fields[10..].Sum() : 0;
        }
        catch (IOException)
        {
            // It has just ended.
            return 0;
        }
    }
}
