namespace AkkaRaft.TestKit;

/// <summary>What happens to a block of 4096 bytes of a stored file.</summary>
public enum Corruption
{
    /// <summary>One bit changes.</summary>
    FlippedBit,

    /// <summary>Random bytes replace it.</summary>
    Noise,

    /// <summary>Reading it fails until it is written again.</summary>
    ReadError,

    /// <summary>Zeros replace it.</summary>
    Zeros,

    /// <summary>The file ends before it.</summary>
    Truncation,

    /// <summary>The file is deleted.</summary>
    Deletion,
}

/// <summary>The files of a node's data folder.</summary>
public enum NodeFile
{
    /// <summary>The write-ahead log.</summary>
    Log,

    /// <summary>The newest snapshot.</summary>
    Snapshot,

    /// <summary>The file that lists the valid snapshots.</summary>
    SnapshotDirectory,

    /// <summary>The second copy of term and vote.</summary>
    Vote,

    /// <summary><c>log.group</c>, which has the group's number in the log.</summary>
    LogGroup,
}
