using AkkaRaft.Storage;

namespace AkkaRaft.Journals;

/// <summary>The configuration of a node's two journal actors, for its term and its log.</summary>
internal sealed record JournalOptions
{
    public required string JournalPluginId { get; init; }

    /// <summary>Whether a deletion is cheap and shares the next write's sync, as in the WAL.</summary>
    public bool DeletionIsFree { get; init; }

    /// <summary>The second copy of term and vote; null unless the journals are in the WAL.</summary>
    public VoteFile? Vote { get; init; }

    /// <summary>The maximum size of the entries in one event; a single larger entry is still written.</summary>
    public int MaxEventBytes { get; init; } = 1024 * 1024;

    /// <summary>Tracks whether this process owns both journals. It outlives their restarts.</summary>
    public JournalClaim Claim { get; init; } = new();

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
