using AkkaRaft.Serialization.Json;

namespace AkkaRaft.Serialization;

/// <summary>Converts between JSON and Hyperion, which old entries have, and a new client of 0.6 sends.</summary>
internal static class LegacyPayloads
{
    /// <summary>Implements <see cref="IPayloadCodec.Rewrite"/> for AkkaRaft's own serializers.</summary>
    public static Payload Rewrite(
        PayloadCodec codec, PayloadTypes types, Payload payload, PayloadFormat format, int maxSize)
    {
        var json = Convert(codec, types, payload, format);
        if (json.Size <= maxSize || json.SerializerId != JsonPayloadSerializer.Id) return json;

        // JSON needs more space than Hyperion for bytes and numbers. A value that fits with Hyperion is still accepted.
        var hyperion = payload.SerializerId == HyperionPayloadSerializer.Id
            ? payload : TryHyperion(codec, () => codec.Decode(json));
        if (!format.IsExtended) return hyperion ?? json;
        return hyperion?.Bytes.Length <= maxSize ? PackedJson.Pack(json) : json;
    }

    /// <summary>Encodes in the first format. Returns null if that format cannot hold the object.</summary>
    static Payload? TryHyperion(IPayloadCodec codec, Func<object> value)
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

    /// <summary>
    /// Marks plain JSON as <see cref="ExtendedJson"/>, so that reading it runs serialization callbacks. Returns null
    /// for other payloads.
    /// </summary>
    public static Payload? WithCallbacks(Payload payload) =>
        payload.SerializerId == JsonPayloadSerializer.Id && !ExtendedJson.IsMarked(payload.Manifest)
            ? new(payload.SerializerId, ExtendedJson.Marked(payload.Manifest), payload.Bytes, payload.Checksum)
            : null;

    static Payload Convert(PayloadCodec codec, PayloadTypes types, Payload payload, PayloadFormat format)
    {
        var serializer = format.IsJson ? JsonPayloadSerializer.Id : HyperionPayloadSerializer.Id;
        var isInFormat = payload.SerializerId == serializer
            && (format.IsExtended || !ExtendedJson.IsMarked(payload.Manifest));

        // The writer may have registered a type that an older node does not know. Only encoding it again reveals that.
        var mayHoldNewerTypes = !format.IsExtended && types.Data.Types.Count > types.Compatible.Types.Count;
        if (isInFormat && !mayHoldNewerTypes) return payload;
        var value = codec.Decode(payload);
        var rewritten = codec.Encode(value, format.Number);
        return isInFormat ? payload : codec.RequireReadable(rewritten, value.GetType(), format);
    }
}
