using System.CommandLine;

namespace AkkaRaft.Tool;

/// <summary><c>check DIR</c>: shows what is in a data folder, and whether it is whole.</summary>
public static class CheckCommand
{
    const double Megabyte = 1e6;

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var folder = new Argument<DirectoryInfo>("folder")
        {
            Description = "The data folder of the process, which must be stopped: akka.raft.data-dir.",
        };
        var command = new Command("check",
            "Reads the log of a data folder, and says whose journals are in it and whether they are whole. Changes "
            + "nothing. The exit code is 1 if something is damaged.") { folder };
        command.SetAction(result => Run(result.GetRequiredValue(folder).FullName));
        return command;
    }

    static int Run(string folder)
    {
        RaftOfflineLog log;
        try
        {
            log = RaftOfflineLog.Read(folder);
        }
        catch (RaftStorageException refused)
        {
            StderrLogger.Say(refused.Message);
            return ExitCodes.NotApplied;
        }

        Console.WriteLine(Of(log));
        return log.Journals.All(journal => journal.Damage is null) ? ExitCodes.Done : ExitCodes.DataSaysNo;
    }

    static string Of(RaftOfflineLog log)
    {
        var text = new StringBuilder();
        text.AppendLine(CultureInfo.InvariantCulture,
            $"{log.Place}: {log.Bytes / Megabyte:0.0} MB, {log.NeededBytes / Megabyte:0.0} MB of them needed");
        foreach (var journal in log.Journals) text.AppendLine($"{journal}");
        if (log.CutAt is { } cut)
            text.AppendLine($"the last write is not whole, as after a power cut, and the next start drops it: {cut}");
        return text.Append(log.Journals.All(journal => journal.Damage is null)
            ? "all journals are whole; snapshots and SQLite files were not looked at"
            : "a node with a damaged journal does not start: put back a copy of its whole data folder that was made "
                + "after it last ran, or remove the node and add it again with an empty one").ToString();
    }
}
