using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>Parses without unknown fields: keeping them would cost many times the size of hostile bytes.</summary>
internal static class Parser<T> where T : IMessage<T>, new()
{
    static readonly MessageParser<T> Discarding = new MessageParser<T>(() => new T()).WithDiscardUnknownFields(true);

    public static T Read(ReadOnlySpan<byte> bytes) => Discarding.ParseFrom(bytes);
}
