using Akka.Actor;
using Akka.Configuration;

namespace AkkaRaft.Persistence.Slicing;

/// <summary>Keeps the remembered entities of Cluster Sharding out of a journal with several groups.</summary>
/// <remarks>
/// A shard stops all its entities when it cannot store their list. The list is in one group, and the entities are in
/// all of them, so an outage of that group would stop the actors of the others.
/// </remarks>
internal static class RememberedEntities
{
    const string Sharding = "akka.cluster.sharding";

    /// <summary>Akka's name of the actor whose child stores a shard's list.</summary>
    const string StoreName = "RememberEntitiesStore";

    /// <exception cref="ConfigurationException">The settings put the lists into this journal.</exception>
    public static void RefuseIn(Config system)
    {
        var journal = system.GetString($"{Sharding}.journal-plugin-id", "") is { Length: > 0 } own
            ? own
            : system.GetString("akka.persistence.journal.plugin", "");
        // With the mode persistence, which is its default, Akka ignores remember-entities-store.
        if (system.GetBoolean($"{Sharding}.remember-entities") && journal == RaftPersistence.JournalPluginId
            && (Is("state-store-mode", "persistence", ifUnset: "persistence")
                || Is("remember-entities-store", "eventsourced", ifUnset: "ddata")))
            throw Refusal();

        bool Is(string key, string value, string ifUnset) =>
            value.Equals(system.GetString($"{Sharding}.{key}", ifUnset), StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Refuses the recovery of a shard's list. A region's options in code are not visible before.</summary>
    public static void RefuseRecovery(IActorRef actor, string id)
    {
        if (actor.Path.Elements.Contains(StoreName) && id.StartsWith("/sharding/", StringComparison.Ordinal))
            throw Refusal();
    }

    static ConfigurationException Refusal() => new("Cluster Sharding cannot remember its entities in a journal with "
        + "several groups, because an outage of one group would stop the entities of all. Set state-store-mode = ddata "
        + $"and remember-entities-store = ddata in {Sharding} and in the region's ShardOptions, or give sharding "
        + "another journal-plugin-id.");
}
