using AkkaRaft.Serialization.Json;

namespace AkkaRaft.Serialization;

/// <summary>Converts a result to an encoding that fits the size limit, if any does.</summary>
internal static class EncodedResult
{
    /// <inheritdoc cref="IPayloadCodec.Rewrite"/>
    public static Payload Of(IPayloadCodec codec, Payload result, int maxSize)
    {
        var written = codec.Rewrite(result, maxSize);
        if (written.Size <= maxSize || NeedsJson(result)) return written;
        // Random numbers are shorter with Hyperion, the old serializer, than as compressed JSON. Falling back to it is
        // safe for a reply, which is never replayed.
        return result.SerializerId == JsonPayloadSerializer.Id
            ? LegacyPayloads.TryHyperion(codec, result) ?? written
            : result;
    }

    static bool NeedsJson(Payload result) => result.SerializerId == JsonPayloadSerializer.Id
        && (ExtendedJson.IsMarked(result.Manifest) || Comparers.AreNeeded(result.Bytes.Span));
}
