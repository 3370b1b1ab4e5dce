namespace AkkaRaft.Consensus;

/// <summary>
/// The format versions of what a group stores and sends, named by what each adds (docs/internals/formats.md).
/// </summary>
internal static class Formats
{
    public const int First = 1;

    /// <summary>Entries carry the group clock (elapsed time, kept by leaders), and sessions have random ids.</summary>
    public const int GroupClock = 2;

    /// <summary>The log says what all members' state machines support, and payloads name their types.</summary>
    public const int Upgrades = 3;

    /// <summary>
    /// Nodes keep their data in the write-ahead log, and one message between two processes coalesces the heartbeats of
    /// all their idle groups.
    /// </summary>
    public const int OwnLog = 4;

    /// <summary>Nodes store their vote twice, and repair corrupt data from their peers.</summary>
    public const int SelfRepair = 5;

    /// <summary>
    /// The same format, for state machines: tables, seeds, records of failed commands, state checks and fragments.
    /// </summary>
    public const int Tables = SelfRepair;

    /// <summary>The same format, for bundles of messages between two processes.</summary>
    public const int Bundles = SelfRepair;

    /// <summary>Rules that keep the fault of one value or handler from spreading.</summary>
    public const int Containment = 6;

    /// <summary>The same format, for the log archive.</summary>
    public const int Archive = Containment;

    /// <summary>Rules that keep stored data from changing its meaning without an error.</summary>
    public const int Integrity = 7;

    /// <summary>Release 0.7: rules by which default settings neither lose nor change data.</summary>
    public const int SafeDefaults = 8;

    /// <summary>The oldest format in which a group runs. Older data is only read (<see cref="ReplayRules"/>).</summary>
    public const int Oldest = Integrity;

    /// <summary>What this version of the library reads.</summary>
    public const int Newest = SafeDefaults;
}

/// <summary>
/// The format by which an entry is applied, and the group's time at that entry (<see cref="GroupClock"/>). Equal on
/// every replica; neither decreases along a log.
/// </summary>
internal readonly record struct LogMoment(int Format, TimeSpan Clock)
{
    /// <summary>Bytes in an entry, on the wire and in the journal, rounded up; none in format 1.</summary>
    public const int Size = 12;

    public static readonly LogMoment First = new(Formats.First, TimeSpan.Zero);

    // Not public, or ToString would print every rule.
    internal ReplayRules Rules => new(Format);
}
