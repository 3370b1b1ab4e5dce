using System.CommandLine;
using AkkaRaft.Hosting.Backups;

namespace AkkaRaft.Tool;

/// <summary><c>log</c>: prints the entries of a running group, a stopped node or an archive.</summary>
internal sealed class LogCommand(OperatorProgram app)
{
    readonly DataSource _source = new(app);
    readonly Option<long> _from = new("--from") { Description = "The first index to print.", HelpName = "INDEX" };
    readonly Option<long?> _to = new("--to") { Description = "The last index to print.", HelpName = "INDEX" };
    readonly Option<DateTimeOffset?> _since = FoldCommand.TimeOption("--since", "The earliest time to print.");
    readonly Option<DateTimeOffset?> _until = FoldCommand.TimeOption("--until", "The latest time to print.");

    readonly Option<string?> _type = new("--type")
    {
        Description = "Print only commands of this type (the namespace is optional), or only entries of this kind: "
            + $"{string.Join(", ", RaftStoredEntry.Kinds)}.",
        HelpName = "NAME",
    };

    public Command Create()
    {
        var command = new Command("log",
            "Prints log entries, and the writes of transactions. Read-only; does not need the application's types. "
            + "Exit code 1 if no entry matches or the log is corrupt.") { _from, _to, _since, _until, _type };
        _source.AddTo(command, OfStored, OfRunning, OfArchive);
        return command;
    }

    async Task<bool> OfStored(ParseResult result, RaftStoredData data, StreamWriter output)
    {
        var (count, _) = await Print(result, data.Entries(result.GetValue(_source.Raw)).ToAsyncEnumerable(), output);
        StderrLogger.Say(data.Log is var (oldest, newest)
            ? $"{count} of the entries {oldest.Index} to {newest.Index}; the last ones may not be committed"
            : "There are no entries: a backup, like a compacted log, has only a snapshot. The command state "
            + "prints it.");
        if (data.Corruption is { } corruption) StderrLogger.Say($"The log ends early: {corruption}");
        return count > 0 && data.Corruption is null;
    }

    async Task<bool> OfRunning(ParseResult result, RaftInspector group, StreamWriter output)
    {
        var from = Math.Max(result.GetValue(_from), 1);
        var entries = group.Entries(new LogIndex(from), result.GetValue(_source.Raw));
        var (count, first) = await Print(result, entries, output);
        StderrLogger.Say(first is null ? $"The leader's log has no committed entry from index {from} on."
            : $"{count} committed entries" + (first > from ? $"; those before {first} are compacted" : ""));
        return count > 0;
    }

    async Task<bool> OfArchive(ParseResult result, RaftArchive archive, StreamWriter output)
    {
        var (all, chains) = (0L, archive.Ranges.Select(range => range.Chain).Distinct().ToList());
        foreach (var chain in chains)
        {
            var (count, _) = await Print(result, archive.Entries(chain, new LogIndex(result.GetValue(_from)),
                result.GetValue(_since) ?? default, result.GetValue(_source.Raw)), output);
            if (count > 0) StderrLogger.Say($"{count} entries of chain {chain}");
            all += count;
        }

        foreach (var problem in archive.Problems) StderrLogger.Say(problem);
        if (all == 0) StderrLogger.Say(archive.Ranges.All(range => range.First == range.Last)
            ? "There are backups, but no archived entries. Is Backup:Archive on?"
            : $"No archived entry matches. The archive has {archive}");
        return all > 0;
    }

    async Task<(long Count, long? First)> Print(ParseResult result, IAsyncEnumerable<RaftStoredEntry> entries,
        StreamWriter output)
    {
        var (count, first) = (0L, (long?)null);
        await foreach (var entry in entries)
        {
            first ??= entry.Id.Index.Value;
            if (entry.Id.Index.Value > result.GetValue(_to) || entry.Time > result.GetValue(_until)) break;
            if (entry.Id.Index.Value < result.GetValue(_from) || entry.Time < result.GetValue(_since)
                || !StoredText.IsOf(entry, result.GetValue(_type))) continue;
            await output.WriteLineAsync(
                result.GetValue(_source.Json) ? StoredText.JsonOf(entry) : StoredText.TextOf(entry));
            count++;
        }

        // Or a summary on stderr would land inside a line.
        await output.FlushAsync();
        return (count, first);
    }
}
