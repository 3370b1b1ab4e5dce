using Akka.Actor;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>An operator's read of raw data. For one of the log, the node has added the entries.</summary>
internal sealed record Inspection(Proto.Inspection Request, IReadOnlyList<LogEntry> Entries, LogIndex First,
    LogIndex Committed) : INoSerializationVerificationNeeded
{
    /// <summary>Commands wait while a page is read. It has at least one row or entry, whatever its size.</summary>
    public const int PageBytes = 32 * 1024;

    public const int PageRows = 1024;

    const int MinVicinity = 32 * 1024;

    IReadOnlyList<LogEntry> Failures { get; init; } = [];

    LogIndex FragmentsFrom { get; init; }

    /// <summary>Binds a request to the log as it is when the read is confirmed.</summary>
    public static Inspection Of(Proto.Inspection request, NodeState node)
    {
        var first = node.Log.Base.Index.Next;
        var entries = request.KindCase != Proto.Inspection.KindOneofCase.LogFrom ? []
            : node.Log.Slice(LogIndex.Max(new(request.LogFrom), first), node.CommitIndex, PageRows, PageBytes);
        var inspection = new Inspection(request, entries, first, node.CommitIndex);
        return entries is not [var start, ..] ? inspection : inspection with
        {
            Failures = FailuresOf(start.Index, entries[^1].Index, node),
            FragmentsFrom = FragmentsBefore(start.Index, node.Log, VicinityIn(node)),
        };
    }

    /// <summary>Whether the next row, which would bring a page to these bytes, must go into the next page.</summary>
    public static bool IsFull(Proto.InspectedPage page, int bytes) =>
        page.Rows.Count > 0 && (bytes > PageBytes || page.Rows.Count == PageRows);

    /// <summary>Answers a request of any kind. The store is null if the machine's state has another form.</summary>
    public Payload AnswerFrom(TableStore? store, IPayloadCodec codec, ReplicatedState state)
    {
        try
        {
            if (Request.Index is { } range) return InspectionFormat.Write(IndexInspection.PageOf(range, store));
            if (Request is { Preview: null, Lines: null }) return AnswerFrom(store?.All ?? []);
            if (!state.IsTransactional) throw new RequestRefusedException(RowEditor.NotTransactional);
            var editor = new RowEditor(store!, codec, state);
            return InspectionFormat.Write(Request.Lines is { } lines
                ? editor.Check(lines)
                : new Proto.InspectedPage { Preview = editor.Preview(Request.Preview!) });
        }
        catch (RequestRefusedException refused)
        {
            return InspectionFormat.Write(new Proto.InspectedPage { Refusal = refused.Message });
        }
    }

    /// <param name="tables">The machine's tables; none if its state has another form.</param>
    public Payload AnswerFrom(IEnumerable<StoredTable> tables)
    {
        var page = new Proto.InspectedPage { FirstIndex = First.Value, CommitIndex = Committed.Value };
        page.Entries.Add(Entries.Select(BytesOf));
        page.Failures.Add(Failures.Select(BytesOf));
        page.FragmentsFrom = FragmentsFrom.Value;
        // The record of the schema is no data, and would fill the listing of every small group.
        foreach (var table in tables.Where(table =>
            (Request.Tables && table.Name != SchemaRecord.Name) || table.Name == Request.Rows?.Table))
        {
            page.Tables.Add(new Proto.InspectedTable
                { Saved = TableSnapshots.HeaderOf(table.Freeze()), Bytes = table.Rows.Bytes });
            if (Request.Rows is { } range) AddRows(page, table, new KeyRange([.. range.From], [.. range.To]));
        }

        return InspectionFormat.Write(page);
    }

    static ByteString BytesOf(LogEntry entry) => UnsafeByteOperations.UnsafeWrap(ElementsWriter.Write(entry));

    // How far from a page its failure records and fragments are sought: more than a leader admits at once.
    static long VicinityIn(NodeState node) => Math.Max(MinVicinity, 2L * node.Options.MaxPendingProposals);

    static List<LogEntry> FailuresOf(LogIndex first, LogIndex last, NodeState node)
    {
        List<LogEntry> records = [];
        var end = LogIndex.Min(node.CommitIndex, last + VicinityIn(node));
        for (var index = last.Next; index <= end; index = index.Next)
        {
            if (node.Log[index] is NoteEntry { Note: FailureRecord record } entry
                && record.Commands.Where(one => first <= one.Index && one.Index <= last).ToList() is [_, ..] own)
                records.Add(entry with { Note = new FailureRecord(own) });
        }

        return records;
    }

    static LogIndex FragmentsBefore(LogIndex first, RaftLog log, long vicinity)
    {
        for (var index = first.Previous; index > log.Base.Index && first - index <= vicinity; index = index.Previous)
        {
            if (log[index] is NoteEntry { Note: Fragment { Offset: 0 } }) return index;
            if (log[index] is CommandEntry entry && PayloadReference.In(entry.Command) is not null) break;
        }

        return LogIndex.Zero;
    }

    static void AddRows(Proto.InspectedPage page, StoredTable table, KeyRange range)
    {
        if (range.IsEmpty) return;
        var bytes = 0;
        foreach (var row in table.Rows.Scan(range))
        {
            bytes += row.Bytes.Length;
            page.HasMore = IsFull(page, bytes);
            if (page.HasMore) return;
            page.Rows.Add(UnsafeByteOperations.UnsafeWrap(row.Bytes));
        }
    }
}
