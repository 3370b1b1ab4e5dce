namespace AkkaRaft.Persistence.Formats;

/// <summary>A stored event without its persistence id and number. The state machine reads only the tags.</summary>
internal readonly record struct EventBody(string[] Tags, long Timestamp, string Writer, string Manifest,
    Payload Payload)
{
    const int GuidBytes = 16;

    public static string[] TagsIn(ReadOnlyMemory<byte> body)
    {
        var reader = new ByteReader(body);
        return ReadTags(ref reader);
    }

    public static EventBody Read(ReadOnlyMemory<byte> body)
    {
        var reader = new ByteReader(body);
        return new EventBody(ReadTags(ref reader), reader.Number(),
            reader.Number() == 0 ? reader.Text() : new Guid(reader.Raw(GuidBytes).Span).ToString(),
            reader.Text(), Payload.Read(reader));
    }

    public void Write(ByteWriter writer)
    {
        writer.Number(Tags.Length);
        foreach (var tag in Tags) writer.Text(Names.Checked(tag));
        writer.Number(Timestamp);
        Span<byte> packed = stackalloc byte[GuidBytes];
        if (TryPack(Writer, packed)) writer.Number(1).Raw(packed);
        else writer.Number(0).Text(Writer);
        Payload.Write(writer.Text(Manifest));
    }

    /// <summary>Packs a writer id into 16 bytes, if it is a GUID that reads back as the same text.</summary>
    static bool TryPack(string writer, Span<byte> packed)
    {
        Span<char> text = stackalloc char[36];
        return Guid.TryParseExact(writer, "D", out var guid) && guid.TryFormat(text, out _)
            && text.SequenceEqual(writer) && guid.TryWriteBytes(packed);
    }

    static string[] ReadTags(ref ByteReader reader)
    {
        var tags = reader.Number() is var count and > 0 ? new string[count] : [];
        for (var ordinal = 0; ordinal < tags.Length; ordinal++) tags[ordinal] = reader.Text();
        return tags;
    }
}
