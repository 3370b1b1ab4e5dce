using AkkaRaft.Backups;

namespace AkkaRaft;

/// <summary>The description of a backup file.</summary>
public sealed record RaftBackup
{
    /// <summary>The version of the file's format.</summary>
    public required int FormatVersion { get; init; }

    /// <summary>The cluster of the backup.</summary>
    public required ClusterId Cluster { get; init; }

    /// <summary>The group of the backup.</summary>
    public required GroupId Group { get; init; }

    /// <summary>The node that sent the snapshot.</summary>
    public required NodeId Node { get; init; }

    /// <summary>The last entry in the backup.</summary>
    public required EntryId LastEntry { get; init; }

    /// <summary>The leader's clock at that entry; null if the node no longer had it.</summary>
    public DateTimeOffset? LastEntryTime { get; init; }

    /// <summary>The members at that entry. A restore specifies its own members.</summary>
    public required RaftConfiguration Configuration { get; init; }

    /// <summary>Size of the state machine's state and the sessions.</summary>
    public required long StateBytes { get; init; }

    /// <summary>When the backup was made, by the client's clock.</summary>
    public required DateTimeOffset MadeAt { get; init; }

    /// <summary>The version of AkkaRaft that wrote it.</summary>
    public required string LibraryVersion { get; init; }

    /// <summary>Size of the whole file.</summary>
    public required long FileBytes { get; init; }

    /// <summary>SHA-256 of the whole file, as <c>sha256sum</c> prints it.</summary>
    public required string Sha256 { get; init; }

    /// <summary>Verifies a backup file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="cancellationToken">Cancels the reading.</param>
    /// <returns>Its description.</returns>
    /// <exception cref="RaftBackupException">The file is not a backup, or is of a newer version, corrupt or
    /// unreadable.</exception>
    public static RaftBackup Verify(string path, CancellationToken cancellationToken = default)
    {
        using var file = BackupFile.Open(path, cancellationToken);
        return file.Header.Describe(file.FileBytes, file.Sha256);
    }
}
