namespace AkkaRaft.Serialization;

/// <summary>A serialized command or query, in up to two encodings: a group may use an older data format.</summary>
/// <param name="Newest">The payload for groups in the current format.</param>
internal readonly record struct EncodedRequest(Payload Newest)
{
    /// <summary>The payload itself, if <see cref="Newest"/> is only a <see cref="PayloadReference"/> to it.</summary>
    public Payload? Large { get; init; }

    /// <summary>Sent instead to groups whose format is below <see cref="Since"/>. Usually null.</summary>
    public Payload? Older { get; init; }

    public int Since { get; init; }

    /// <inheritdoc cref="ClientRequest.KeyOwner" />
    public ulong KeyOwner { get; init; }

    public int Size => Math.Max(Newest.Size, Older?.Size ?? 0);

    public Payload For(int format) => format >= Since ? Newest : Older ?? Newest;

    /// <summary>Serializes for a group that has at least this format. The caller checks <see cref="Size"/>.</summary>
    /// <exception cref="PayloadUnwritableException">No format that the group may have can hold it.</exception>
    public static EncodedRequest Of(IPayloadCodec codec, object body, int format, int maxSize)
    {
        var known = new PayloadFormat(format);
        if (!known.IsJson) return LegacyRequests.ForAnyFormat(codec, body, known, maxSize);
        var json = codec.Encode(body, PayloadFormat.Current.Number);
        return json.Size <= maxSize ? new(json) : LegacyRequests.Oversized(codec, body, json, known, maxSize);
    }
}
