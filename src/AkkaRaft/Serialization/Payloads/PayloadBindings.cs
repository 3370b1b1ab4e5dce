using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>The serializers that the application binds to types.</summary>
/// <remarks>Akka's fallback serializer, JSON with type names, is used only if the application binds it
/// explicitly.</remarks>
internal sealed class PayloadBindings(ExtendedActorSystem system)
{
    /// <summary>
    /// Whether only the <see cref="SafeSerializers"/> get bytes. A check when a node starts is not enough, because a
    /// client in its process may register a type later.
    /// </summary>
    public bool ReadsOnlySafe { get; set; }

    /// <summary>The serializer that the application binds to the type, or null.</summary>
    public Serializer? BoundTo(Type type)
    {
        // Read once: Akka rebuilds it whenever an extension injects its configuration.
        var serialization = system.Serialization;
        var serializer = Find(serialization, type);
        var isFallback = serializer is NewtonSoftJsonSerializer
            && ReferenceEquals(serializer, Find(serialization, typeof(object)));
        return isFallback && !IsNamedInABinding(type) ? null : serializer;
    }

    // Akka throws instead of its fallback when akka.actor.serialization-settings.allow-unregistered-types is off.
    static Serializer? Find(Akka.Serialization.Serialization serialization, Type type)
    {
        try
        {
            return serialization.FindSerializerForType(type);
        }
        catch (SerializationException)
        {
            return null;
        }
    }

    bool IsNamedInABinding(Type type) =>
        system.Settings.Config.GetConfig("akka.actor.serialization-bindings").AsEnumerable()
            .Select(binding => Type.GetType(binding.Key.Trim('"'), throwOnError: false))
            .Any(bound => bound is not null && bound != typeof(object) && bound.IsAssignableFrom(type));
}
