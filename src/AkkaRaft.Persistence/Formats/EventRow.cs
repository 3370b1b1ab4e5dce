namespace AkkaRaft.Persistence.Formats;

/// <summary>A row of the events table. Its key is its offset: its position in the order of all events.</summary>
/// <param name="Distance">From the offset of the id's previous event to this one's; 0 for the first.</param>
/// <param name="Number">The sequence number.</param>
/// <param name="IdBytes">The persistence id, decoded only where it is needed.</param>
/// <param name="Body">An <see cref="EventBody"/>.</param>
internal readonly record struct EventRow(long Distance, long Number, ReadOnlyMemory<byte> IdBytes,
    ReadOnlyMemory<byte> Body)
{
    public string Id => ByteWriter.Utf8.GetString(IdBytes.Span);

    public static EventRow Read(ReadOnlyMemory<byte> row)
    {
        var reader = new ByteReader(row);
        return new EventRow(reader.Number(), reader.Number(), reader.Block(), reader.Rest);
    }

    public ReadOnlyMemory<byte> Write(ByteWriter writer) =>
        writer.Number(Distance).Number(Number).Block(IdBytes.Span).Raw(Body.Span).Written;
}
