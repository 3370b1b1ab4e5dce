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
        {
            Description = "The backup file. It appears only when it is complete. Further groups go to FILE+GROUP.",
        };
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
        var options = ClientOptionSet.ForAllGroups(app, RaftClient.DefaultBackupTimeout);
        var command = new Command("backup",
            "Writes a consistent backup of the running cluster to a file, including every write acknowledged so far. "
            + "Writes are not blocked. Exit code 1 if the file already exists, 3 if no backup was taken.")
        {
            file, node, force, verify,
        };
        options.AddTo(command, asksNobody: result => result.GetValue(verify));
        command.SetAction((result, _) => result.GetValue(verify)
            ? Task.FromResult(Verify(result.GetRequiredValue(file), result.GetValue(options.Group)))
            : Make(app, options.Read(result), result.GetRequiredValue(file),
                new RaftBackupOptions { From = result.GetValue(node), Overwrite = result.GetValue(force) },
                hasTimeout: result.GetResult("--timeout") is not null));
        return command;
    }

    static int Verify(string path, GroupId? only)
    {
        try
        {
            var texts = BackupSet.Verify(path, only).Select(file => BackupText.Of(file.Path, file.Backup));
            return StandardOutput.WriteLine(string.Join("\n\n", texts), ExitCodes.Done);
        }
        catch (Exception wrong) when (wrong is RaftBackupException or FormatException)
        {
            return ExitCodes.Report(ExitCodes.DataSaysNo, wrong.Message);
        }
    }

    static async Task<int> Make(OperatorProgram app, ClientOptions target, string first, RaftBackupOptions options,
        bool hasTimeout)
    {
        if (Exists(first)) return Refuse(first);
        await using var groups = await ProcessGroups.OpenForChange(app, ClientSession.ForLongOperation(target));
        var files = groups.All.Select((group, at) => at == 0 ? first : BackupSet.FileOf(first, group.Group)).ToList();
        if (files.Find(Exists) is { } existing) return Refuse(existing);
        var set = BackupSet.NewMark([.. groups.All.Select(session => session.Group)]);

        // A group that fails does not keep the others from their backups.
        var exitCode = files.Count == 0 ? ExitCodes.NotApplied : ExitCodes.Done;
        foreach (var (session, file) in groups.All.Zip(files))
        {
            StderrLogger.Say($"{groups.Label(session)}writing a backup of cluster {target.Cluster} to {file}"
                + (options.From is { } node ? $", from node {node}" : "")
                + (options.Overwrite ? ", replacing any existing file" : ""));
            exitCode = Math.Max(exitCode, await Make(session, file, options, set, hasTimeout ? target.Timeout : null));
        }

        return exitCode;

        bool Exists(string file) => !options.Overwrite && File.Exists(file);

        static int Refuse(string file) => ExitCodes.Report(ExitCodes.DataSaysNo,
            $"{Path.GetFullPath(file)} already exists. Nothing was changed. Choose another name, or add --force.");
    }

    static async Task<int> Make(ClientSession session, string file, RaftBackupOptions options,
        Backups.BackupSetMark? set, TimeSpan? timeout)
    {
        try
        {
            var backup = await session.Client.BackupInSet(file, options, set, new Lines(), timeout);
            return StandardOutput.WriteLine(BackupText.Line(file, backup), ExitCodes.Done);
        }
        catch (RaftException failed)
        {
            var exists = failed is RaftBackupException { Failure: RaftBackupFailure.FileExists };
            return ExitCodes.Report(exists ? ExitCodes.DataSaysNo : ExitCodes.NotApplied, failed.Message);
        }
        catch (ArgumentException wrong)
        {
            return ExitCodes.Report(ExitCodes.DataSaysNo, wrong.Message.Split(" (Parameter", 2)[0]);
        }
    }

    /// <summary>Prints progress at most once a second, and always for a new node and at the end.</summary>
    sealed class Lines : IProgress<RaftBackupProgress>
    {
        readonly System.Diagnostics.Stopwatch _since = new();
        string _last = "";

        public void Report(RaftBackupProgress value)
        {
            var line = BackupText.Progress(value);
            var isDue = value.TotalBytes == 0 || value.Bytes == value.TotalBytes || !_since.IsRunning
                || _since.Elapsed >= BetweenLines;
            if (line == _last || !isDue) return;
            _last = line;
            _since.Restart();
            StderrLogger.Say(line);
        }
    }
}
