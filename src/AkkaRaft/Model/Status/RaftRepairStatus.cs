namespace AkkaRaft;

/// <summary>Corrupt data that a node has found, and the repair in progress.</summary>
internal sealed record RaftRepairStatus
{
    /// <summary>No corruption was found, and no repair is in progress.</summary>
    public static readonly RaftRepairStatus None = new();

    /// <summary>
    /// Whether the node has lost part of its log and is getting it from a leader. Until its log reaches its vote floor,
    /// the last entry that it may have acknowledged, it does not campaign and votes only for logs that do.
    /// </summary>
    public bool IsRepairingLog => FloorTerm is not null;

    /// <summary>The term of the vote floor; null unless <see cref="IsRepairingLog"/>.</summary>
    public Term? FloorTerm { get; init; }

    /// <summary>
    /// The index of the vote floor. Null also if the end of the lost log is unknown: then the node may have
    /// acknowledged any entry of <see cref="FloorTerm"/>.
    /// </summary>
    public LogIndex? FloorIndex { get; init; }

    /// <summary>Whether a leader has confirmed that it knows of the loss.</summary>
    public bool IsLeaderInformed { get; init; }

    /// <summary>Whether the snapshot on disk is corrupt, and the node is replacing it from memory.</summary>
    public bool IsReplacingSnapshot { get; init; }

    /// <summary>How often the node has found corrupt or unreadable data since it started.</summary>
    public long Faults { get; init; }

    /// <summary>What it found last, or null. At most 2,000 characters.</summary>
    public string? LastFault { get; init; }

    internal VoteFloor? Floor => FloorTerm is not { } term ? null
        : FloorIndex is { } index ? new VoteFloor(new EntryId(index, term))
        : VoteFloor.Open(term);

    /// <summary>One line for logs.</summary>
    public override string ToString() => LogText.Of(this);
}
