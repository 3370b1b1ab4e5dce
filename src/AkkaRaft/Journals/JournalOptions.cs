using AkkaRaft.Storage;

namespace AkkaRaft.Journals;

internal sealed record JournalOptions
{
    public required string JournalPluginId { get; init; }

    /// <summary>Whether a deletion costs nothing and shares the next write's sync.</summary>
    public bool DeletesBeside { get; init; }

    /// <summary>Null unless the journals are in the write-ahead log.</summary>
    public VoteFile? Vote { get; init; }

    /// <summary>Most bytes of entries in one event; a larger single entry is still written.</summary>
    public int MaxEventBytes { get; init; } = 1024 * 1024;

    /// <summary>For tests: limits the confirmed bytes; 0 for no limit.</summary>
    public long BytesPerSecond { get; init; }

    /// <summary>One for both journals, as long as the process runs.</summary>
    public JournalClaim Claim { get; init; } = new();

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
