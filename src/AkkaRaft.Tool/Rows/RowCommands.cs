using System.CommandLine;
using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tool;

/// <summary><c>row put</c> and <c>row remove</c>: correct one row of a running transactional group.</summary>
internal sealed class RowCommands(OperatorProgram app)
{
    public const string NoHandlerRuns = "No handler runs for an edit: change feeds and the outbox see nothing of it, "
        + "and other rows and timers stay as they are.";

    readonly ClientOptionSet _client = new(app, TimeSpan.FromSeconds(20));

    readonly Option<string> _table = new("--table")
        { Description = "The table or cell.", HelpName = "NAME", Required = true };

    readonly Option<string?> _key = new("--key")
        { Description = "The row's whole key, as state shows it. A cell has none.", HelpName = "KEY" };

    readonly Option<string?> _value = new("--value")
        { Description = "The whole new value, in the form that state shows.", HelpName = "JSON" };

    readonly Option<string?> _file = new("--file")
        { Description = "A file with that JSON.", HelpName = "FILE", CustomParser = Parsed.As<string?>(TextOfFile) };

    readonly Option<bool> _yes = new("--yes") { Description = "Do not ask. Required without a terminal." };

    public Command Create()
    {
        const string Steps = "Shows the difference, and asks first. Exit code 1 if the row changes meanwhile";
        var put = new Command("put", $"Replaces or adds a row. {Steps}.") { _table, _key, _value, _file, _yes };
        put.Validators.Add(result =>
        {
            if (result.GetResult(_value) is null == result.GetResult(_file) is null)
                result.AddError("Give the new value either with --value JSON or with --file FILE.");
        });
        put.SetAction((result, _) => Run(result, result.GetValue(_value) ?? result.GetValue(_file) ?? ""));
        var remove = new Command("remove", $"Removes a row, even an unreadable one. {Steps}, or does not exist.")
            { _table, _key, _yes };
        remove.SetAction((result, _) => Run(result, json: null));
        _client.AddTo(put);
        _client.AddTo(remove);
        return new Command("row", "Corrects or loads rows of a transactional group, without running a handler.")
            { put, remove, new PatchCommand(app).Create(), new ImportCommand(app).Create() };
    }

    static string TextOfFile(string path)
    {
        try
        {
            return File.ReadAllText(path, new UTF8Encoding(false, throwOnInvalidBytes: true));
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new FormatException($"--file {path} cannot be read: {problem.Message}", problem);
        }
    }

    static async Task<int> Apply(RaftInspector group, Proto.RowEdit edit, Proto.EditPreview preview, TimeSpan timeout)
    {
        try
        {
            var index = await group.Edit(edit, preview, timeout);
            return ExitCodes.Report(ExitCodes.Done,
                $"The row was {(edit.HasJson ? "stored" : "removed")} at index {index}.");
        }
        catch (RequestRefusedException refused) when (refused.Status == RowEditFormat.RowHasChanged)
        {
            return ExitCodes.Report(ExitCodes.DataSaysNo, refused.Message);
        }
        // The client's own text would advise an idempotency key.
        catch (OutcomeUnknownException unknown) when (!unknown.IsQuery)
        {
            return ExitCodes.Report(ExitCodes.Unknown, "No leader has confirmed the edit, so it may or may not be "
                + "applied. When the group has a leader, the command log --type edit --writes shows the edits.");
        }
    }

    Task<int> Run(ParseResult result, string? json) => ReplicaCommands.Run(app, _client.Read(result),
        async (client, timeout) =>
        {
            var edit = new Proto.RowEdit { Table = result.GetRequiredValue(_table) };
            if (result.GetValue(_key) is { } key) edit.Key = key;
            if (json is not null) edit.Json = json;
            var preview = await client.Inspector.Preview(edit, timeout);
            if (preview is { Before: null, After: null })
                return ExitCodes.Report(ExitCodes.DataSaysNo, "There is no such row. Nothing was changed.");
            if (RowDifference.Of(preview.Before, preview.After) is not [_, ..] lines)
                return ExitCodes.Report(ExitCodes.Done, "The row has this value already. Nothing was changed.");

            var shown = await DataSource.Print(async output =>
            {
                foreach (var line in lines.Prepend(edit.HasKey ? $"{edit.Table}  {preview.Key}" : edit.Table))
                    await output.WriteLineAsync(PrintedText.Line(line));
                return true;
            });
            if (shown != ExitCodes.Done) return ExitCodes.Report(shown, "Nothing was changed.");
            StderrLogger.Say(NoHandlerRuns);
            return !result.GetValue(_yes) && Confirmation.WhyNot("apply this edit") is { } why
                ? ExitCodes.Report(ExitCodes.NotApplied, why)
                : await Apply(client.Inspector, edit, preview, timeout);
        });
}
