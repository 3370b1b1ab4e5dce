namespace AkkaRaft.Settings;

/// <summary>The values in <see cref="RaftSettings"/> that have no key, because no user needs to choose them.</summary>
internal sealed record InternalSettings
{
    /// <summary>Akka.Remote's <c>maximum-frame-size</c>. A node or client learns the real one at its start.</summary>
    public long FrameBytes { get; init; } = 128_000;

    /// <summary>A host's timeout for this group's own client. HOCON has only one for the whole system.</summary>
    public TimeSpan? RequestTimeout { get; init; }

    /// <summary>Allows Akka's in-memory journal, for a group that is meant to end with its process.</summary>
    public bool AllowInMemoryJournal { get; init; }

    /// <summary>The interval between handshakes with an unreachable peer.</summary>
    /// <remarks>It depends on no setting, because a node judges the silence of its peers by its own value.</remarks>
    public TimeSpan GreetingInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A snapshot's bytes in one read or write of the store.</summary>
    public int SnapshotStoreChunkBytes { get; init; } = 1024 * 1024;

    /// <summary>The most entries of one slice of index work. At their default size, that is half of a batch.</summary>
    public int IndexSliceEntries { get; init; } = 8;

    /// <summary>For tests: replaces the derived <see cref="RaftSettings.SnapshotChunkBytes"/>.</summary>
    public int? SnapshotChunkBytes { get; init; }

    /// <summary>For tests: replaces the derived <see cref="RaftSettings.AppendMaxBytes"/>.</summary>
    public int? AppendMaxBytes { get; init; }

    /// <summary>For tests: replaces the derived <see cref="RaftSettings.TickInterval"/>.</summary>
    public TimeSpan? TickInterval { get; init; }

    /// <summary>The most read sets of watched queries that a node keeps.</summary>
    public int MaxReadSets { get; init; } = 100_000;
}
