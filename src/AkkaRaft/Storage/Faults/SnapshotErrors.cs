namespace AkkaRaft.Storage;

/// <summary>Advice for the operator of a node whose snapshot or other stored data is unusable.</summary>
internal static class SnapshotErrors
{
    /// <summary>For an unreadable snapshot: the node has no other copy of its content.</summary>
    public const string Remedies =
        "There are two ways to recover: restore a copy of the entire data-dir that was made after any of its nodes "
        + "last ran; or remove the node from the group, empty its group's folder and add it again, so that it gets "
        + "everything from a peer.";

    /// <summary>Advice for a snapshot that the state machine cannot restore; its types may have changed.</summary>
    public static string RemediesOf(Exception cause) => cause is not PayloadUnreadableException ? Remedies :
        "If the application's types have changed, change them so that they read this, and start the node again: the "
        + "data stays as it is. If it is corrupt: " + Remedies;
}
