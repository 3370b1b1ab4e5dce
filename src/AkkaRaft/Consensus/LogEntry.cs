namespace AkkaRaft.Consensus;

/// <summary>
/// An entry of the log (Raft 5.3). Its time, the leader's wall clock in whole milliseconds, never decreases along the
/// log.
/// </summary>
internal abstract record LogEntry(EntryId Id, DateTimeOffset Time)
{
    /// <summary>Bytes besides the payload, on the wire and in the journal; rounded up.</summary>
    public const int Overhead = 40;

    public LogIndex Index => Id.Index;

    public Term Term => Id.Term;

    public LogMoment Moment { get; init; } = LogMoment.First;

    /// <summary>An upper bound of its bytes on the wire; every limit in bytes counts this.</summary>
    public int Size => Overhead + OwnSize + (Moment.Rules.HasGroupClock ? LogMoment.Size : 0);

    protected abstract int OwnSize { get; }
}

/// <summary>
/// An entry without a command. A leader begins with one, to learn what is committed (Raft 8, thesis 6.4).
/// </summary>
internal sealed record NoOpEntry(EntryId Id, DateTimeOffset Time) : LogEntry(Id, Time)
{
    /// <summary>
    /// The seed of the state machine's random numbers, in a leader's first entry of log format 5 or later; otherwise 0.
    /// It is random at each start of a node, so two restores of one backup do not produce the same numbers.
    /// </summary>
    public UInt128 Seed { get; init; }

    /// <summary>
    /// Identifies the history: the part of the log since the bootstrap, the last restore or the last forced recovery.
    /// All its leaders write the same value. Set only together with a seed.
    /// </summary>
    public ulong Origin { get; init; }

    /// <summary>
    /// In a group's first no-op: its handlers run on the leader. An agreement could not say that in time, because it
    /// needs all members, and a majority accepts commands.
    /// </summary>
    public bool IsTransactional { get; init; }

    /// <summary>
    /// Whether <see cref="IsTransactional"/> says which kind of state machine began the group. After a forced recovery
    /// of an empty log, the first no-op has a later index. There only true counts, because format 6 has false for both
    /// kinds.
    /// </summary>
    public bool StatesMachineKind => Index.Value == 1 || IsTransactional;

    protected override int OwnSize => (Seed == 0 ? 0 : 20) + (Origin == 0 ? 0 : 9) + (IsTransactional ? 2 : 0);
}

internal sealed record CommandEntry(EntryId Id, DateTimeOffset Time, Payload Command) : LogEntry(Id, Time)
{
    /// <summary>The command's position in its client's session; null outside of a session.</summary>
    public SessionStamp? Stamp { get; init; }

    /// <summary>
    /// Whether each replica skips the command while its predecessor in the session can still run. A transaction never
    /// has this flag, because its leader has decided that.
    /// </summary>
    public bool IsOrdered { get; init; }

    /// <summary>Whether the payload holds what the command's handler did on the leader, not the command.</summary>
    public bool IsTransaction =>
        (PayloadReference.In(Command)?.SerializerId ?? Command.SerializerId) == Payload.TransactionId;

    protected override int OwnSize => Command.Size + (Stamp is null ? 0 : SessionStamp.Size);
}

/// <summary>
/// Records that all members have these capabilities, so later entries may need them. An agreement is never revoked:
/// otherwise one member that is down would stop all writes.
/// </summary>
internal sealed record AgreementEntry(EntryId Id, DateTimeOffset Time, Capabilities Gained) : LogEntry(Id, Time)
{
    protected override int OwnSize => Gained.Size;
}

/// <summary>A membership change, in force once it is in the log, committed or not (Raft 6, thesis 4.1).</summary>
internal sealed record ConfigurationEntry(EntryId Id, DateTimeOffset Time, Configuration Configuration)
    : LogEntry(Id, Time)
{
    protected override int OwnSize => Configuration.Size;
}
