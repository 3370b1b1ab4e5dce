using System.Collections.Concurrent;
using System.CommandLine;
using AkkaRaft.Archive;
using AkkaRaft.Hosting.Backups;

namespace AkkaRaft.Tool;

/// <summary><c>log</c>: prints the entries of a running group, a stopped node or an archive.</summary>
internal sealed class LogCommand(OperatorProgram app)
{
    const string NoWrites = "Some commands were not searched: only a TransactionalStateMachine logs its writes. Find "
        + "the commands of another machine with --type.";

    const string NoFragments = "Some large transactions were not searched, because their beginning is no longer in "
        + "this log. Without --table, their lines say \"compacted\".";

    const string NoMigrations = "The writes of a migration were not searched, and may have changed these rows too. "
        + "To list its entries, use --type migration without --table.";

    const string UseOriginal = "An entry with \"repeats: INDEX\" is a copy of that command. To undo the command, "
        + "restore the state before INDEX.";

    const string NoOriginal = "A skipped command has changed nothing. It may be the copy of a command before the "
        + "entries that were read, so search from an earlier point before you restore.";

    /// <summary>How many entries before the first printed one are read, to find the originals of repeats.</summary>
    const int EntriesBack = 1000;

    /// <summary>The same as a time, for an archive. A client resends a command only until its timeout.</summary>
    static readonly TimeSpan TimeBack = TimeSpan.FromMinutes(1);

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

    readonly Option<string?> _table = new("--table")
        { Description = "Print only transactions that wrote to this table or cell.", HelpName = "NAME" };

    readonly Option<string?> _key = new("--key")
        { Description = "Only those that wrote this key, or a key with these first parts.", HelpName = "KEY" };

    readonly Option<bool> _writes = new("--writes")
        { Description = "Add a line for each write of a transaction that matches --table and --key." };

    public Command Create()
    {
        var command = new Command("log",
            "Prints log entries, one on each line. Read-only; does not need the application's types. "
            + "Exit code 1 if no entry matches or the log is corrupt.")
            { _from, _to, _since, _until, _type, _table, _key, _writes };
        command.Validators.Add(result =>
        {
            if (result.GetResult(_key) is not null && result.GetResult(_table) is null)
                result.AddError("Of which table is this key? Add --table NAME.");
        });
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
        var entries = group.Entries(FirstToRead(result), result.GetValue(_source.Raw));
        var (count, first) = await Print(result, entries, output);
        StderrLogger.Say(first is null ? $"The leader's log has no committed entry from index {from} on."
            : $"{count} committed entries" + (first > from ? $"; those before {first} are compacted" : ""));
        return count > 0;
    }

    async Task<bool> OfArchive(ParseResult result, RaftArchive archive, StreamWriter output)
    {
        var (all, chains) = (0L, archive.Chains);
        var since = result.GetValue(_since) is { } time && time > DateTimeOffset.UnixEpoch ? time - TimeBack : default;
        List<string> skipped = [];
        foreach (var chain in chains)
        {
            var (unusable, end) = (new ConcurrentDictionary<SegmentName, string>(), result.GetValue(_to));
            var entries = archive.Entries(chain, FirstToRead(result), since, result.GetValue(_source.Raw),
                (segment, why) => unusable[segment] = why, CancellationToken.None);
            var (count, _) = await Print(result, entries, output, next => end = Math.Min(end ?? next, next));
            skipped.AddRange(unusable.Where(one => IsNeeded(result, one.Key, end ?? long.MaxValue))
                .OrderBy(one => one.Key.First).Select(one => one.Value));
            if (count > 0) StderrLogger.Say($"{count} entries of chain {chain}");
            all += count;
        }

        foreach (var problem in archive.Problems) StderrLogger.Say(problem);
        if (skipped.Count > 0)
            throw new RaftBackupException("The output is incomplete, because unusable segments were skipped: "
                + $"{skipped.Count} in all. This is the last of them. {skipped[^1]}", RaftBackupFailure.Damaged);
        if (all == 0) StderrLogger.Say(archive.Problems.Count == 0 && archive.Ranges.All(one => one.First == one.Last)
            ? "There are backups, but no archived entries. Is Backup:Archive on?"
            : $"No archived entry matches. The archive has {archive}");
        return all > 0;
    }

    LogIndex FirstToRead(ParseResult result) => new(Math.Max(result.GetValue(_from), EntriesBack + 1) - EntriesBack);

    // Segments before and after the requested entries are read too. A later one may record that a command has failed.
    bool IsNeeded(ParseResult result, SegmentName segment, long end) => segment.Last >= result.GetValue(_from)
        && segment.LastTime >= (result.GetValue(_since) ?? default).ToUnixTimeMilliseconds()
        && (segment.First <= end || (segment.Failed > 0 && segment.Failed <= end));

    async Task<(long Count, long? First)> Print(ParseResult result, IAsyncEnumerable<RaftStoredEntry> entries,
        StreamWriter output, Action<long>? stopsAt = null)
    {
        var (count, first, resent, notes) = (0L, (long?)null, new ResentCommands(), new HashSet<string>());
        var filter = result.GetValue(_table) is { } table ? new WriteFilter(table, result.GetValue(_key)) : null;
        await foreach (var entry in entries)
        {
            var (index, original) = (entry.Id.Index.Value, resent.OriginalOf(entry));
            if (index < result.GetValue(_from)) continue;
            first ??= index;
            if (index > result.GetValue(_to) || entry.Time > result.GetValue(_until))
            {
                stopsAt?.Invoke(index);
                break;
            }

            if (entry.Time < result.GetValue(_since) || !StoredText.IsOf(entry, result.GetValue(_type))) continue;
            if (filter is not null && entry is { IsTransaction: false, Kind: "command" }) notes.Add(NoWrites);
            if (filter is not null && entry.Kind == "migration") notes.Add(NoMigrations);
            if (filter is not null && entry.IsTransaction
                && entry.Json.EndsWith("\"compacted\":true}", StringComparison.Ordinal)) notes.Add(NoFragments);
            if (filter is not null && !(entry.IsTransaction && TransactionLines.HasWrite(entry.Json, filter))) continue;
            if ((original ?? ResentCommands.KeyedOriginalOf(entry)) is not null) notes.Add(UseOriginal);
            else if (ResentCommands.IsSkipped(entry)) notes.Add(NoOriginal);
            await output.WriteLineAsync(PrintedText.Lines(result.GetValue(_source.Json)
                ? StoredText.JsonOf(entry, original)
                : StoredText.TextOf(entry, result.GetValue(_writes), filter, original)));
            count++;
        }

        // Or a summary on stderr would land inside a line.
        await output.FlushAsync();
        foreach (var note in notes) StderrLogger.Say(note);
        return (count, first);
    }
}
