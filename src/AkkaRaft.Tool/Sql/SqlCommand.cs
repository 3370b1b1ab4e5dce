using System.CommandLine;
using System.CommandLine.Parsing;

namespace AkkaRaft.Tool;

/// <summary><c>sql</c>: copies the tables of one snapshot into a temporary SQLite database, and queries it.</summary>
internal sealed class SqlCommand(OperatorProgram app)
{
    readonly ClientOptionSet _client = new(app, RaftClient.DefaultBackupTimeout);

    readonly Argument<string?> _query = new("query")
    {
        Description = "One SELECT statement of SQLite. Without it, the tables and their columns are listed.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    readonly Argument<string?> _path = new("path")
    {
        Description = "Without it, the running group is read. The data folder of a stopped process "
            + "(akka.raft.data-dir), or a backup file.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    readonly Option<bool> _csv = new("--csv") { Description = "Print CSV with a header line." };
    readonly Option<bool> _json = DataSource.NewJson();

    public Command Create()
    {
        var command = new Command("sql",
            "Runs a read-only SQL query on one consistent state of a running group, a stopped node or a backup. It "
            + "needs the role for a backup, and temporary disk space. Exit code 2 if the query is invalid.")
            { _query, _path, _csv, _json };
        _client.AddTo(command, asksNobody: result => ArgumentsIn(result).Path is not null);
        command.Validators.Add(result =>
        {
            if (result.GetValue(_csv) && result.GetValue(_json)) result.AddError("Give either --csv or --json.");
            if (ArgumentsIn(result).Path is { } path
                && (_client.NamesPeers(result) || _client.NamedCluster(result) is not null))
                result.AddError($"\"{ShortText.Of(path)}\" was taken for a path. Give either a path, or the options "
                    + "of a running group, and put the whole query in quotes.");
        });
        command.SetAction((result, _) => Run(result));
        return command;
    }

    // The path may come first or alone. A query has a space or a parenthesis, and is not the name of a file.
    (string? Query, string? Path) ArgumentsIn(CommandResult result) =>
        (result.GetValue(_query), result.GetValue(_path)) switch
        {
            ({ Length: > 0 } first, var second) when Path.Exists(first)
                || !first.Any(letter => char.IsWhiteSpace(letter) || letter == '(') => (second, first),
            var both => both,
        };

    async Task<int> Run(ParseResult result)
    {
        var (text, path) = ArgumentsIn(result.CommandResult);
        var format = result.GetValue(_csv) ? SqlFormat.Csv : result.GetValue(_json) ? SqlFormat.Json : SqlFormat.Table;
        using var progress = new SqlProgress(StderrLogger.Say, TimeProvider.System);
        try
        {
            using var database = new SqlDatabase();
            if (text is not null) database.CheckSyntax(text);
            using var data = path is not null
                ? RaftStoredData.Open(path, result.GetValue(_client.Group))
                : await SqlDownload.Take(app, _client.Read(result), result.GetResult(_client.Timeout) is not null,
                    progress);
            return await DataSource.Print(async output =>
            {
                var lines = await Answer(data, database, text, new SqlOutput(output, format), progress);
                await output.FlushAsync();
                progress.Dispose();
                foreach (var line in lines) StderrLogger.Say(line);
                return true;
            });
        }
        catch (InvalidQueryException invalid)
        {
            return ExitCodes.Report(ExitCodes.Usage, invalid.Message);
        }
        catch (Exception failed) when (failed is RaftException or RaftStorageException or ArgumentException)
        {
            return ExitCodes.Report(ExitCodes.NotApplied, failed.Message.Split(" (Parameter", 2)[0]);
        }
    }

    /// <summary>Prints the result of a query, or the list of columns if there is none.</summary>
    /// <returns>The lines for stderr: the warnings, and then the index.</returns>
    internal static async Task<List<string>> Answer(RaftStoredData data, SqlDatabase database, string? text,
        SqlOutput output, SqlProgress progress)
    {
        var tables = await SqlCatalog.Read(data, progress);
        List<string> warnings = [];
        string count;
        if (text is null)
        {
            progress.Show(null);
            output.Write(["table", "rows", "column", "type"],
                from table in tables
                from column in table.Columns
                select new SqlValue[]
                {
                    new(SqlValueKind.Text, table.SqlName), new(SqlValueKind.Number, $"{table.Rows}"),
                    new(SqlValueKind.Text, column.SqlName), new(SqlValueKind.Text, column.TypeName),
                });
            warnings.AddRange(tables.SelectMany(table => table.WarningsFor(table.Columns)));
            count = Counted(tables.Count, "table");
        }
        else
        {
            using var query = new SqlQuery(database, tables, text);
            await query.Start(data, progress);
            count = Counted(query.Print(output, progress), "row");
            warnings.AddRange(query.Warnings);
        }

        var index = data.SnapshotLast!.Value.Index;
        if (data.Log?.Last.Index is { } last && last > index)
            warnings.Add($"This is the node's newest snapshot. The entries {index.Next} to {last} of its log are not "
                + "applied to it. For the latest state, query the running group.");
        return [.. warnings.Select(warning => $"warning: {warning}"), $"{count} at index {index}"];
    }

    static string Counted(long count, string noun) => $"{count} {noun}{(count == 1 ? "" : "s")}";
}
