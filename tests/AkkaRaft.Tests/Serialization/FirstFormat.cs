using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization;

/// <summary>Encodes in the oldest possible format, for tests that name none.</summary>
internal static class FirstFormat
{
    public static Payload Encode(this IPayloadCodec codec, object value) => codec.Encode(value, Formats.First);

    public static Payload Encode(this IPayloadCodec codec, object value, Capabilities readers) =>
        codec.Encode(value, readers, Formats.Upgrades);
}
