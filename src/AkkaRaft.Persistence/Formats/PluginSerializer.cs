using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Serialization;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace AkkaRaft.Persistence.Formats;

/// <summary>Serializes as a plug-in's setting <c>serializer</c> says: it applies to types without a binding.</summary>
internal sealed class PluginSerializer
{
    /// <summary>The largest payload to compare with its copy, since other requests wait meanwhile.</summary>
    const int MaxComparedBytes = 64 * 1024;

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

    /// <summary>Serializes, and reads back the first value of each type. Reading all would double the cost.</summary>
    /// <exception cref="SerializationException">It cannot be read.</exception>
    public Payload WriteChecked(object value)
    {
        var (payload, type) = (Write(value), value.GetType());
        if (_checked.ContainsKey(type)) return payload;
        var copy = ReadBack(payload, type);
        // JSON is what a type gets by accident. The field may be a cache, so this is no reason to refuse the value.
        if (_checked.TryAdd(type, true) && payload.Bytes.Length <= MaxComparedBytes
            && Find(value) is NewtonSoftJsonSerializer && FieldComparison.Difference(value, copy) is { } field)
            Logging.GetLogger(_system, typeof(RaftPersistence)).Warning("{0} is stored as JSON, and {1} reads back "
                + "with another value. Unless it is transient, a recovery loses data: make it a public property that "
                + "can be set, bind the type to a serializer, or set {2}.", type, field, Key);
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
