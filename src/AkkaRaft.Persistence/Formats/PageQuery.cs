namespace AkkaRaft.Persistence.Formats;

/// <summary>What a query reads. The values are sent between processes, and must not change. Positions are journal-wide
/// offsets unless stated otherwise.</summary>
internal enum PageKind
{
    /// <summary>Positions are sequence numbers.</summary>
    EventsOfId = 1,
    EventsOfTag = 2,
    AllEvents = 3,
    Ids = 4,

    /// <summary>Always backward. Positions are sequence numbers; each entry has a snapshot's time and size.</summary>
    Snapshots = 5,

    /// <summary>The same, but only the first match, with its time and payload.</summary>
    NewestSnapshot = 6,
}

/// <summary>Asks for one page of the entries whose positions are above <c>After</c>, up to <c>Through</c>.</summary>
internal readonly record struct PageQuery(PageKind Kind, string Name, long After, long Through)
{
    public bool IsBackward { get; init; }

    /// <summary>Bounds the time of snapshots.</summary>
    public (long Min, long Max) Ticks { get; init; }

    public static PageQuery HeadOf(string id) => new(PageKind.EventsOfId, id, 0, 0);

    public static PageQuery Read(byte[] bytes)
    {
        var reader = new ByteReader(bytes);
        return new PageQuery((PageKind)reader.Number(), reader.Text(), reader.Number(), reader.Number())
            { IsBackward = reader.Number() != 0, Ticks = (reader.Number(), reader.Number()) };
    }

    public byte[] ToBytes() => new ByteWriter().Number((long)Kind).Text(Names.Checked(Name)).Number(After)
        .Number(Through).Number(IsBackward ? 1 : 0).Number(Ticks.Min).Number(Ticks.Max).ToArray();

    /// <summary>What is left to read after a page.</summary>
    public PageQuery Following(Page page) =>
        IsBackward ? this with { Through = page.Cursor } : this with { After = page.Cursor };

    public bool IsEmpty => After >= Through;
}
