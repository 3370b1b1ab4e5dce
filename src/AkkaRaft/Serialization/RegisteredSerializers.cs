using Akka.Actor;

namespace AkkaRaft.Serialization;

/// <summary>Runs <see cref="SerializerRegistration"/> once per actor system. Concurrent callers wait for it.</summary>
internal sealed class RegisteredSerializers : ExtensionIdProvider<RegisteredSerializers>, IExtension
{
    public static void Ensure(ActorSystem system) =>
        system.WithExtension<RegisteredSerializers, RegisteredSerializers>();

    public override RegisteredSerializers CreateExtension(ExtendedActorSystem system)
    {
        SerializerRegistration.Register(system);
        return this;
    }
}
