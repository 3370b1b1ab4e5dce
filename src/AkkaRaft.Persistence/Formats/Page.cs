namespace AkkaRaft.Persistence.Formats;

/// <summary>A stored event, snapshot or persistence id, at its journal-wide offset or its sequence number.</summary>
internal readonly record struct PageEntry(long Position, ReadOnlyMemory<byte> Bytes);

/// <summary>The answer to a <see cref="PageQuery"/>. It can be empty although more follows.</summary>
/// <param name="Cursor">The next query's <c>After</c>, or backward its <c>Through</c>.</param>
/// <param name="Entries">In the order of the query.</param>
internal sealed record Page(long Cursor, IReadOnlyList<PageEntry> Entries)
{
    /// <summary>A number that changes with a restore or a forced recovery, either of which may lose events.</summary>
    public long History { get; init; }

    /// <summary>The highest position that has been used so far.</summary>
    public long End { get; init; }

    /// <summary>For the events of an id: the sequence number up to which they are deleted.</summary>
    public long DeletedTo { get; init; }

    /// <summary>For the events of an id: the token of the actor incarnation that wrote the last one.</summary>
    public ulong Writer { get; init; }

    public static Page Read(byte[] bytes)
    {
        var reader = new ByteReader(bytes);
        List<PageEntry> entries = [];
        var page = new Page(reader.Number(), entries)
            { History = reader.Number(), End = reader.Number(), DeletedTo = reader.Number(), Writer = reader.Fixed() };
        while (reader.HasMore) entries.Add(new PageEntry(reader.Number(), reader.Block()));
        return page;
    }

    public byte[] ToBytes()
    {
        var writer = new ByteWriter(64 + Entries.Sum(entry => entry.Bytes.Length + 16))
            .Number(Cursor).Number(History).Number(End).Number(DeletedTo).Fixed(Writer);
        foreach (var entry in Entries) writer.Number(entry.Position).Block(entry.Bytes.Span);
        return writer.ToArray();
    }
}
