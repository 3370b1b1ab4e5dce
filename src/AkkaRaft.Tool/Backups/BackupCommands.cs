using System.CommandLine;

namespace AkkaRaft.Tool;

/// <summary><c>backup</c>: writes a backup of a running cluster, or verifies one.</summary>
public static class BackupCommands
{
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
        if (files.Count == 0) return ExitCodes.NotApplied;
        return await new BackupRun(groups, options, hasTimeout ? target.Timeout : null).Write(files);

        bool Exists(string file) => !options.Overwrite && File.Exists(file);

        static int Refuse(string file) => ExitCodes.Report(ExitCodes.DataSaysNo,
            $"{Path.GetFullPath(file)} already exists. Nothing was changed. Choose another name, or add --force.");
    }
}
