using System.CommandLine;
using AkkaRaft.Client;
using AkkaRaft.Offline;

namespace AkkaRaft.Tool;

/// <summary><c>state</c>: prints the tables of a running group, of a stopped node's snapshot, or of a backup.</summary>
internal sealed class StateCommand(OperatorProgram app)
{
    const long DefaultLimit = 100;

    readonly DataSource _source = new(app);
    readonly Option<string?> _table = new("--table") { Description = "Only this table or cell.", HelpName = "NAME" };

    readonly Option<string?> _index = new("--index")
    {
        Description = "Read the table through this index, in its order. The key options then select index keys.",
        HelpName = "NAME",
    };

    readonly Option<string?> _key = Key("--key", "Only this key, as rows show it, or keys with these first parts.");
    readonly Option<string?> _prefix = Key("--prefix", "Like --key, but text in the last part may continue.");
    readonly Option<string?> _from = Key("--from", "The lowest key.");
    readonly Option<string?> _after = Key("--after", "Only keys above this one.");
    readonly Option<string?> _to = Key("--to", "The highest key.");

    readonly Option<long?> _limit = new("--limit")
    {
        Description = $"The most rows to print; 0 for all. [default: {DefaultLimit} of a running group, else all]",
        HelpName = "ROWS",
        CustomParser = Parsed.As<long?>(text =>
            long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var rows) ? rows
                : throw new FormatException($"--limit {text} is not a number of rows. Write 0 for all.")),
    };

    public Command Create()
    {
        var command = new Command("state",
            "Lists the tables of a running group, or prints the rows of one. With a path it prints the rows of the "
            + "latest snapshot. Read-only; does not need the application's types. Exit code 1 if no row matches.")
            { _table, _index, _key, _prefix, _from, _after, _to, _limit };
        command.Validators.Add(result =>
        {
            if (result.GetResult(_table) is null
                && Array.Exists([_key, _prefix, _from, _after, _to], key => result.GetResult(key) is not null))
                result.AddError("Of which table are these keys? Add --table NAME.");
            else if (result.GetResult(_table) is null && result.GetResult(_index) is not null)
                result.AddError("Of which table is this index? Add --table NAME.");
        });
        _source.AddTo(command, OfStored, OfRunning);
        return command;
    }

    static Option<string?> Key(string name, string description) =>
        new(name) { Description = description, HelpName = "KEY" };

    RaftRowFilter FilterIn(ParseResult result) => new()
    {
        Key = result.GetValue(_key),
        Prefix = result.GetValue(_prefix),
        From = result.GetValue(_from),
        After = result.GetValue(_after),
        To = result.GetValue(_to),
    };

    async Task<bool> OfStored(ParseResult result, RaftStoredData data, StreamWriter output)
    {
        var (wanted, tables) = (result.GetValue(_table), new SortedSet<string?>(StringComparer.Ordinal));
        var (name, limit, raw) = (result.GetValue(_index), result.GetValue(_limit) ?? 0, result.GetValue(_source.Raw));
        // One row beyond the limit shows that there are more.
        var rows = name is not null && data.SnapshotLast is not null
            ? (await new SnapshotIndexReader(data, wanted!, name)
                .Read(FilterIn(result), limit is > 0 and < long.MaxValue ? limit + 1 : long.MaxValue, raw))
                .ToAsyncEnumerable()
            : ByKey(data.RowsWith(wanted, FilterIn(result), raw).Where(row =>
            {
                tables.Add(row.Table);
                return wanted is null || row.Table == wanted;
            }));
        var count = await Print(result, rows, limit, output);
        StderrLogger.Say(data.SnapshotLast is not { Index: var index }
            ? "The node has no snapshot yet. The command log prints its entries; a backup has its state."
            : $"{count} rows at index {index}"
            + (count == 0 && wanted is not null && name is null
                ? $"; other tables with rows: [{string.Join(", ", tables)}]" : "")
            + (data.Log?.Last.Index is { } last && last > index
                ? $"; the entries {index.Next} to {last} are not applied to them" : ""));
        return count > 0;
    }

    async Task<bool> OfRunning(ParseResult result, RaftInspector group, StreamWriter output)
    {
        if (result.GetValue(_table) is { } name)
        {
            var (filter, raw) = (FilterIn(result), result.GetValue(_source.Raw));
            var rows = result.GetValue(_index) is { } index ? group.RowsByIndex(name, index, filter, raw)
                : ByKey(group.Rows(name, filter, raw));
            var count = await Print(result, rows, result.GetValue(_limit) ?? DefaultLimit, output);
            if (count == 0) StderrLogger.Say("No row matches.");
            return count > 0;
        }

        var tables = await group.ListTables();
        foreach (var table in tables)
        {
            await output.WriteLineAsync(result.GetValue(_source.Json)
                ? $"{{\"table\":{StoredText.Quoted(table.Name)},\"keys\":{StoredText.Quoted(table.KeyShape)},"
                    + $"\"rows\":{table.Rows},\"bytes\":{table.Bytes}}}"
                : $"{table.Name}  {table.Rows} rows  {table.Bytes} bytes  keys: {table.KeyShape}");
        }

        await output.FlushAsync();
        StderrLogger.Say(tables.Count > 0 ? "To print the rows of one, add --table NAME."
            : "The state machine has no tables. To see a state in fields, take a backup and give its path.");
        return tables.Count > 0;
    }

    static IAsyncEnumerable<IndexedRow> ByKey(IAsyncEnumerable<RaftStoredRow> rows) =>
        rows.Select(row => new IndexedRow(row.Key, row));

    async Task<long> Print(ParseResult result, IAsyncEnumerable<IndexedRow> rows, long limit, StreamWriter output)
    {
        var (count, last) = (0L, "");
        await foreach (var (position, row) in rows)
        {
            if (count == limit && limit > 0)
            {
                await output.FlushAsync();
                StderrLogger.Say(result.GetValue(_table) is null ? "There are more rows. For all, add --limit 0."
                    : "There are more rows. For all, add --limit 0. For the next ones, use --after "
                    + ShellWord.Of(last));
                break;
            }

            await output.WriteLineAsync(
                PrintedText.Line(result.GetValue(_source.Json) ? StoredText.JsonOf(row) : StoredText.TextOf(row)));
            (count, last) = (count + 1, position);
        }

        await output.FlushAsync();
        return count;
    }
}
