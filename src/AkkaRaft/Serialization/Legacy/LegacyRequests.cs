using AkkaRaft.Serialization.Json;

namespace AkkaRaft.Serialization;

/// <summary>
/// Encodes requests for groups that may still use Hyperion, the serializer of data format versions 1 and 2, and
/// requests that are too large as plain JSON.
/// </summary>
internal static class LegacyRequests
{
    /// <summary>Encodes a request while the client does not know whether the group reads JSON.</summary>
    public static EncodedRequest ForAnyFormat(IPayloadCodec codec, object body, PayloadFormat known, int maxSize)
    {
        Payload json;
        try
        {
            json = codec.Encode(body, PayloadFormat.Current.Number);
        }
        catch (PayloadUnwritableException cause) when (!PayloadLimit.HasCaused(cause) && !ValueRules.HaveCaused(cause))
        {
            if (LegacyPayloads.TryHyperion(codec, () => body) is { } only) return new EncodedRequest(only);
            throw;
        }

        if (json.Size > maxSize) return Oversized(codec, body, json, known, maxSize);

        // A leader of release 0.2 would fail to convert this JSON to the first format. It rejects the packed form.
        if (HyperionOf(codec, body, json) is not { } hyperion || hyperion.Size > maxSize)
            return new EncodedRequest(json) { Older = PackedJson.Pack(json), Since = PayloadFormat.FirstJson.Number };

        // Hyperion drops comparers. The group may already be in a newer format, and could not restore them.
        return json.SerializerId == JsonPayloadSerializer.Id && Comparers.AreNeeded(json.Bytes.Span)
            ? new EncodedRequest(json)
            : new EncodedRequest(json) { Older = hyperion, Since = PayloadFormat.FirstJson.Number };
    }

    /// <summary>
    /// Encodes a request whose JSON exceeds the size limit. JSON needs more space than Hyperion for bytes and numbers,
    /// so a request that fits with Hyperion is still accepted.
    /// </summary>
    public static EncodedRequest Oversized(
        IPayloadCodec codec, object body, Payload json, PayloadFormat known, int maxSize)
    {
        var hyperion = HyperionOf(codec, body, json);
        if (hyperion is null || hyperion.Size > maxSize)
            return new EncodedRequest(known.IsExtended ? json : hyperion ?? json);
        var packed = PackedJson.Pack(json);
        return packed.Size <= maxSize || known.IsExtended
            ? new EncodedRequest(packed) { Older = hyperion, Since = PayloadFormat.FirstExtended.Number }
            : new EncodedRequest(hyperion);
    }

    // Decoding the JSON replaces types that Hyperion cannot write, such as collection expressions, by plain ones.
    static Payload? HyperionOf(IPayloadCodec codec, object body, Payload json) =>
        LegacyPayloads.TryHyperion(codec, () => body) ?? LegacyPayloads.TryHyperion(codec, () => codec.Decode(json));
}
