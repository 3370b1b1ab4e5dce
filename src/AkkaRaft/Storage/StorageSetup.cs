using Akka.Actor;
using Akka.Actor.Setup;

namespace AkkaRaft.Storage;

/// <summary>Lets the simulation replace the storage of an ActorSystem's nodes.</summary>
internal sealed class StorageSetup : Setup
{
    /// <summary>Replaces <c>akka.raft.data-dir</c> and the journal's plug-in.</summary>
    public IDataFolder? DataFolder { get; init; }

    /// <summary>Whether no other process can open the journals of the application's plug-in.</summary>
    public bool OwnsJournals { get; init; }

    public static StorageSetup Of(ActorSystem system) => system.Settings.Setup.Get<StorageSetup>().GetOrElse(new());
}
