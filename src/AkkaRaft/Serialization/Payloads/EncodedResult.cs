using AkkaRaft.Serialization.Json;

namespace AkkaRaft.Serialization;

/// <summary>Chooses the form in which a client gets a result.</summary>
internal static class EncodedResult
{
    /// <inheritdoc cref="IPayloadCodec.Rewrite"/>
    public static Payload Of(IPayloadCodec codec, Payload result, int format, int maxSize)
    {
        var written = codec.Rewrite(result, format, maxSize);
        // Random numbers are shorter as Hyperion's bytes than as compressed JSON. A reply is never replayed.
        return written.Size <= maxSize || format < ExtendedJson.Format || NeedsJson(result)
            ? written : codec.Rewrite(result, Formats.Upgrades, maxSize);
    }

    static bool NeedsJson(Payload result) => result.SerializerId == JsonPayloadSerializer.Id
        && (ExtendedJson.IsMarked(result.Manifest) || Comparers.AreNeeded(result.Bytes.Span));
}
