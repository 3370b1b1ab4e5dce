using AkkaRaft.Settings;
using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>Adds the serializers of reference.conf to a running actor system.</summary>
/// <remarks>This takes two steps. Injecting a fallback makes Akka rebuild its Serialization, which drops whatever
/// AddSerializer added. But a journal plug-in may hold on to the old instance, and only AddSerializer reaches that. The
/// serializers must therefore be stateless.</remarks>
internal static class SerializerRegistration
{
    const string Serializers = "akka.actor.serializers";
    const string Bindings = "akka.actor.serialization-bindings";
    const string Identifiers = "akka.actor.serialization-identifiers";

    /// <summary>Injects the fallback and adds its serializers; a second call changes nothing.</summary>
    /// <remarks>Call it before the system sees one of our messages, because Akka caches the first serializer that it
    /// finds for a type. A message that arrives during the call may be dropped.</remarks>
    /// <exception cref="RaftSettingsException">The application gives one of our names or ids to another
    /// serializer.</exception>
    public static void Register(ExtendedActorSystem system) => Register(system, RaftSettings.ReferenceConfig);

    public static void Register(ExtendedActorSystem system, Config reference)
    {
        var errors = Conflicts(system.Settings.Config, reference).ToList();
        if (errors.Count > 0)
        {
            throw new RaftSettingsException(
                "AkkaRaft cannot register its serializers: the configuration assigns their names or ids to others. "
                + "Nothing was started.", errors);
        }

        var previous = system.Serialization;
        system.Settings.InjectTopLevelFallback(reference);
        AddTo(previous, system, reference);
    }

    static void AddTo(Akka.Serialization.Serialization serialization, ExtendedActorSystem system, Config reference)
    {
        foreach (var (name, typeName) in Entries(reference, Serializers))
        {
            if (TypeNamed(typeName) is not { } type) continue;
            var serializer = (Serializer)Activator.CreateInstance(type, system)!;
            serialization.AddSerializer(name, serializer);
            foreach (var (bound, by) in Entries(reference, Bindings))
            {
                if (by == name && TypeNamed(bound) is { } boundType)
                    serialization.AddSerializationMap(boundType, serializer);
            }
        }
    }

    static IEnumerable<string> Conflicts(Config config, Config reference)
    {
        var given = Entries(config, Serializers);
        foreach (var (name, ours) in Entries(reference, Serializers))
        {
            foreach (var (_, theirs) in given.Where(
                entry => entry.Key == name && TypeNamed(entry.Value) != TypeNamed(ours)))
                yield return $"{Serializers}.{name} = {SettingText.Of(theirs)}: the name belongs to {ours}. Give the "
                    + "other serializer another name.";
        }

        var identified = Entries(config, Identifiers);
        foreach (var (ours, id) in Entries(reference, Identifiers))
        {
            foreach (var (theirs, _) in identified.Where(
                entry => entry.Value == id && TypeNamed(entry.Key) != TypeNamed(ours)))
                yield return $"{Identifiers}.\"{theirs}\" = {id}: the id belongs to {ours}, and stored data names it. "
                    + "Give the other serializer another id.";
        }
    }

    static IReadOnlyList<KeyValuePair<string, string>> Entries(Config config, string path)
    {
        var block = config.GetConfig(path);
        IEnumerable<KeyValuePair<string, HoconValue>> entries = block is null || block.IsEmpty
            ? []
            : block.AsEnumerable();
        return [.. entries.OrderBy(entry => entry.Key, StringComparer.Ordinal)
            .Select(entry => KeyValuePair.Create(entry.Key, entry.Value.GetString()))];
    }

    static Type? TypeNamed(string name) => Type.GetType(name, throwOnError: false);
}
