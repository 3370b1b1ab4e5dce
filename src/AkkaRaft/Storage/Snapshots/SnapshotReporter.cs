using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>Sends the snapshot store's results and errors to its node.</summary>
internal sealed class SnapshotReporter(IActorRef node, IActorRef store, string location)
{
    /// <summary>Where the snapshots are stored, for error messages.</summary>
    public string Location => location;

    /// <summary>Whether the failure means corrupt or unreadable data. Any other may be transient.</summary>
    public static bool IsCorruption(Exception cause) =>
        cause is System.Runtime.Serialization.SerializationException or InvalidDataException or ReadErrorException
        || (cause.InnerException is { } inner && IsCorruption(inner));

    public void Tell(object message) => node.Tell(message, store);

    public void TellCore(Input input) => Tell(new Written(input));

    public void Warn(string what, Exception? cause, EntryId? snapshot = null) =>
        Tell(new SnapshotWarning(what, cause, snapshot));

    public void Unreadable(string what, Exception cause, StoredSnapshot? snapshot, bool isBeingRestored) =>
        Tell(new SnapshotUnreadable($"{what} in {location} cannot be read: {cause.Message}", cause, snapshot)
            { IsBeingRestored = isBeingRestored });

    public void Fail(string what, Exception cause) => Tell(new StorageFailed(JournalKind.Snapshots, what, cause));
}
