namespace AkkaRaft.Dashboard.Watching;

// The JSON that page.js reads. Times are milliseconds, null is unknown.

internal sealed record GroupData(string Id, string Cluster, string Group)
{
    public bool IsWell { get; init; }

    /// <summary>Null if nobody answers, if only the leader does not, or if there are two clusters.</summary>
    public bool? CanWrite { get; init; }

    public string? Leader { get; init; }

    public long? Term { get; init; }

    /// <summary>The version of the state machine that the group uses.</summary>
    public int? MachineVersion { get; init; }

    /// <summary>What an upgrade waits for, as the leader reports it.</summary>
    public IReadOnlyList<string> HeldUp { get; init; } = [];

    public RaftActionStatus? Actions { get; init; }

    public string Verdict { get; init; } = "";

    public IReadOnlyList<FindingData> Findings { get; init; } = [];

    public IReadOnlyList<NodeData> Nodes { get; init; } = [];

    /// <summary>Null in a stream: the same as before.</summary>
    public IReadOnlyList<EventData>? Events { get; init; } = [];

    /// <summary>In a stream only what is new.</summary>
    public IReadOnlyList<TrafficData> Traffic { get; init; } = [];

    public IReadOnlyList<TableData> Tables { get; init; } = [];
}

internal sealed record TableData(string Title, IReadOnlyList<string> Columns)
{
    public IReadOnlyList<IReadOnlyList<string>> Rows { get; init; } = [];

    public bool HasMore { get; init; }

    /// <summary>Null if the rows were never read.</summary>
    public DateTime? ReadAt { get; init; }

    /// <summary>Why the last attempt failed; the rows are then older.</summary>
    public string? Trouble { get; init; }
}

internal sealed record FindingData(string What, string? Todo, IReadOnlyList<EvidenceData> Evidence);

internal sealed record EvidenceData(string Node, string Fact);

internal sealed record NodeData(string Node, string Address, bool Answers)
{
    public string? Role { get; init; }

    public long? Term { get; init; }

    public bool? IsVoter { get; init; }

    public long? Commit { get; init; }

    public long? Applied { get; init; }

    /// <summary>Entries that the leader has committed and it has not stored.</summary>
    public long? Lag { get; init; }

    /// <summary>Since the leader last heard from it; without a leader, since any node did.</summary>
    public double? HeardAgoMs { get; init; }

    public string? Release { get; init; }

    /// <summary>The newest version of its state machine.</summary>
    public int? MachineVersion { get; init; }

    public int? Format { get; init; }

    public double? UptimeMs { get; init; }

    public DiskData? Disk { get; init; }

    public SnapshotData? Snapshot { get; init; }

    /// <summary>Its pending entries and reads.</summary>
    public long? Pending { get; init; }

    public string? WhyStopped { get; init; }

    /// <summary>For a silent node: why it had stopped, or how its storage failed, in its last answer.</summary>
    public string? LastFailure { get; init; }

    /// <summary>Null unless it has found corrupt data, or repairs some.</summary>
    public RepairData? Repair { get; init; }
}

internal sealed record RepairData(bool IsInProgress, string Text);

internal sealed record DiskData(double MeanMs, double MaxMs, double? WritingForMs, string? Trouble);

internal sealed record SnapshotData(long? Last, long Bytes, string? Trouble);

internal sealed record EventData(DateTime At, string Node, string Kind, string Text)
{
    /// <summary>Only where the node has found a leader.</summary>
    public string? Leader { get; init; }

    public long? Term { get; init; }
}

/// <summary>Rates and latencies of the leader's commands. Those that found no leader are in none of these
/// numbers.</summary>
internal sealed record TrafficData(DateTime At, double WritesPerSecond, double? P50Ms, double? P99Ms,
    double RefusedPerSecond, double UnknownPerSecond);
