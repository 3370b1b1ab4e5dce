using System.Collections.Concurrent;
using System.Diagnostics;
using Npgsql;

namespace AkkaRaft.Persistence.Tests.Service;

/// <summary>A folder with the settings of <see cref="BankService"/>, in which the manual's commands run.</summary>
internal sealed class BankFolder : IDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-bank-");
    readonly ConcurrentQueue<string> _printed = [];
    Process? _node;

    public BankFolder()
    {
        var address = $"127.0.0.1:{FreePort.Next()}";
        File.WriteAllText(Path.Combine(_folder.FullName, "appsettings.json"), $$"""
            {
              "Urls": "{{Page}}",
              "Seed": "akka.tcp://bank@{{address}}",
              "Raft": { "ClusterId": "bank", "Members": ["1={{address}}"], "Secret": "raft.secret" }
            }
            """);
    }

    public string Page { get; } = $"http://127.0.0.1:{FreePort.Next()}";

    /// <summary>The connection string for the commands that follow.</summary>
    public string Database { get; set; } = "";

    /// <summary>The output of the running node.</summary>
    public IReadOnlyCollection<string> Printed => _printed;

    /// <summary>Runs commands in an operator's shell, which lacks the node's id and data folder.</summary>
    public Task<(int ExitCode, string Output)> Run(string commands) => Bash.Run(_folder.FullName, Script(commands));

    /// <inheritdoc cref="Run" />
    public Task<string> Succeeds(string commands) => Bash.Succeeds(_folder.FullName, Script(commands));

    /// <summary>Starts a command as the node's process, and waits for a text in its output.</summary>
    public async Task StartNode(string command, string ready)
    {
        _printed.Clear();
        _node = Process.Start(new ProcessStartInfo("bash", ["-c", Script($"exec 2>&1; exec {command}")])
        {
            WorkingDirectory = _folder.FullName,
            RedirectStandardOutput = true,
            Environment = { ["Raft__NodeId"] = "1", ["Raft__DataDir"] = "data" },
        })!;
        _node.OutputDataReceived += (_, line) => _printed.Enqueue(line.Data ?? "");
        _node.BeginOutputReadLine();
        await Eventually.Holds(ready, () => _node.HasExited || _printed.Any(line => line.Contains(ready)));
        _node.HasExited.ShouldBeFalse(string.Join('\n', _printed));
    }

    /// <returns>The node's exit code after SIGTERM.</returns>
    public async Task<int> StopNode()
    {
        await Bash.Succeeds(_folder.FullName, $"kill -TERM {_node!.Id}");
        await _node.WaitForExitAsync().WaitAsync(Entity.Patience);
        using var ended = _node;
        _node = null;
        return ended.ExitCode;
    }

    public void Dispose()
    {
        _node?.Kill();
        _node?.WaitForExit();
        _node?.Dispose();
        _folder.Delete(recursive: true);
    }

    string Script(string commands)
    {
        var at = new NpgsqlConnectionStringBuilder(Database);
        return $"export Database='{Database}' PGHOST={at.Host} PGPORT={at.Port} PGUSER={at.Username} "
            + $"PGDATABASE={at.Database}\n"
            + commands.Replace("Service.dll", $"'{typeof(BankService).Assembly.Location}'");
    }
}
