namespace AkkaRaft.Hosting;

/// <summary>Scheduled backups of a group. The node that leads at the time writes and verifies each one.</summary>
public sealed class RaftBackupScheduleOptions
{
    /// <summary>
    /// The folder for the backups, ideally on separate storage that all nodes share. Default: no backups.
    /// </summary>
    public string? Folder { get; set; }

    /// <summary>A cron expression in UTC, of five fields, or six with seconds. Default <c>@daily</c>.</summary>
    public string? Schedule { get; set; }

    /// <summary>How many backups of this cluster and group stay in the folder. Default 7.</summary>
    public int? Keep { get; set; }
}
