namespace AkkaRaft.Archive;

/// <summary>The settings of a group's scheduled backups and log archive.</summary>
/// <param name="Store">Where they go.</param>
/// <param name="After">The first scheduled time after a given one.</param>
/// <param name="Keep">How many scheduled backups stay.</param>
internal sealed record BackupPlan(IBackupStore Store, Func<DateTimeOffset, DateTimeOffset> After, int Keep)
{
    /// <summary>A file dated further ahead came from a wrong clock, and must not delay the schedule.</summary>
    public static readonly TimeSpan MaxSkew = TimeSpan.FromMinutes(5);

    /// <inheritdoc cref="CoreOptions.ArchiveBytes" />
    public long ArchiveBytes { get; init; }

    /// <summary>The pause after a segment, and so about the most that a total loss loses.</summary>
    public TimeSpan SegmentInterval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How often a node checks whether a backup is due.</summary>
    public TimeSpan CheckInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How often a node lists the store while no backup is due. A cloud charges for each listing.</summary>
    public TimeSpan ListingInterval => 12 * CheckInterval;

    /// <summary>The pause after a failed backup.</summary>
    public TimeSpan RetryAfter { get; init; } = TimeSpan.FromMinutes(1);
}
