using System.Diagnostics;
using Npgsql;

namespace AkkaRaft.Tests.Journals;

/// <summary>On a free port of 127.0.0.1. Without PostgreSQL it does nothing, and its tests are skipped.</summary>
public sealed class PostgresServer : IAsyncLifetime
{
    const string ServerUser = "postgres";

    readonly string _folder = Path.Combine(Path.GetTempPath(), $"akkaraft-postgres-{Guid.NewGuid():N}");
    string? _binaries;
    bool _started;
    int _port;

    public string ConnectionString(string database, string user = "raft") =>
        $"Host=127.0.0.1;Port={_port};Database={database};Username={user};Timeout=5;Command Timeout=0";

    public Task InitializeAsync()
    {
        if (!ThisMachine.Has(Needs.PostgreSql)) return Task.CompletedTask;
        _binaries = Build.Prerequisites.PostgreSqlFolder!;
        CreateFolder();
        AppDomain.CurrentDomain.ProcessExit += StopAtExit;
        Run(Path.Combine(_binaries, "initdb"), "-D", Path.Combine(_folder, "data"), "-U", "raft", "-A", "trust", "-E",
            "UTF8", "--no-locale");
        _port = FreePort.Next();
        try
        {
            _started = true;
            Up();
        }
        catch
        {
            Stop();
            throw;
        }

        return Task.CompletedTask;
    }

    public Task DisposeAsync()
    {
        AppDomain.CurrentDomain.ProcessExit -= StopAtExit;
        Stop();
        return Task.CompletedTask;
    }

    public string CreateDatabase()
    {
        var name = $"raft_{Guid.NewGuid():N}";
        Run("postgres", $"CREATE DATABASE {name}");
        return name;
    }

    /// <summary>Without a checkpoint; then it starts again.</summary>
    public void Crash()
    {
        Control("stop", "-m", "immediate");
        Up();
        NpgsqlConnection.ClearAllPools();
    }

    public void Down() => Control("stop", "-m", "fast");

    public void Up() =>
        Control("start", "-l", Path.Combine(_folder, "server.log"), "-o", $"-h 127.0.0.1 -p {_port} -k {_folder}");

    public void Run(string database, string statements)
    {
        using var connection = new NpgsqlConnection(ConnectionString(database) + ";Pooling=false");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = statements;
        command.ExecuteNonQuery();
    }

    static bool IsRoot => Environment.UserName == "root";

    void CreateFolder()
    {
        Directory.CreateDirectory(_folder);
        if (IsRoot) Start("chown", ServerUser, _folder);
    }

    void Control(string verb, params string[] arguments) =>
        Run(Path.Combine(_binaries!, "pg_ctl"),
            [verb, "-w", "-t", "60", "-D", Path.Combine(_folder, "data"), .. arguments]);

    // PostgreSQL refuses to run as root.
    static void Run(string program, params string[] arguments)
    {
        if (IsRoot) Start("runuser", ["-u", ServerUser, "--", program, .. arguments]);
        else Start(program, arguments);
    }

    static void Start(string program, params string[] arguments)
    {
        // No pipes: the server would inherit them and keep the reader waiting.
        var log = Path.GetTempFileName();
        try
        {
            var line = string.Join(' ', arguments.Prepend(program).Select(a => $"'{a}'"));
            using var process = Process.Start(new ProcessStartInfo("sh",
                ["-c", $"exec {line} >'{log}' 2>&1 </dev/null"]) { WorkingDirectory = "/" })!;
            if (!process.WaitForExit(TimeSpan.FromMinutes(3)))
            {
                process.Kill(entireProcessTree: true);
                throw new TimeoutException(
                    $"{line} did not end within 3 minutes. Its output:\n{File.ReadAllText(log)}");
            }

            if (process.ExitCode != 0) throw new InvalidOperationException(
                $"{line} ended with exit code {process.ExitCode}:\n{File.ReadAllText(log)}");
        }
        finally
        {
            File.Delete(log);
        }
    }

    void StopAtExit(object? sender, EventArgs e) => Stop();

    void Stop()
    {
        if (_started)
        {
            _started = false;
            NpgsqlConnection.ClearAllPools();
            // After a failed start there may be no server to stop.
            if (File.Exists(Path.Combine(_folder, "data", "postmaster.pid"))) Control("stop", "-m", "immediate");
        }

        if (Directory.Exists(_folder)) Directory.Delete(_folder, recursive: true);
    }
}
