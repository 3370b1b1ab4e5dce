using Akka.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>Tells which serializers may read the bytes of a client that is not fully trusted.</summary>
internal static class SafeSerializers
{
    static readonly Type[] OfAkka =
    [
        typeof(Serializer), typeof(SerializerWithStringManifest), typeof(ByteArraySerializer),
        typeof(Akka.Remote.Serialization.PrimitiveSerializers), typeof(Akka.Remote.Serialization.ProtobufSerializer),
    ];

    /// <summary>
    /// Akka's Hyperion and Newtonsoft serializers instantiate whatever type the bytes name, which can run code. Most of
    /// its others pass nested payloads on to any serializer. The application's own are its responsibility.
    /// </summary>
    public static bool Include(Serializer serializer)
    {
        for (var type = serializer.GetType(); type is not null; type = type.BaseType)
        {
            if (type.Namespace?.StartsWith("Akka.", StringComparison.Ordinal) == true) return OfAkka.Contains(type);
        }

        return true;
    }

    public static string WhyNot(Type type, Serializer serializer) =>
        $"\"{type}\" is bound to {serializer.GetType().Name}, which builds any type that a client's bytes name. "
        + "Such a process serves only peers with the role node. Give the client the secret itself, or remove the "
        + "binding from akka.actor.serialization-bindings; if data was stored with it, see docs/security.md first.";
}
