using System.CommandLine;

namespace AkkaRaft.Tool;

/// <summary><c>check DIR</c>: shows what is in a data folder, and whether it is intact.</summary>
public static class CheckCommand
{
    const double Megabyte = 1e6;

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var folder = new Argument<DirectoryInfo>("folder")
        {
            Description = "The data folder (akka.raft.data-dir). Its process must be stopped.",
        };
        var command = new Command("check",
            "Verifies a data folder without changing it: the write-ahead log, and each node's snapshots and vote. "
            + "Reports the consequences of any corruption. Exit code 1 if data is corrupt.") { folder };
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
            return ExitCodes.Report(ExitCodes.NotApplied, refused.Message);
        }

        Console.WriteLine(Of(log));
        return log.IsIntact ? ExitCodes.Done : ExitCodes.DataSaysNo;
    }

    static string Of(RaftOfflineLog log)
    {
        var text = new StringBuilder();
        text.AppendLine(CultureInfo.InvariantCulture,
            $"{log.Place}: {log.Bytes / Megabyte:0.0} MB, {log.NeededBytes / Megabyte:0.0} MB of them needed");
        foreach (var journal in log.Journals) text.AppendLine($"{journal}");
        if (log.CutAt is { } cut)
            text.AppendLine($"the last write is incomplete, as after a power loss; the next start discards it: {cut}");
        if (log.LostEnd is { } end) text.AppendLine($"the end of the write-ahead log is corrupt or missing: {end}");
        foreach (var node in log.Nodes.Where(node => node.Outcome != RaftCheckOutcome.Intact))
            text.AppendLine($"{node}");
        return text.Append(log.IsIntact
            ? "all journals, snapshots and votes are intact; journals in a database were not checked"
            : "the data is corrupt; nothing was changed. Have the disk checked").ToString();
    }
}
