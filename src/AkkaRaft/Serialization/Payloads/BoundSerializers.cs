using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Serialization;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>
/// Calls the application's serializers. Their bytes are copied in both directions, because the application may keep an
/// array and change it, as with Akka's serializer for <c>byte[]</c>. An <see cref="IZeroCopySerializer"/> saves some.
/// </summary>
internal static class BoundSerializers
{
    /// <summary>A slice keeps its whole array alive, so that may be at most this many times as large.</summary>
    const int MaxRetainedFactor = 8;

    /// <summary>
    /// What a log, a session or a snapshot may keep is always copied. Otherwise a caller in the leader's process could
    /// change a committed entry by refilling its buffer, and no follower would accept that entry.
    /// </summary>
    public static Payload Write(ExtendedActorSystem system, Serializer serializer, object value, bool borrows,
        bool isAnswer) => AkkaSerialization.WithTransport(system, (serializer, value, borrows, isAnswer),
        static asked => new Payload(asked.serializer.Identifier,
            AkkaSerialization.ManifestFor(asked.serializer, asked.value),
            BytesOf(asked.serializer, asked.value, asked.borrows, asked.isAnswer)));

    public static object? Read(ExtendedActorSystem system, Serializer serializer, Payload payload) =>
        serializer is IZeroCopySerializer shared
            ? AkkaSerialization.WithTransport(system, (shared, payload),
                static asked => asked.shared.FromMemory(Trimmed(asked.payload.Bytes), asked.payload.Manifest))
            : system.Serialization.Deserialize(payload.Bytes.ToArray(), payload.SerializerId, payload.Manifest);

    static ReadOnlyMemory<byte> BytesOf(Serializer serializer, object value, bool borrows, bool isAnswer)
    {
        var shared = serializer as IZeroCopySerializer;
        var bytes = shared is null ? serializer.ToBinary(value).AsMemory() : shared.ToMemory(value);
        return borrows ? bytes : shared is not null && isAnswer ? Trimmed(bytes) : bytes.ToArray();
    }

    // Memory that is not an array's may be freed by its owner.
    static ReadOnlyMemory<byte> Trimmed(ReadOnlyMemory<byte> bytes) =>
        MemoryMarshal.TryGetArray(bytes, out var slice) && slice.Array!.Length <= (long)MaxRetainedFactor * bytes.Length
            ? bytes
            : bytes.ToArray();
}
