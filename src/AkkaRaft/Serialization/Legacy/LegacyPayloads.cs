using AkkaRaft.Serialization.Json;

namespace AkkaRaft.Serialization;

/// <summary>Converts between JSON and Hyperion, which old entries have, and a new client of 0.6 sends.</summary>
internal static class LegacyPayloads
{
    /// <summary>Implements <see cref="IPayloadCodec.Rewrite"/> for AkkaRaft's own serializers.</summary>
    public static Payload Rewrite(PayloadCodec codec, Payload payload, int maxSize)
    {
        var isHyperion = payload.SerializerId == HyperionPayloadSerializer.Id;
        var json = isHyperion ? FromHyperion(codec, payload) : payload;
        if (json.Size <= maxSize || json.SerializerId != JsonPayloadSerializer.Id) return json;

        // JSON needs more space than Hyperion for bytes and numbers. A value that fits with Hyperion is still accepted.
        var hyperion = isHyperion ? payload : TryHyperion(codec, json);
        return hyperion?.Bytes.Length <= maxSize ? PackedJson.Pack(json) : json;
    }

    /// <summary>Encodes in the first format. Returns null if that format cannot hold the object.</summary>
    public static Payload? TryHyperion(IPayloadCodec codec, Payload json)
    {
        try
        {
            return codec.Encode(codec.Decode(json), Formats.First);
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

    static Payload FromHyperion(PayloadCodec codec, Payload payload)
    {
        var value = codec.Decode(payload);
        return codec.RequireReadable(codec.Encode(value, Formats.Newest), value.GetType());
    }
}
