using System.CommandLine;

namespace AkkaRaft.Tool;

/// <summary><c>backup</c>: writes a backup of a running cluster, or verifies one.</summary>
public static class BackupCommands
{
    static readonly TimeSpan BetweenLines = TimeSpan.FromSeconds(1);

    /// <summary>Creates the command.</summary>
    public static Command Create(OperatorProgram app)
    {
        ArgumentNullException.ThrowIfNull(app);
        var file = new Argument<string>("file")
            { Description = "The backup file. It appears only when it is complete." };
        var node = new Option<NodeId?>("--node")
        {
            Description = "The node that provides the snapshot. [default: an up-to-date follower]", HelpName = "ID",
            CustomParser = Parsed.As<NodeId?>(text => NodeId.Parse(text)),
        };
        var force = new Option<bool>("--force")
            { Description = "Replace an existing file once the backup is complete." };
        var verify = new Option<bool>("--verify")
        {
            Description = "Verify the file instead of taking a backup: check all checksums and print its metadata. "
                + "Exit code 1 if it is not intact.",
        };
        var options = new ClientOptionSet(app, RaftClient.DefaultBackupTimeout);
        var command = new Command("backup",
            "Writes a consistent backup of the running cluster to a file, including every write acknowledged so far. "
            + "Writes are not blocked. Exit code 1 if the file already exists, 3 if no backup was taken.")
        {
            file, node, force, verify,
        };
        options.AddTo(command, asksNobody: result => result.GetValue(verify));
        command.SetAction((result, _) => result.GetValue(verify)
            ? Task.FromResult(Verify(result.GetRequiredValue(file)))
            : Make(app, options.Read(result), result.GetRequiredValue(file),
                new RaftBackupOptions { From = result.GetValue(node), Overwrite = result.GetValue(force) },
                hasTimeout: result.GetResult("--timeout") is not null));
        return command;
    }

    static int Verify(string file)
    {
        try
        {
            return StandardOutput.WriteLine(BackupText.Of(file, RaftBackup.Verify(file)), ExitCodes.Done);
        }
        catch (RaftBackupException wrong)
        {
            StderrLogger.Say(wrong.Message);
            return ExitCodes.DataSaysNo;
        }
    }

    static async Task<int> Make(OperatorProgram app, ClientOptions said, string file, RaftBackupOptions options,
        bool hasTimeout)
    {
        if (StandardOutput.Obstacle() is { } obstacle)
        {
            StderrLogger.Say(obstacle);
            return ExitCodes.Failure;
        }

        StderrLogger.Say($"writes a backup of cluster {said.Cluster} to {file}"
            + (options.From is { } node ? $", from node {node}" : "")
            + (options.Overwrite ? ", in place of a file of that name" : ""));
        // An unreachable node is left for another long before the backup's timeout.
        await using var session = ClientSession.Open(app, said with { Timeout = SilenceOf(said.Timeout) });
        try
        {
            var backup = await session.Backup(
                client => client.Backup(file, options, new Lines(), hasTimeout ? said.Timeout : null));
            return StandardOutput.WriteLine(BackupText.Line(file, backup), ExitCodes.Done);
        }
        catch (RaftException failed)
        {
            StderrLogger.Say(failed.Message);
            return failed is RaftBackupException { Failure: RaftBackupFailure.FileExists }
                ? ExitCodes.DataSaysNo
                : ExitCodes.NotApplied;
        }
        catch (ArgumentException wrong)
        {
            StderrLogger.Say(wrong.Message.Split(" (Parameter", 2)[0]);
            return ExitCodes.DataSaysNo;
        }
    }

    static TimeSpan SilenceOf(TimeSpan timeout) =>
        timeout < TimeSpan.FromSeconds(10) ? timeout : TimeSpan.FromSeconds(10);

    /// <summary>One line a second, and one for each node and for the end.</summary>
    sealed class Lines : IProgress<RaftBackupProgress>
    {
        readonly System.Diagnostics.Stopwatch _since = new();
        string _last = "";

        public void Report(RaftBackupProgress value)
        {
            var line = BackupText.Progress(value);
            var isWorthIt = value.TotalBytes == 0 || value.Bytes == value.TotalBytes || !_since.IsRunning
                || _since.Elapsed >= BetweenLines;
            if (line == _last || !isWorthIt) return;
            _last = line;
            _since.Restart();
            StderrLogger.Say(line);
        }
    }
}
