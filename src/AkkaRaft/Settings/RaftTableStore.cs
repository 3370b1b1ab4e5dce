namespace AkkaRaft;

/// <summary>Where a node keeps the tables of a <see cref="TableStateMachine"/> (docs/tables-on-disk.md).</summary>
public enum RaftTableStore
{
    /// <summary>In memory, with snapshots of all rows.</summary>
    Memory,

    /// <summary>In a SQLite file of the data folder, behind a write buffer. They may exceed the memory.</summary>
    Disk,
}
