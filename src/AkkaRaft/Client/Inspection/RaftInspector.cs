using System.Runtime.CompilerServices;
using AkkaRaft.Client;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft;

/// <summary>
/// Reads the tables and the log of a running group as JSON, without the application's types. With roles it needs
/// <c>operator</c>.
/// </summary>
/// <remarks>
/// The leader answers a page of about 32 KiB at a time, and each is a linearizable read. Writes between two pages may
/// or may not be seen; for one consistent state, read a backup with <see cref="RaftStoredData"/>.
/// </remarks>
public sealed class RaftInspector
{
    readonly RequestChannel _channel;
    readonly StatusClient _status;

    internal RaftInspector(RequestChannel channel, StatusClient status) => (_channel, _status) = (channel, status);

    RaftClientSettings Limits => field ??=
        _channel.Settings with { MaxPayloadSize = Math.Max(_channel.Settings.MaxPayloadSize, RowEditFormat.MaxBytes) };

    /// <summary>The tables and cells, by name. A machine with its state in fields has none.</summary>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="RaftException">The group is unavailable, or access is denied.</exception>
    public async Task<IReadOnlyList<RaftTableInfo>> ListTables(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        (await ReadTables(timeout, cancellationToken).NoContext()).Tables;

    /// <summary>The tables, and the index at which they were read. No acknowledged write is beyond it.</summary>
    internal async Task<(IReadOnlyList<RaftTableInfo> Tables, LogIndex Index)> ReadTables(TimeSpan? timeout,
        CancellationToken cancellation)
    {
        await RequireRelease(timeout, cancellation).NoContext();
        var answer = await Ask(new() { Tables = true }, timeout, cancellation).NoContext();
        var tables = PageIn(answer).Tables.Select(one =>
            new RaftTableInfo(one.Saved.Name, one.Saved.KeyShape, one.Saved.Rows, one.Bytes));
        return ([.. tables], answer.Index);
    }

    /// <summary>Rows of a table, in the order of their keys.</summary>
    /// <param name="table">Its name.</param>
    /// <param name="filter">Default: all rows.</param>
    /// <param name="raw">As for <see cref="RaftStoredData.Entries"/>.</param>
    /// <param name="timeout">For each page.</param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <exception cref="ArgumentException">There is no such table, or a key does not fit it.</exception>
    /// <exception cref="RaftException">As for <see cref="ListTables"/>.</exception>
    public async IAsyncEnumerable<RaftStoredRow> Rows(string table, RaftRowFilter? filter = null, bool raw = false,
        TimeSpan? timeout = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(table);
        var all = await ListTables(timeout, cancellationToken).NoContext();
        var known = all.FirstOrDefault(one => one.Name == table) ?? throw new ArgumentException(
            $"There is no table \"{table}\". The tables are [{string.Join(", ", all.Select(one => one.Name))}].");
        var range = (filter ?? RaftRowFilter.All).RangeFor(known.KeyShape);
        for (var hasMore = true; hasMore;)
        {
            var asked = new Proto.RowRange
                { Table = table, From = ByteString.CopyFrom(range.From), To = ByteString.CopyFrom(range.To) };
            var page = await Read(new() { Rows = asked }, timeout, cancellationToken).NoContext();
            var forms = page.Tables is [var only] ? TableSnapshots.FormsOf(only.Saved) : [];
            foreach (var row in page.Rows.Select(bytes => new Row(bytes.ToByteArray())))
            {
                range = range.After(row.Key);
                yield return StoredEntries.RowOf(table, KeyText.Of(row.Key), TableImage.ValueOf(row, forms), raw);
            }

            hasMore = page.HasMore;
        }
    }

    /// <summary>Like <see cref="Rows"/>, in the order of an index. The filter selects keys of its entries.</summary>
    /// <exception cref="RequestRefusedException">There is no such index, or it is not ready.</exception>
    internal async IAsyncEnumerable<IndexedRow> RowsByIndex(string table, string index, RaftRowFilter filter,
        bool raw = false)
    {
        await RequireRelease(null, default).NoContext();
        var entries = (await PageOf(new KeyRange([], [])).NoContext()).Index;
        var range = filter.RangeFor(entries.KeyShape);
        for (var hasMore = true; hasMore;)
        {
            var page = await PageOf(range).NoContext();
            if (page.Index.Name != entries.Name)
                throw new QueryFailedException($"The index \"{index}\" was replaced while it was read, by a build "
                    + "that declares it differently. Nothing was changed. Read it again.");
            var forms = TableSnapshots.FormsOf(page.Tables[0].Saved);
            foreach (var (entry, bytes) in page.EntryKeys.Zip(page.Rows))
            {
                var row = new Row(bytes.ToByteArray());
                range = range.After(entry.Span);
                yield return new(KeyText.Of(entry.Span),
                    StoredEntries.RowOf(table, KeyText.Of(row.Key), TableImage.ValueOf(row, forms), raw));
            }

            hasMore = page.HasMore;
        }

        Task<Proto.InspectedPage> PageOf(KeyRange part)
        {
            var (from, to) = (ByteString.CopyFrom(part.From), ByteString.CopyFrom(part.To));
            return Read(new() { Index = new() { Table = table, Name = index, From = from, To = to } }, null, default);
        }
    }

    /// <summary>Asks the leader what an edit would do. It changes nothing.</summary>
    /// <exception cref="RequestRefusedException">The leader would refuse the edit.</exception>
    internal async Task<Proto.EditPreview> Preview(Proto.RowEdit edit, TimeSpan? timeout = null)
    {
        await RequireRelease(null, default).NoContext();
        return (await Read(new() { Preview = edit }, timeout, default).NoContext()).Preview;
    }

    /// <summary>Edits a row, unless it has changed since the preview.</summary>
    /// <remarks>
    /// The fingerprint alone would not make a retry safe. After a lost reply, the copy would find the row changed by
    /// its own original, and report a refusal. And if a command has restored the old value meanwhile, it would be
    /// applied again. So the edit is a command of the client's session, which gives each copy the first outcome.
    /// </remarks>
    /// <returns>The index of its transaction.</returns>
    /// <exception cref="RaftException">As for a command.</exception>
    internal async Task<LogIndex> Edit(Proto.RowEdit edit, Proto.EditPreview preview, TimeSpan? timeout = null)
    {
        // A person may have looked at the preview for minutes.
        await RequireRelease(null, default).NoContext();
        var payload = RowEditFormat.Write(new Proto.RowEdit(edit) { Fingerprint = preview.Fingerprint });
        var command = new CommandOrQuery(true, Sendable(payload, isCommand: true), _channel.LimitOf(timeout));
        return (await _channel.Submit(command, default).NoContext()).Index;
    }

    /// <summary>Asks the leader what it would make of the lines of a patch or an import. It changes nothing.</summary>
    /// <exception cref="RequestRefusedException">A line is wrong.</exception>
    internal Task<Proto.InspectedPage> Check(Proto.RowLines lines, TimeSpan? timeout = null) =>
        Read(new() { Lines = lines }, timeout, default);

    /// <summary>Runs a command of the tool, once, like an <see cref="Edit"/>.</summary>
    /// <exception cref="RaftException">As for a command.</exception>
    internal Task<StateAnswer> Run(Proto.OperatorCommand command, TimeSpan? timeout = null) => Submit(
        new CommandOrQuery(true, Sendable(RowEditFormat.Write(command), isCommand: true), _channel.LimitOf(timeout)),
        default);

    /// <summary>Runs a query of the application, which the leader makes from JSON.</summary>
    /// <exception cref="RaftException">As for a query.</exception>
    internal Task<StateAnswer> Query(Proto.TypedJson query, TimeSpan? timeout = null) =>
        Ask(new() { Query = query }, timeout, default);

    /// <summary>Call it before the methods that take lines or typed JSON.</summary>
    /// <exception cref="RaftException">The leader's release lacks them, or there is no leader.</exception>
    internal async Task RequireLines()
    {
        var leader = await _status.GetLeaderStatus(_channel.DeadlineOf(null), default).NoContext();
        if (!(leader.Release?.NewestFormat >= Formats.SafeDefaults))
            throw new QueryFailedException($"This needs release 0.7 on the leader, and node {leader.Node} runs an "
                + "earlier one. Nothing was changed. Upgrade it, or transfer the leadership.");
    }

    /// <summary>The committed entries, up to the last one at the time of the call.</summary>
    /// <param name="from">The first index. If it is compacted, the first entry is a later one.</param>
    /// <param name="raw">As for <see cref="RaftStoredData.Entries"/>.</param>
    /// <param name="timeout">For each page.</param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <exception cref="QueryFailedException">The leader has compacted the next entry meanwhile.</exception>
    /// <exception cref="RaftException">As for <see cref="ListTables"/>.</exception>
    public async IAsyncEnumerable<RaftStoredEntry> Entries(LogIndex from = default, bool raw = false,
        TimeSpan? timeout = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await RequireRelease(timeout, cancellationToken).NoContext();
        var page = await PageFrom(from.Value).NoContext();
        var (last, fragments) = (page.CommitIndex, new FragmentSection());
        if (page.FragmentsFrom > 0) page = await PageFrom(page.FragmentsFrom).NoContext();
        while (EntriesOf(page.Entries) is [.., var end] entries)
        {
            foreach (var entry in StoredEntries.Of(entries, EntriesOf(page.Failures), fragments, raw)
                .Where(entry => entry.Id.Index >= from && entry.Id.Index.Value <= last)) yield return entry;
            if (end.Index.Value >= last) break;
            page = await PageFrom(end.Index.Next.Value).NoContext();
            if (page.FirstIndex > end.Index.Next.Value)
                throw new QueryFailedException("The leader has compacted its log while it was read, and no longer "
                    + $"has entry {end.Index.Next}. Nothing was changed. Read from a later index.");
        }

        Task<Proto.InspectedPage> PageFrom(long index) => Read(new() { LogFrom = index }, timeout, cancellationToken);
    }

    static LogEntry[] EntriesOf(IEnumerable<Google.Protobuf.ByteString> entries) =>
        [.. entries.Select(entry => EntryFormat.Read(entry.Memory))];

    // An unsupported leader would drop a request, or ignore a part of it.
    async Task RequireRelease(TimeSpan? timeout, CancellationToken cancellation)
    {
        var leader = await _status.GetLeaderStatus(_channel.DeadlineOf(timeout), cancellation).NoContext();
        if (UnsupportedRelease.Is(leader.Release))
            throw new QueryFailedException($"Node {leader.Node}, the leader, runs {UnsupportedRelease.Name}. Nothing "
                + $"was changed. {UnsupportedRelease.UpgradeNodes}");
    }

    RequestBody Sendable(Payload payload, bool isCommand) =>
        RequestEncoder.Sendable(payload, isCommand, typeof(RaftStoredRow), Limits);

    async Task<Proto.InspectedPage> Read(Proto.Inspection request, TimeSpan? timeout, CancellationToken cancellation) =>
        PageIn(await Ask(request, timeout, cancellation).NoContext());

    static Proto.InspectedPage PageIn(StateAnswer answer)
    {
        var page = InspectionFormat.ReadPage(answer.Value!);
        return page.HasRefusal ? throw new RequestRefusedException(page.Refusal) : page;
    }

    Task<StateAnswer> Ask(Proto.Inspection request, TimeSpan? timeout, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var body = Sendable(InspectionFormat.Write(request), isCommand: false);
        return Submit(new CommandOrQuery(false, body, _channel.LimitOf(timeout)) { Options = QueryOptions.Inspection },
            cancellation);
    }

    async Task<StateAnswer> Submit(CommandOrQuery request, CancellationToken cancellation)
    {
        var answer = await _channel.Submit(request, cancellation).NoContext();
        return answer.Large is not { } large ? answer
            : answer with { Value = await large.Fetch(answer, _channel, patience: null, cancellation).NoContext() };
    }
}
