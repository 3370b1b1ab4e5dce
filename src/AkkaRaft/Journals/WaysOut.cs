namespace AkkaRaft.Journals;

/// <summary>What an operator can do about a node that cannot repair itself.</summary>
internal static class WaysOut
{
    const string PutBack = "Put back a copy of the whole data-dir that was made after any of its nodes last ran. ";

    const string Replace =
        "Or, if the group has a leader, remove the node from it, empty its folder, and add it again. ";

    /// <summary>The journals can still be read up to the damage.</summary>
    public const string OfCorruption = PutBack + Replace
        + "Or restore a backup. If the group uses format 5, recover keeps what precedes the damage (docs/recovery.md).";

    public const string OfLostEnd = PutBack + Replace + "Or restore a backup (docs/recovery.md).";
}
