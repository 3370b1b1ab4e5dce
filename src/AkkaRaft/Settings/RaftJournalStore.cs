namespace AkkaRaft;

/// <summary>The storage engine for a node's journals in its data folder.</summary>
public enum RaftJournalStore
{
    /// <summary>AkkaRaft's write-ahead log, which all groups in the folder share.</summary>
    Log,

    /// <summary>A SQLite file for each group.</summary>
    Sqlite,
}
