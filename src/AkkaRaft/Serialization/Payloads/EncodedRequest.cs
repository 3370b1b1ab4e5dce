using AkkaRaft.Serialization.Json;

namespace AkkaRaft.Serialization;

/// <summary>A command or query in the forms that a client may need: it learns the group's format later.</summary>
/// <param name="Newest">For groups of format <paramref name="Since"/> or later.</param>
/// <param name="Older">For the others, if they need another form.</param>
/// <param name="Since">A format.</param>
internal readonly record struct EncodedRequest(Payload Newest, Payload? Older = null, int Since = Formats.Upgrades)
{
    /// <summary>Set if <see cref="Newest"/> is a <see cref="PayloadReference"/> to it.</summary>
    public Payload? Large { get; init; }

    public int Size => Math.Max(Newest.Size, Older?.Size ?? 0);

    public Payload For(int format) => format >= Since ? Newest : Older ?? Newest;

    /// <summary>Serializes for a group that has at least this format. The caller checks <see cref="Size"/>.</summary>
    /// <exception cref="PayloadUnwritableException">No format that the group may have can hold it.</exception>
    public static EncodedRequest Of(IPayloadCodec codec, object body, int format, int maxSize)
    {
        Payload json;
        try
        {
            json = codec.Encode(body, Formats.Newest);
        }
        catch (PayloadUnwritableException) when (format < Formats.Upgrades)
        {
            if (InFirstFormat(codec, () => body) is { } only) return new EncodedRequest(only);
            throw;
        }

        var fits = json.Size <= maxSize;
        if (fits && format >= Formats.Upgrades) return new EncodedRequest(json);

        // Reading the JSON replaces what Hyperion does not know, such as collection expressions, by plain collections.
        var first = InFirstFormat(codec, () => body) ?? InFirstFormat(codec, () => codec.Decode(json));
        var firstFits = first?.Size <= maxSize;

        // The group may have a newer format than the client knows of, and could not bring the comparers back.
        if (fits && firstFits && json.SerializerId == JsonPayloadSerializer.Id && Comparers.AreNeeded(json.Bytes.Span))
            return new EncodedRequest(json);
        // A leader of release 0.2 refuses the packed form; it would fail to turn this JSON into the first format.
        if (fits) return new EncodedRequest(json, firstFits ? first : PackedJson.Pack(json));

        // JSON takes more space for bytes and numbers. What fits in the first format is still accepted.
        if (!firstFits) return new EncodedRequest(format < ExtendedJson.Format ? first ?? json : json);
        var packed = PackedJson.Pack(json);
        return packed.Size <= maxSize || format >= ExtendedJson.Format
            ? new EncodedRequest(packed, first, ExtendedJson.Format)
            : new EncodedRequest(first!);
    }

    /// <summary>Null if that format cannot hold the object.</summary>
    public static Payload? InFirstFormat(IPayloadCodec codec, Func<object> value)
    {
        try
        {
            return codec.Encode(value(), Formats.First);
        }
        catch (Exception e) when (e is PayloadUnwritableException or PayloadUnreadableException)
        {
            return null;
        }
    }
}
