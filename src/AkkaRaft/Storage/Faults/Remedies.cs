namespace AkkaRaft.Storage;

/// <summary>What an operator can do about a node that cannot repair itself.</summary>
internal static class Remedies
{
    public const string OfLostEnd =
        "If other nodes of the group have a leader, remove this node from it, empty its folder, and add it again. "
        + "Otherwise restore a backup (docs/recovery.md), or a copy of the entire data-dir that was made after the "
        + "process last stopped.";

    public const string OfReadError = "The data may be intact: check the disk and its mount, and start again.";

    /// <summary>The journals can still be read up to the damage.</summary>
    public const string OfCorruption =
        OfLostEnd + " If the group uses format 5, recover keeps what precedes the corruption.";
}
