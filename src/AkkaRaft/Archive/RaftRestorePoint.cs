namespace AkkaRaft;

/// <summary>The point in a group's log whose state a <see cref="RaftArchive"/> restores.</summary>
public sealed record RaftRestorePoint : IPortableData
{
    RaftRestorePoint() { }

    /// <summary>The last archived entry.</summary>
    public static RaftRestorePoint Latest { get; } = new();

    /// <summary>The <see cref="RaftArchiveRange.Chain"/>; needed only if several have the point.</summary>
    public string? Chain { get; init; }

    internal long? Index { get; private init; }

    internal DateTimeOffset? Time { get; private init; }

    /// <summary>The state after the entry with this index.</summary>
    public static RaftRestorePoint At(LogIndex index) => new() { Index = index.Value };

    /// <summary>The state after all entries up to this time, by the leaders' clocks.</summary>
    public static RaftRestorePoint At(DateTimeOffset time) => new() { Time = time };

    /// <summary>The point in words.</summary>
    public override string ToString() => (Index is { } index ? $"index {index}"
        : Time is { } time ? RaftArchiveRange.TextOf(time) : "the latest entry")
        + (Chain is null ? "" : $" of chain {Chain}");
}
