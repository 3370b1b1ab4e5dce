using System.Diagnostics;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Samples.ClusterLauncher.Processes;
using Npgsql;

namespace AkkaRaft.Benchmarks.Persisting;

/// <summary>A primary and two streaming standbys on loopback. A commit waits until one standby has synced it.</summary>
internal sealed class ReplicatedPostgres(string binaries, string folder) : IAsyncDisposable
{
    const string User = "postgres";

    readonly int _port = FreePorts.InARow(3);
    readonly List<ServerProcess> _servers = [];

    public string ConnectionString => $"Host=127.0.0.1;Port={_port};Database=postgres;Username={User};SSL Mode=Disable;"
        + "GSS Encryption Mode=Disable";

    public string Title => $"PostgreSQL {Ask("SHOW server_version")?.ToString()?.Split(' ')[0]}";

    public IEnumerable<int> ProcessIds => _servers.Select(server => server.Id);

    // PostgreSQL refuses to run as root.
    static bool IsRoot => Environment.UserName == "root";

    /// <summary>
    /// The folder of its programs, in the PATH or where Debian's packages put it; null if there is none.
    /// </summary>
    public static string? Find() =>
        (Directory.Exists("/usr/lib/postgresql") ? Directory.GetDirectories("/usr/lib/postgresql") : [])
        .OrderDescending(StringComparer.Ordinal).Select(version => Path.Combine(version, "bin"))
        .FirstOrDefault(bin => File.Exists(Path.Combine(bin, "initdb")))
        ?? Path.GetDirectoryName(ServerProcess.Find("initdb"));

    public async Task Start()
    {
        Directory.CreateDirectory(folder);
        if (IsRoot) await Finish(new ProcessStartInfo("chown", [User, folder]));
        await Finish(Program("initdb", "-D", "0", "-U", User, "-A", "trust", "-E", "UTF8", "--no-locale"));
        await Serve(0, "--synchronous_standby_names=ANY 1 (*)", "SELECT true");
        for (var standby = 1; standby <= 2; standby++)
        {
            await Finish(Program("pg_basebackup", "-D", $"{standby}", "-R", "-c", "fast", "-h", "127.0.0.1",
                "-p", $"{_port}", "-U", User));
            await Serve(standby, "--hot_standby=on",
                $"SELECT count(*) = {standby} FROM pg_stat_replication WHERE sync_state = 'quorum'");
        }
    }

    /// <summary>Runs psql against the primary, in the servers' folder.</summary>
    public Task Psql(params string[] arguments) => Finish(Program("psql",
        ["-qX", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1", "-p", $"{_port}", "-U", User, .. arguments]));

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers) await server.DisposeAsync();
    }

    static async Task Finish(ProcessStartInfo start)
    {
        await using var process = ChildProcess.Start(start);
        if (await process.Exited != 0)
            throw new InvalidOperationException($"{start.FileName} failed: {string.Join(' ', process.Errors.Last(5))}");
    }

    ProcessStartInfo Program(string name, params string[] arguments) => new(Path.Combine(binaries, name), arguments)
        { WorkingDirectory = folder, UserName = IsRoot ? User : "" };

    async Task Serve(int server, string option, string isReady) => _servers.Add(await ServerProcess.Start(
        Program("postgres", "-D", $"{server}", "-p", $"{_port + server}", "-h", "127.0.0.1", "-k", "",
            "--shared_buffers=512MB", "--max_connections=400", "--max_wal_size=4GB", option),
        Path.Combine(folder, $"{server}.log"), () => Until(isReady)));

    async Task Until(string holds)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (Ask(holds) is not true) await Task.Delay(100, patience.Token);
    }

    /// <summary>Null while the primary does not answer.</summary>
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Security", "CA2100",
        Justification = "The texts are this class's.")]
    object? Ask(string query)
    {
        try
        {
            using var connection = new NpgsqlConnection($"{ConnectionString};Pooling=false");
            connection.Open();
            using var command = new NpgsqlCommand(query, connection);
            return command.ExecuteScalar();
        }
        catch (NpgsqlException)
        {
            return null;
        }
    }
}
