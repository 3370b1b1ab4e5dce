using Akka.Actor;
using Akka.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>Writes and reads the messages between nodes and clients (<see cref="WireMessages"/>).</summary>
/// <remarks>Reading never throws: Akka.Remote would close the connection and lose its messages. The node counts and
/// logs an <see cref="UnreadableMessage"/> instead.</remarks>
internal sealed class RaftWireSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public const int Id = 7460;

    public override int Identifier => Id;

    public override string Manifest(object o) => WireMessages.Of(o).Manifest;

    public override byte[] ToBinary(object obj) => WireMessages.Of(obj).Write(obj);

    public override object FromBinary(byte[] bytes, string manifest) => WireMessages.Read(manifest, bytes);
}
