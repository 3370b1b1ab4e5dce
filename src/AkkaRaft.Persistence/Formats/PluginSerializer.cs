using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace AkkaRaft.Persistence.Formats;

/// <summary>Serializes as a plug-in's setting <c>serializer</c> says: it applies to types without a binding.</summary>
internal sealed class PluginSerializer
{
    readonly ConcurrentDictionary<Type, bool> _checked = [];

    /// <summary>
    /// A private serializer cache. Akka caches one serializer per type, so with the system's cache an event that was
    /// once sent to another node would ignore the setting. The key changes when an extension adds configuration.
    /// </summary>
    readonly ConditionalWeakTable<AkkaSerialization, AkkaSerialization> _private = [];

    readonly ConditionalWeakTable<AkkaSerialization, SystemBindings> _bindings = [];
    readonly ExtendedActorSystem _system;
    readonly string? _name;

    PluginSerializer(ActorSystem system, string plugin, string fallback)
    {
        (_system, Key) = ((ExtendedActorSystem)system, $"{plugin}.serializer");
        var config = system.Settings.Config;
        // Akka's own fallback, json, must not override the application's binding of System.Object.
        var shared = config.GetString($"akka.persistence.{fallback}.serializer") is var all and not "json" ? all : "";
        _name = config.HasPath(Key) ? config.GetString(Key) : shared;
        if (IsNamed && !KnownNames().Contains(_name))
            throw new ConfigurationException($"{Key} = {_name}, but no serializer has that name, and another one might "
                + $"lose data. Register it, or use one of: {string.Join(", ", KnownNames().Order())}.");
    }

    /// <summary>The path of the setting.</summary>
    public string Key { get; }

    public bool IsNamed => !string.IsNullOrEmpty(_name);

    public static PluginSerializer OfJournal(ActorSystem system, string plugin = RaftPersistence.JournalPluginId) =>
        new(system, plugin, "journal-plugin-fallback");

    public static PluginSerializer OfSnapshots(ActorSystem system, string plugin = RaftPersistence.SnapshotPluginId) =>
        new(system, plugin, "snapshot-store-plugin-fallback");

    /// <summary>Serializes with transport information, so that an actor reference is valid on every node.</summary>
    public Payload Write(object value) =>
        AkkaSerialization.WithTransport(_system, (Serializer: Find(value), Value: value), static state => new Payload(
            state.Serializer.Identifier, AkkaSerialization.ManifestFor(state.Serializer, state.Value),
            state.Serializer.ToBinary(state.Value)));

    /// <summary>
    /// Serializes, and compares each value in JSON with its copy: a type gets JSON by accident, and whether that loses
    /// a field depends on the value. Of other serializers, only the first value of each type is read back.
    /// </summary>
    /// <exception cref="SerializationException">It cannot be read, or is read as something else.</exception>
    public Payload WriteChecked(object value)
    {
        var (payload, type) = (Write(value), value.GetType());
        var isJson = Find(value) is NewtonSoftJsonSerializer;
        if (!isJson && _checked.ContainsKey(type)) return payload;
        var copy = ReadBack(payload, type);
        if (!isJson) _checked.TryAdd(type, true);
        else if (FieldComparison.Difference(value, copy) is { } field)
            throw new SerializationException($"A {type} was not stored, because {field} reads back from JSON as "
                + "something else, so a recovery would lose data. Make it a public property that can be set, or mark "
                + "it [NonSerialized] if it is only a cache. JSON also loses the comparer of a collection. Or bind the "
                + $"type to a serializer, or set {Key}.");
        return payload;
    }

    public object RoundTrip(object value) => ReadBack(Write(value), value.GetType());

    object ReadBack(Payload payload, Type type)
    {
        try
        {
            return payload.ToObject(_system);
        }
        catch (Exception cause)
        {
            throw new SerializationException($"Serializer {payload.Serializer} cannot read the {type} that it wrote, "
                + "so a recovery would fail. It was not stored. Change the type, bind it to another serializer, or "
                + $"set {Key}. {cause.Message}", cause);
        }
    }

    Serializer Find(object value) => IsNamed
        ? _bindings.GetValue(_system.Serialization, static shared => new(shared)).Find(value.GetType(), _name)
        ?? _private.GetValue(_system.Serialization, static shared => new AkkaSerialization(shared.System))
            .FindSerializerFor(value, _name)
        : _system.Serialization.FindSerializerFor(value);

    IEnumerable<string> KnownNames() =>
        _system.Settings.Config.GetConfig("akka.actor.serializers").AsEnumerable().Select(one => one.Key)
            .Concat(_system.Settings.Setup.Get<SerializationSetup>() is { HasValue: true } setup
                ? setup.Value.CreateSerializers(_system).Select(one => one.Alias)
                : []);
}
