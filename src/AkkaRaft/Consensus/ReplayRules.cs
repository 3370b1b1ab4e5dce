namespace AkkaRaft.Consensus;

/// <summary>
/// What an entry or a snapshot of a format means. No leader writes a format below <see cref="Formats.Oldest"/>, but
/// folders, backups and archives have such entries, and each must do again what it did when it was first applied.
/// </summary>
/// <remarks>Every rule holds in the newest format. <c>PayloadFormat</c> has those for the bytes of a value.</remarks>
internal readonly record struct ReplayRules(int Format)
{
    /// <summary>Entries carry the group clock, by which sessions expire. Before, they did by the wall clock.</summary>
    public bool HasGroupClock => Format >= Formats.GroupClock;

    /// <summary>Sessions have random ids. Before, the id was the index of the opening entry.</summary>
    public bool NamesSessions => Format >= Formats.GroupClock;

    /// <summary>A new session evicts an old one from a full table. Before, it was refused.</summary>
    public bool EvictsSessions => Format >= Formats.GroupClock;

    /// <summary>A snapshot keeps the comparers of collections.</summary>
    public bool StoresComparers => Format >= Formats.Upgrades;

    /// <summary>A configuration remembers the storages that were removed from the group.</summary>
    public bool RecordsRemovals => Format >= Formats.Tables;

    /// <summary>A snapshot can hold tables.</summary>
    public bool StoresTables => Format >= Formats.Tables;

    /// <summary>The log has a seed, so handlers can draw random numbers.</summary>
    public bool HasSeed => Format >= Formats.Tables;

    /// <summary>Handlers can use the outbox and feeds.</summary>
    public bool HasOutboxAndFeeds => Format >= Formats.Tables;

    /// <summary>A session forgets an oversized result at once, and keeps its other results.</summary>
    public bool ForgetsLargeResults => Format >= Formats.Tables;

    /// <summary>A stored value must read back as its declared type, and have a type that all members know.</summary>
    public bool StoresStrictly => Format >= Formats.Containment;

    /// <summary>A snapshot lists the enum members of each table's key.</summary>
    public bool StoresKeyEnums => Format >= Formats.Containment;

    /// <summary>The steps of a transactional machine run on the leader. Before, they ran on every node.</summary>
    public bool StepsRunOnLeader => Format >= Formats.Integrity;

    /// <summary>A value that every replica writes has a size limit.</summary>
    public bool LimitsValues => Format >= Formats.Integrity;

    /// <summary>The row of a subclass has a mark in its manifest.</summary>
    public bool MarksSubclasses => Format >= Formats.Integrity;

    /// <summary>A session keeps the status of a refusal, and not only its message.</summary>
    public bool StoresRefusalStatus => Format >= Formats.Integrity;

    /// <summary><c>[NonSerialized]</c> fields are reset after a constructor has supplied new members.</summary>
    public bool ResetsUnstoredFields => Format >= Formats.Integrity;

    /// <summary>An idempotency key belongs to the user who has sent it.</summary>
    public bool KeysHaveOwners => Format >= Formats.SafeDefaults;

    /// <summary>A deterministic handler that throws keeps its timer or its outbox result.</summary>
    public bool KeepsFailedActions => Format >= Formats.SafeDefaults;

    /// <summary>A timer counts its failed firings, and so can be retried with backoff.</summary>
    public bool CountsFailedFirings => Format >= Formats.SafeDefaults;

    /// <summary>A deterministic command or step fails if it does not write a change back.</summary>
    public bool FailsLostChanges => Format >= Formats.SafeDefaults;

    /// <summary>A deterministic command fails if it stores a local time, or one object twice.</summary>
    public bool ChecksValues => Format >= Formats.SafeDefaults;

    /// <summary>A deterministic command can wait for its predecessor (<see cref="CommandEntry.IsOrdered"/>).</summary>
    public bool OrdersCommands => Format >= Formats.SafeDefaults;

    /// <summary>Commands may be sent and stored as an <see cref="EntryRun"/>.</summary>
    public bool HasRuns => Format >= Formats.SafeDefaults;

    /// <summary>Data that predates a converter is read as the static instance, and not as a copy of it.</summary>
    public bool ReadsStaticInstances => Format >= Formats.SafeDefaults;

    /// <summary>The log may have the note of a purge.</summary>
    public bool HasPurges => Format >= Formats.SafeDefaults;
}
