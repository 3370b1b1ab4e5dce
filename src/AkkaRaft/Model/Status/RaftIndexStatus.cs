namespace AkkaRaft;

/// <summary>What an index is for.</summary>
public enum RaftIndexKind
{
    /// <summary>It finds rows by keys that they may share.</summary>
    Plain,

    /// <summary>It also refuses duplicates.</summary>
    Unique,

    /// <summary>It finds the rows that have expired.</summary>
    Expiry,
}

/// <summary>An index that a node's build declares, as far as the node has applied the log.</summary>
/// <param name="Table">The name of its table.</param>
/// <param name="Name">Its own name.</param>
/// <param name="Kind">What it is for.</param>
public sealed record RaftIndexStatus(string Table, string Name, RaftIndexKind Kind)
{
    /// <summary>Whether it answers. Until then, the requests that need it are retried.</summary>
    public bool IsReady { get; init; }

    /// <summary>How far it is built, from 0 to 100. It stays at 0 while the leader's build lacks the index.</summary>
    public int Percent { get; init; }

    /// <summary>Its entries: one for each key of each row.</summary>
    public long Entries { get; init; }

    /// <summary>What it adds to a snapshot.</summary>
    public long Bytes { get; init; }

    /// <summary>
    /// The keys of a unique index that several older rows share. Only the leader counts them, while it builds or
    /// verifies the index, and at most 1,000 for a table.
    /// </summary>
    public long Duplicates { get; init; }

    /// <summary>The older rows for which the selector fails. They are counted like the duplicates.</summary>
    public long UnindexedRows { get; init; }

    /// <summary>Whether expiry waits for an operator after a restore or a recovery.</summary>
    public bool IsHeld { get; init; }
}
