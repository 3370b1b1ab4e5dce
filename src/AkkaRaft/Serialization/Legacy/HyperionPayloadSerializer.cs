using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>
/// The payload serializer of data format versions 1 and 2; later ones use JSON. Writes a version byte, then the bytes
/// of the Hyperion library, and only for types that <c>PayloadTypes</c> allows.
/// </summary>
internal sealed class HyperionPayloadSerializer : SerializerWithStringManifest
{
    public const int Id = 7462;

    const byte FormatVersion = 1;

    // Lazy, because Akka creates serializers before the system has extensions.
    readonly Lazy<(PayloadTypes Types, Hyperion.Serializer Hyperion)> _inner;

    readonly SharedHyperion? _shared;
    volatile HyperionTypes? _storedTypes;

    public HyperionPayloadSerializer(ExtendedActorSystem system) : this(system, null)
    {
    }

    public HyperionPayloadSerializer(ExtendedActorSystem system, PayloadTypes? types) : base(system)
    {
        var shared = system.Settings.Setup.Get<SharedHyperion>();
        if (shared.HasValue) _shared = shared.Value;
        _inner = new(() =>
        {
            var mine = types ?? PayloadTypes.Get(system);
            return (mine, _shared?.Hyperion ?? HyperionGate.NewHyperion(mine));
        });
    }

    public override int Identifier => Id;

    public override string Manifest(object o) => TypeNames.Of(o.GetType());

    public override byte[] ToBinary(object obj)
    {
        using var stream = new NestingStream();
        stream.WriteByte(FormatVersion);
        var (types, hyperion) = _inner.Value;
        _shared?.Include(types.Compatible);
        // Without the lock, another thread could get a partly built serializer, and block forever if building it fails.
        lock (hyperion) hyperion.Serialize(obj, stream);
        return stream.ToArray();
    }

    public override object FromBinary(byte[] bytes, string manifest) => Read(bytes, manifest);

    public object Read(ReadOnlyMemory<byte> bytes, string manifest)
    {
        var types = StoredTypes(_inner.Value.Types);
        var type = types.Registered.Find(manifest) ?? throw types.Registered.Unknown(manifest);
        if (bytes.IsEmpty) throw new SerializationException("there are no bytes");
        if (bytes.Span[0] != FormatVersion)
            throw new SerializationException($"its format version is {bytes.Span[0]}, and this version of AkkaRaft "
                + $"reads {FormatVersion}");

        var reader = new HyperionReader(bytes.Span[1..], types);
        var read = reader.Read(type) ?? throw new SerializationException("there is no object in the bytes");
        if (!reader.IsAtEnd) throw new SerializationException("there are bytes after the object");
        if (read.GetType() == type) return read;
        throw new SerializationException($"the bytes hold a \"{TypeNames.Of(read.GetType())}\"");
    }

    // Cached, because types are seldom registered later.
    HyperionTypes StoredTypes(PayloadTypes types)
    {
        var (data, contracts) = (types.Data, types.Contracts);
        if (_storedTypes is { } known && known.IsOf(data, contracts)) return known;
        return _storedTypes = new HyperionTypes(data, types.Compatible, contracts);
    }
}
