using System.CommandLine;
using AkkaRaft.Serialization;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tool;

/// <summary><c>row patch</c>: changes members of many rows, with one preview and in one transaction.</summary>
internal sealed class PatchCommand(OperatorProgram app)
{
    /// <summary>A short line may stand for a large row, and its preview has that row twice.</summary>
    const int LinesPerPreview = 100;

    /// <summary>What the request has for each line besides its text.</summary>
    const int FingerprintBytes = 18;

    readonly ClientOptionSet _client = new(app, TimeSpan.FromSeconds(20));
    readonly RowInput _input = new();
    readonly Option<bool> _yes = new("--yes") { Description = "Do not ask. Required without a terminal." };

    public Command Create()
    {
        var command = new Command("patch",
            "Changes the members that each line gives, in the row with that line's key. Shows the differences, asks "
            + "first, and changes all rows or none. Exit code 1 if a row changes meanwhile.");
        _input.AddTo(command);
        command.Add(_yes);
        _client.AddTo(command);
        command.SetAction((result, _) =>
            ReplicaCommands.Run(app, _client.Read(result), (client, timeout) => Run(result, client, timeout)));
        return command;
    }

    /// <exception cref="ArgumentException">A line is wrong, or there are too many.</exception>
    static async Task<List<Proto.EditPreview>> Preview(RaftInspector group, List<Proto.RowLines> batches,
        TimeSpan timeout)
    {
        if (batches.Sum(batch => batch.Text.Length + ((long)FingerprintBytes * batch.Text.Span.Count((byte)'\n')))
            > RowInput.MaxBytes)
            throw new ArgumentException($"A patch is one transaction, and has at most {RowEditFormat.MaxBytes >> 20} "
                + "MiB. Nothing was changed. Select only the key and the members that change, or split the input.");

        await group.RequireLines();
        OrderedDictionary<string, Proto.EditPreview> previews = [];
        using var progress = new SqlProgress(StderrLogger.Say, TimeProvider.System);
        progress.Show(() => $"checked {previews.Count} rows");
        foreach (var batch in batches)
        {
            foreach (var row in (await RowInput.Checked(group.Check(batch, timeout))).Previews)
            {
                if (previews.TryAdd(row.Key, row)) continue;
                throw new ArgumentException(
                    $"Line {row.Line}: It has the key of line {previews[row.Key].Line}. Nothing was changed.");
            }
        }

        return [.. previews.Values];
    }

    static async Task<int> Apply(RaftInspector group, Proto.RowLines patch, int rows, TimeSpan timeout)
    {
        try
        {
            var answer = await group.Run(new Proto.OperatorCommand { Lines = patch }, timeout);
            return ExitCodes.Report(ExitCodes.Done, $"Changed {Rows(rows)} at index {answer.Index}.");
        }
        catch (RequestRefusedException refused)
        {
            return ExitCodes.Report(
                refused.Status == RowEditFormat.RowHasChanged ? ExitCodes.DataSaysNo : ExitCodes.NotApplied,
                $"{refused.Message} No row was changed.");
        }
        // The client's own text would advise an idempotency key.
        catch (OutcomeUnknownException)
        {
            return ExitCodes.Report(ExitCodes.Unknown, "No leader has confirmed the patch, so either all rows or none "
                + "are changed. When the group has a leader, the command log --type edit --writes shows the edits.");
        }
    }

    static string Rows(int count) => count == 1 ? "1 row" : $"{count} rows";

    async Task<int> Run(ParseResult result, RaftClient client, TimeSpan timeout)
    {
        var batches = _input.Read(result, Proto.LinesUse.Patch, LinesPerPreview);
        var previews = await Preview(client.Inspector, batches, timeout);
        var changes = previews.Select(row => (row.Key, Lines: RowDifference.Of(row.Before, row.After)))
            .Where(row => row.Lines.Count > 0).ToList();
        if (changes.Count == 0)
            return ExitCodes.Report(ExitCodes.Done, "The rows have these values already. Nothing was changed.");

        var lines = changes.SelectMany(row => row.Lines.Prepend($"{batches[0].Table}  {row.Key}"));
        var shown = await DataSource.Print(lines.ToAsyncEnumerable(), ifEmpty: "");
        if (shown != ExitCodes.Done) return ExitCodes.Report(shown, "Nothing was changed.");
        StderrLogger.Say(RowCommands.NoHandlerRuns);
        if (!result.GetValue(_yes)
            && Confirmation.WhyNot($"change {Rows(changes.Count)}", _input.UsesStdin(result)) is { } why)
            return ExitCodes.Report(ExitCodes.NotApplied, why);

        var patch = new Proto.RowLines(batches[0])
        {
            Text = ByteString.CopyFrom([.. batches.SelectMany(batch => batch.Text)]),
            Fingerprints = { previews.Select(row => row.Fingerprint) },
        };
        // A person may have looked at the preview for minutes.
        await client.Inspector.RequireLines();
        return await Apply(client.Inspector, patch, changes.Count, timeout);
    }
}
