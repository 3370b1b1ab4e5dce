using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>
/// Parses a message and discards unknown fields. Retaining them would let malicious input allocate many times its size.
/// </summary>
internal static class Parser<T> where T : IMessage<T>, new()
{
    static readonly MessageParser<T> Discarding = new MessageParser<T>(() => new T()).WithDiscardUnknownFields(true);

    public static T Read(ReadOnlySpan<byte> bytes) => Discarding.ParseFrom(bytes);
}
