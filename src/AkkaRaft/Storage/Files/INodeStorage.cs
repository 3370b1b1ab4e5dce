using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>A node's storage engine in its data folder. Dispose it after the journals have stopped.</summary>
internal interface INodeStorage : IDisposable
{
    /// <summary>The group's folder.</summary>
    string Folder { get; }

    string JournalPluginId { get; }

    /// <summary>The snapshot plug-in; null if the snapshots are files in <see cref="SnapshotFolder"/>.</summary>
    string? SnapshotPluginId { get; }

    /// <summary>The folder of the snapshot files; null if the snapshots are in a plug-in.</summary>
    IDiskFolder? SnapshotFolder { get; }

    /// <summary>Where the snapshots are stored, for error messages.</summary>
    string SnapshotPath { get; }

    /// <summary>Adds the plug-ins, also to a running system. The application's own settings win.</summary>
    void AddTo(ActorSystem system);

    /// <summary>Marks the restore of a backup as complete, so that the node may start.</summary>
    void Restored();
}
