using Akka.Actor;

namespace AkkaRaft.TestKit.Storage;

/// <summary>An event or snapshot on a simulated disk, serialized so that each read tests the serializer.</summary>
internal readonly struct StoredPayload
{
    readonly object? _object;
    readonly byte[]? _bytes;
    readonly int _serializer;
    readonly string _manifest;

    StoredPayload(object? kept, byte[]? bytes, int serializer, string manifest) =>
        (_object, _bytes, _serializer, _manifest) = (kept, bytes, serializer, manifest);

    public int Size => _bytes?.Length ?? 0;

    /// <summary>Keeps the object itself: quicker, but no test of the serializer.</summary>
    public static StoredPayload AsObject(object payload) => new(payload, null, 0, "");

    public static StoredPayload AsBytes(ActorSystem system, object payload)
    {
        // Not cached: extensions replace the system's Serialization.
        var serializer = system.Serialization.FindSerializerFor(payload);
        return Akka.Serialization.Serialization.WithTransport((ExtendedActorSystem)system, (serializer, payload),
            static it => new StoredPayload(
            null, it.serializer.ToBinary(it.payload), it.serializer.Identifier,
            Akka.Serialization.Serialization.ManifestFor(it.serializer, it.payload)));
    }

    /// <summary>Flips one bit. Throws if the disk keeps objects.</summary>
    public StoredPayload Corrupted()
    {
        if (_bytes is null)
            throw new InvalidOperationException("This disk keeps objects instead of bytes: they cannot be corrupted.");
        var corrupted = _bytes.ToArray();
        corrupted[corrupted.Length / 2] ^= 0x10;
        return new StoredPayload(null, corrupted, _serializer, _manifest);
    }

    public object Read(ActorSystem system)
    {
        if (_bytes is null) return _object!;
        return Akka.Serialization.Serialization.WithTransport((ExtendedActorSystem)system, (system, stored: this),
            static it =>
            it.system.Serialization.Deserialize(it.stored._bytes!, it.stored._serializer, it.stored._manifest));
    }
}
