using System.Collections.Concurrent;
using System.Reflection;
using Akka.Serialization;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace AkkaRaft.Persistence.Formats;

/// <summary>Looks up Akka's serializer bindings, including those added at run time, without changing them.</summary>
/// <remarks>Akka's lookup caches its answer as a binding, which would override the setting <c>serializer</c> of every
/// other plug-in. So this reads Akka's private map, and uses the lookup only if a version of Akka lacks it.</remarks>
internal sealed class SystemBindings(AkkaSerialization shared)
{
    readonly ConcurrentDictionary<Type, Serializer?> _inherited = [];

    readonly ConcurrentDictionary<Type, Serializer>? _map = typeof(AkkaSerialization)
        .GetField("_serializerMap", BindingFlags.Instance | BindingFlags.NonPublic)
        ?.GetValue(shared) as ConcurrentDictionary<Type, Serializer>;

    /// <summary>The serializer bound to the type; null if it only has that of System.Object.</summary>
    public Serializer? Find(Type type, string? fallback)
    {
        var found = _map is null ? shared.FindSerializerForType(type, fallback)
            : _map.GetValueOrDefault(type) ?? _inherited.GetOrAdd(type, Inherited, _map);
        return found == (_map is null ? shared.FindSerializerForType(typeof(object))
            : _map.GetValueOrDefault(typeof(object))) ? null : found;
    }

    static Serializer? Inherited(Type type, ConcurrentDictionary<Type, Serializer> map) =>
        map.FirstOrDefault(binding => binding.Key != typeof(object) && binding.Key.IsAssignableFrom(type)).Value;
}
