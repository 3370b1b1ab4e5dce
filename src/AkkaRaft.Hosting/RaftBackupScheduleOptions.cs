namespace AkkaRaft.Hosting;

/// <summary>Scheduled backups of a group. The node that leads at the time writes and verifies each one.</summary>
public sealed class RaftBackupScheduleOptions
{
    /// <summary>
    /// The folder for the backups, ideally on separate storage that all nodes share. Or <c>s3://bucket/prefix</c>, with
    /// the package AkkaRaft.S3; or <c>azure://container/prefix</c>, with AkkaRaft.Azure; or the key of an
    /// <see cref="IBackupStore"/> among the services. Default: no backups.
    /// </summary>
    public string? Folder { get; set; }

    /// <summary>A cron expression in UTC, of five fields, or six with seconds. Default <c>@daily</c>.</summary>
    public string? Schedule { get; set; }

    /// <summary>How many backups of this cluster and group stay in the folder. Default 7.</summary>
    public int? Keep { get; set; }

    /// <summary>
    /// Whether the leader also archives the log there, so that any point since the oldest backup can be restored. All
    /// nodes must share the folder. Default false.
    /// </summary>
    public bool? Archive { get; set; }

    /// <summary>
    /// The most log that a node keeps, in memory and on disk, while the archive lags. Beyond that the archive gets a
    /// gap, and continues from a new backup. Default 128 MiB.
    /// </summary>
    public long? ArchiveMaxBytes { get; set; }
}
