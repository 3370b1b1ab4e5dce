using System.CommandLine;
using AkkaRaft.Coordination;

namespace AkkaRaft.Tool;

/// <summary><c>kv get</c>, <c>kv range</c> and <c>kv watch</c>.</summary>
internal static class KeyReads
{
    const int KeysPerPage = 1000;

    public static Command Get(OperatorProgram app)
    {
        var key = KeyArguments.Required("key", "The key.");
        var verb = new Command("get", "Prints a value, byte for byte. Exit code 1 if the key is missing.") { key };
        return KeyCommands.Complete(app, verb, result => async (keys, asJson) =>
        {
            var name = result.GetRequiredValue(key);
            if (await keys.Get(name) is not { } entry)
                return ExitCodes.Report(ExitCodes.DataSaysNo, $"There is no key {KeyText.Quoted(name)}.");
            if (asJson) return StandardOutput.WriteLine(KeyText.Entry(entry, keyOnly: false, asJson), ExitCodes.Done);
            if (!Console.IsOutputRedirected)
            {
                var text = Encoding.UTF8.GetString(entry.Value.Span);
                return StandardOutput.WriteLine(text.EndsWith('\n') ? text[..^1] : text, ExitCodes.Done);
            }

            await using var output = StandardOutput.Open();
            await output.WriteAsync(entry.Value);
            return ExitCodes.Done;
        });
    }

    public static Command Range(OperatorProgram app)
    {
        var prefix = KeyArguments.Prefix();
        var from = KeyArguments.Bound("--from", "The lowest key.");
        var before = KeyArguments.Bound("--before", "The lowest key that is left out. Not with a prefix.");
        var limit = KeyArguments.Number("--limit", "COUNT", 1, "The most keys. [default: all]");
        var keysOnly = new Option<bool>("--keys-only") { Description = "Leave out the values." };
        var verb = new Command("range", "Lists keys in order, each with a tab and its value.")
            { prefix, from, before, limit, keysOnly };
        return KeyCommands.Complete(app, verb, result =>
        {
            var (start, end) = (result.GetValue(prefix) ?? "", result.GetValue(before));
            if (start.Length > 0 && end is not null) throw new FormatException("Give either a prefix or --before.");
            return async (keys, asJson) =>
            {
                var keyOnly = result.GetValue(keysOnly);
                await foreach (var page in Pages(keys, start, result.GetValue(from), end, result.GetValue(limit)))
                    KeyText.Write(page.Entries.Select(entry => KeyText.Entry(entry, keyOnly, asJson)));
                return ExitCodes.Done;
            };
        });
    }

    public static Command Watch(OperatorProgram app)
    {
        var prefix = KeyArguments.Prefix();
        var after = KeyArguments.Number("--after", "REVISION", 0,
            "Start after all changes of this revision, such as that of a put. [default: the present one]");
        var resume = new Option<string?>("--resume")
        {
            Description = "Print each line's position instead of its revision, and start after this position. Give "
                + "\"\" at the first start, and the same prefix each time.",
            HelpName = "POSITION",
        };
        var present = new Option<bool>("--present") { Description = "First print the keys that exist." };
        var limit = KeyArguments.Number("--limit", "COUNT", 1, "End after this many revisions. [default: no end]");
        var verb = new Command("watch",
            "Prints each change until Ctrl-C, also through failovers: revision, put or delete, key and value. Exit "
            + "code 1 if the changes after the revision are no longer retained.")
            { prefix, after, resume, present, limit };
        return KeyCommands.Complete(app, verb, result =>
        {
            var (start, revision) = (result.GetValue(prefix) ?? "", result.GetValue(after));
            if (revision is not null && result.GetValue(present))
                throw new FormatException("Give either --after or --present.");
            var saved = result.GetValue(resume);
            if (revision is not null && saved is not null)
                throw new FormatException("Give either --after or --resume.");
            var from = revision is { } given ? new WatchPosition(given) : WatchPosition.Parse(saved ?? "");
            return async (keys, asJson) =>
            {
                var printer = new WatchPrinter(asJson, withPositions: saved is not null);
                // An interrupted listing restarts from the beginning, but keeps its revision: keys that it has already
                // printed may have been deleted since, and the watch must report that.
                if (from is null ? result.GetValue(present) : from.IsListing)
                    from = await List(keys, start, from?.Revision, printer);
                from ??= new WatchPosition((await keys.Prefix(start, limit: 1)).Revision);
                return await Follow(keys, start, from, result.GetValue(limit), printer);
            };
        });
    }

    /// <returns>The first page's revision: a change during later pages may be repeated, but not missed.</returns>
    static async Task<WatchPosition> List(KeyValueStore keys, string prefix, long? first, WatchPrinter printer)
    {
        await foreach (var page in Pages(keys, prefix, null, null, null))
            printer.Present(first ??= page.Revision, page);
        return new WatchPosition(first!.Value);
    }

    static async Task<int> Follow(KeyValueStore keys, string prefix, WatchPosition from, long? limit,
        WatchPrinter printer)
    {
        var revision = from.Complete;
        using var signal = new EndSignal();
        using var stop = new CancellationTokenSource();
        StderrLogger.Say($"watches after revision {revision}");
        // On another thread: a reader that has stalled must not keep a signal from ending the process.
        var printing = Task.Run(Print);
        await Task.WhenAny(printing, signal.Came);
        if (printing.IsCompleted) return await printing;
        await stop.CancelAsync();
        return ExitCodes.Done;

        async Task<int> Print()
        {
            try
            {
                await foreach (var changed in keys.Watch(prefix, revision, stop.Token))
                {
                    revision = changed.Revision;
                    printer.Changes(changed, from);
                    if (--limit == 0) break;
                }

                return ExitCodes.Done;
            }
            catch (RevisionCompactedException)
            {
                return ExitCodes.Report(ExitCodes.DataSaysNo, $"The changes after revision {revision} are not "
                    + "available: they were compacted, or the revision is from before a restore or of another group. "
                    + "Read the keys again: watch with --present instead of --after, or with an empty --resume.");
            }
        }
    }

    static async IAsyncEnumerable<KeyPage> Pages(KeyValueStore keys, string prefix, string? from, string? before,
        long? limit)
    {
        var left = limit ?? long.MaxValue;
        do
        {
            var count = (int)Math.Min(left, KeysPerPage);
            var page = before is null
                ? await keys.Prefix(prefix, from, count)
                : await keys.Range(from ?? "", before, count);
            yield return page;
            (from, left) = (page.Next, left - page.Entries.Count);
        }
        while (from is not null && left > 0);
    }
}
