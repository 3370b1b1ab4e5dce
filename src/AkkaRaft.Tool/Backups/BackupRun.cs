using System.Diagnostics;
using AkkaRaft.Backups;

namespace AkkaRaft.Tool;

/// <summary>Writes the files of one backup: one for each group.</summary>
/// <param name="groups">At least one.</param>
/// <param name="options">For each group.</param>
/// <param name="timeout">Null unless the command line has one.</param>
internal sealed class BackupRun(ProcessGroups groups, RaftBackupOptions options, TimeSpan? timeout)
{
    static readonly TimeSpan BetweenLines = TimeSpan.FromSeconds(1);

    readonly BackupSetMark? _set = BackupSet.NewMark([.. groups.All.Select(session => session.Group)]);

    /// <param name="files">In the order of the groups.</param>
    /// <returns>The exit code.</returns>
    public Task<int> Write(List<string> files) =>
        _set is not null && files.Exists(File.Exists) ? ReplaceAll(files, _set) : WriteEach(files);

    static int Print(string file, RaftBackup backup) =>
        StandardOutput.WriteLine(BackupText.Line(file, backup), ExitCodes.Done);

    // A group that fails does not keep the others from their backups.
    async Task<int> WriteEach(List<string> files)
    {
        var exitCode = ExitCodes.Done;
        foreach (var (session, file) in groups.All.Zip(files))
            exitCode = Math.Max(exitCode, await Write(session, file, file, backup => Print(file, backup)));
        return exitCode;
    }

    // Files of two backups do not restore together, so the old ones stay until all new ones are complete.
    async Task<int> ReplaceAll(List<string> files, BackupSetMark set)
    {
        List<RaftBackup> backups = [];
        try
        {
            foreach (var (session, file) in groups.All.Zip(files))
            {
                var exitCode = await Write(session, file, Staged(file), Keep);
                if (exitCode != ExitCodes.Done) return ExitCodes.Report(exitCode, "The earlier backup is unchanged.");
            }

            files.ForEach(file => Storage.DurableRename.Move(Staged(file), file, overwrite: true));
            Storage.DurableFolder.Sync(Path.GetDirectoryName(Path.GetFullPath(files[0]))!);
            return files.Zip(backups, Print).Max();
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            return ExitCodes.Report(ExitCodes.NotApplied, $"The files cannot be replaced: {failed.Message} They may "
                + "now be of two backups, so take another one.");
        }
        finally
        {
            foreach (var staged in files.Select(Staged).Where(File.Exists)) File.Delete(staged);
        }

        string Staged(string file) => $"{file}.{set.Id}";

        int Keep(RaftBackup backup)
        {
            backups.Add(backup);
            return ExitCodes.Done;
        }
    }

    async Task<int> Write(ClientSession session, string file, string path, Func<RaftBackup, int> report)
    {
        StderrLogger.Say($"{groups.Label(session)}writing a backup of cluster {session.Client.Settings.ClusterId} to "
            + file + (options.From is { } node ? $", from node {node}" : "")
            + (options.Overwrite ? ", replacing any existing file" : ""));
        try
        {
            return report(await session.Client.BackupInSet(path, options, _set, new Lines(), timeout));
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
        readonly Stopwatch _since = new();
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
