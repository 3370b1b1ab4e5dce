using Akka.Actor;

namespace AkkaRaft.Persistence.Formats;

/// <summary>An event or snapshot as Akka's serializers wrote it.</summary>
internal readonly record struct Payload(int Serializer, string Manifest, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>With transport information, so that an actor reference is valid on every node.</summary>
    public static Payload Of(ExtendedActorSystem system, object value) =>
        Akka.Serialization.Serialization.WithTransport(system, (system, value), static state =>
        {
            var serializer = state.system.Serialization.FindSerializerFor(state.value);
            return new Payload(serializer.Identifier,
                Akka.Serialization.Serialization.ManifestFor(serializer, state.value),
                serializer.ToBinary(state.value));
        });

    public static Payload Read(ByteReader reader) => new((int)reader.Number(), reader.Text(), reader.Rest);

    public void Write(ByteWriter writer) => writer.Number((uint)Serializer).Text(Manifest).Raw(Bytes.Span);

    public object ToObject(ActorSystem system) =>
        system.Serialization.Deserialize(Bytes.ToArray(), Serializer, Manifest);
}
