using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Serialization;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>What becomes of an encoded value, which decides whether it may share the application's memory.</summary>
internal enum PayloadUse
{
    /// <summary>A log, a session or a snapshot may keep it.</summary>
    Kept,

    /// <summary>It is sent to the caller of a query.</summary>
    Answer,

    /// <summary>The caller copies it at once.</summary>
    Borrowed,
}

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
    public static Payload Write(ExtendedActorSystem system, Serializer serializer, object value, PayloadUse use)
    {
        var payload = AkkaSerialization.WithTransport(system, (serializer, value, use), static asked => new Payload(
            asked.serializer.Identifier,
            AkkaSerialization.ManifestFor(asked.serializer, asked.value),
            BytesOf(asked.serializer, asked.value, asked.use)));
        // A large answer may share the application's memory. If that changes before it is sent, the client must notice.
        if (use == PayloadUse.Answer && !CallRecord.Suits(payload)) _ = payload.Checksum;
        return payload;
    }

    public static object? Read(ExtendedActorSystem system, Serializer serializer, Payload payload) =>
        serializer is IZeroCopySerializer shared
            ? AkkaSerialization.WithTransport(system, (shared, payload),
                static asked => asked.shared.FromMemory(Trimmed(asked.payload.Bytes), asked.payload.Manifest))
            : system.Serialization.Deserialize(payload.Bytes.ToArray(), payload.SerializerId, payload.Manifest);

    static ReadOnlyMemory<byte> BytesOf(Serializer serializer, object value, PayloadUse use)
    {
        // Other values can only be measured afterwards, because Akka's serializers return one whole array.
        if (value is string text) PayloadLimit.Check(text.Length);
        var shared = serializer as IZeroCopySerializer;
        var bytes = shared is null ? serializer.ToBinary(value).AsMemory() : shared.ToMemory(value);
        PayloadLimit.Check(bytes.Length);
        return use switch
        {
            PayloadUse.Borrowed => bytes,
            PayloadUse.Answer when shared is not null && bytes.Length > CallRecord.MaxValueBytes => Trimmed(bytes),
            _ => bytes.ToArray(),
        };
    }

    // Memory that is not an array's may be freed by its owner.
    static ReadOnlyMemory<byte> Trimmed(ReadOnlyMemory<byte> bytes) =>
        MemoryMarshal.TryGetArray(bytes, out var slice) && slice.Array!.Length <= (long)MaxRetainedFactor * bytes.Length
            ? bytes
            : bytes.ToArray();
}
