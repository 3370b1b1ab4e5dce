using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>A node's storage engine in its data folder. Dispose it after the journals have stopped.</summary>
internal interface INodeStorage : IDisposable
{
    /// <summary>The group's folder.</summary>
    string Folder { get; }

    string JournalPluginId { get; }

    /// <summary>Null if the snapshots are files in <see cref="SnapshotFolder"/>.</summary>
    string? SnapshotPluginId { get; }

    /// <summary>Null if the snapshots are in a plug-in.</summary>
    IDiskFolder? SnapshotFolder { get; }

    /// <summary>For messages.</summary>
    string SnapshotPath { get; }

    /// <summary>Adds the plug-ins, also to a running system. The application's own settings win.</summary>
    void AddTo(ActorSystem system);

    /// <summary>A restore is done: the node may start.</summary>
    void Restored();
}
