using Akka.Actor;

namespace AkkaRaft.Persistence.Formats;

/// <summary>An event or snapshot as Akka's serializers wrote it.</summary>
internal readonly record struct Payload(int Serializer, string Manifest, ReadOnlyMemory<byte> Bytes)
{
    public static Payload Read(ByteReader reader) => new((int)reader.Number(), reader.Text(), reader.Rest);

    public void Write(ByteWriter writer) => writer.Number((uint)Serializer).Text(Manifest).Raw(Bytes.Span);

    public object ToObject(ActorSystem system) =>
        system.Serialization.Deserialize(Bytes.ToArray(), Serializer, Manifest);
}
