using System.CommandLine;
using System.Text.Json;

namespace AkkaRaft.Tool;

/// <summary><c>log</c> and <c>state</c>: print what a stopped node's folder or a backup holds.</summary>
internal sealed class InspectCommands
{
    readonly Argument<string> _path = new("path")
    {
        Description = "The data folder of a stopped process (akka.raft.data-dir), or a backup file.",
    };

    readonly Option<GroupId?> _group = new("--group")
    {
        Description = "The group, if the folder contains several.",
        HelpName = "NAME",
        CustomParser = Parsed.As<GroupId?>(text => GroupId.Parse(text)),
    };

    readonly Option<bool> _json = new("--json") { Description = "Print one JSON object per line." };

    readonly Option<bool> _raw = new("--raw")
    {
        Description = "Print values exactly as stored: [[\"Seat\"],\"A1\"] for {\"Seat\":\"A1\"}.",
    };

    public static IEnumerable<Command> Create() => [new InspectCommands().Log(), new InspectCommands().State()];

    Command Log()
    {
        var from = new Option<long>("--from") { Description = "The first index to print.", HelpName = "INDEX" };
        var to = new Option<long?>("--to") { Description = "The last index to print.", HelpName = "INDEX" };
        var type = new Option<string?>("--type")
        {
            Description = "Print only commands of this type (the namespace is optional), or only entries of this kind: "
                + $"{string.Join(", ", RaftStoredEntry.Kinds)}.",
            HelpName = "NAME",
        };
        var command = new Command("log",
            "Prints log entries, and the writes of transactions. Read-only; does not need the application's types. "
            + "Exit code 1 if no entry matches or the log is corrupt.") { _path, from, to, type, _group, _json, _raw };
        command.SetAction((result, _) => Run(result, (data, output) =>
        {
            var (first, last) = (result.GetValue(from), result.GetValue(to) ?? long.MaxValue);
            var lines = data.Entries(result.GetValue(_raw)).TakeWhile(entry => entry.Id.Index.Value <= last)
                .Where(entry => entry.Id.Index.Value >= first && IsOf(entry, result.GetValue(type)))
                .Select(entry => result.GetValue(_json) ? JsonOf(entry) : TextOf(entry));
            var count = 0;
            foreach (var line in lines)
            {
                output.WriteLine(line);
                count++;
            }

            StderrLogger.Say(data.Log is var (oldest, newest)
                ? $"{count} of the entries {oldest.Index} to {newest.Index}; the last ones may not be committed"
                : "There are no entries: a backup, like a compacted log, has only a snapshot. The command state "
                + "prints it.");
            if (data.Corruption is { } corruption) StderrLogger.Say($"The log ends early: {corruption}");
            return Task.FromResult(count > 0 && data.Corruption is null);
        }));
        return command;
    }

    Command State()
    {
        var table = new Option<string?>("--table") { Description = "Only this table or cell.", HelpName = "NAME" };
        var command = new Command("state",
            "Prints the tables in the latest snapshot. Read-only; does not need the application's types. Exit code 1 "
            + "if no row matches.") { _path, table, _group, _json, _raw };
        command.SetAction((result, _) => Run(result, async (data, output) =>
        {
            var (wanted, count, tables) = (result.GetValue(table), 0L, new SortedSet<string?>(StringComparer.Ordinal));
            await foreach (var row in data.Rows(result.GetValue(_raw)))
            {
                tables.Add(row.Table);
                if (wanted is not null && row.Table != wanted) continue;
                output.WriteLine(result.GetValue(_json) ? JsonOf(row) : TextOf(row));
                count++;
            }

            StderrLogger.Say(data.SnapshotLast is not { Index: var index }
                ? "The node has no snapshot yet. The command log prints its entries; a backup has its state."
                : $"{count} rows at index {index}"
                + (count == 0 ? $"; the tables with rows are [{string.Join(", ", tables)}]" : "")
                + (data.Log?.Last.Index is { } last && last > index
                    ? $"; the entries {index.Next} to {last} are not applied to them" : ""));
            return count > 0;
        }));
        return command;
    }

    async Task<int> Run(ParseResult result, Func<RaftStoredData, StreamWriter, Task<bool>> print)
    {
        try
        {
            using var data = RaftStoredData.Open(result.GetRequiredValue(_path), result.GetValue(_group));
            await using var output = new StreamWriter(StandardOutput.Open()) { NewLine = "\n" };
            return await print(data, output) ? ExitCodes.Done : ExitCodes.DataSaysNo;
        }
        catch (Exception refused) when (refused is RaftStorageException or RaftBackupException or ArgumentException)
        {
            return ExitCodes.Report(ExitCodes.NotApplied, refused.Message);
        }
        catch (IOException closed)
        {
            return ExitCodes.Report(ExitCodes.Failure, $"The output is incomplete: {closed.Message}");
        }
    }

    internal static bool IsOf(RaftStoredEntry entry, string? type) => type is null || entry.Kind == type
        || entry.Type == type || entry.Type?.Split('.', '+')[^1] == type;

    static string TimeOf(RaftStoredEntry entry) =>
        entry.Time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);

    internal static string TextOf(RaftStoredEntry entry)
    {
        var (content, writes) = entry.IsTransaction ? TransactionLines.Of(entry.Json) : ($"  {entry.Json}", "");
        return $"{entry.Id.Index}  term {entry.Id.Term}  {TimeOf(entry)}  {entry.Type ?? entry.Kind}{content}"
            + (entry.Failure is { } failure ? $"  failed: {Quoted(failure)}" : "") + writes;
    }

    static string TextOf(RaftStoredRow row) => row.Table is null ? row.Value
        : row.Key == "null" ? $"{row.Table}  {row.Value}"
        : $"{row.Table}  {row.Key}  {row.Value}";

    internal static string JsonOf(RaftStoredEntry entry) =>
        $"{{\"index\":{entry.Id.Index},\"term\":{entry.Id.Term},\"time\":\"{TimeOf(entry)}\","
        + $"\"kind\":\"{entry.Kind}\",\"type\":{Quoted(entry.Type)},\"session\":{Quoted(entry.Session)},"
        + $"\"failure\":{Quoted(entry.Failure)},{(entry.IsTransaction ? "\"transaction\":true," : "")}"
        + $"\"value\":{entry.Json}}}";

    static string JsonOf(RaftStoredRow row) =>
        $"{{\"table\":{Quoted(row.Table)},\"key\":{row.Key},\"type\":{Quoted(row.Type)},\"value\":{row.Value}}}";

    static string Quoted(string? text) => JsonSerializer.Serialize(text, ReplicaCommands.Readable);
}
