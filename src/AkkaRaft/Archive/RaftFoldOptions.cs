using System.ComponentModel;

namespace AkkaRaft;

/// <summary>Options of <see cref="RaftArchive.Fold"/>.</summary>
public sealed record RaftFoldOptions
{
    /// <summary>
    /// The settings of the group's nodes. Only <see cref="RaftSettings.TableStore"/>,
    /// <see cref="RaftSettings.OnHandlerError"/> and the payload types have an effect.
    /// </summary>
    public RaftSettings Settings { get; init; } = RaftSettings.Default;

    /// <summary>Whether the result may replace a file. Default: false.</summary>
    public bool Overwrite { get; init; }

    /// <summary>
    /// Whether to accept a state that differs from the group's at a state check, and a command that throws although the
    /// log records no failure. Default: false.
    /// </summary>
    public bool AcceptChangedReplay { get; init; }

    /// <summary>Gets the progress of each step.</summary>
    public IProgress<RaftFoldProgress>? Progress { get; init; }
}

/// <summary>The progress of <see cref="RaftArchive.Fold"/>.</summary>
/// <param name="Step">What it is doing, such as "applying entries".</param>
/// <param name="Done">The bytes or entries of that step that are done.</param>
/// <param name="Total">All of them.</param>
public readonly record struct RaftFoldProgress(string Step, long Done, long Total);

/// <summary>The result of <see cref="RaftArchive.Fold"/>.</summary>
/// <param name="Backup">The file that was written.</param>
/// <param name="Base">The name of the backup in the store to which entries were applied.</param>
/// <param name="Warnings">What an operator should know before using the file; usually nothing.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftFoldResult(RaftBackup Backup, string Base, IReadOnlyList<string> Warnings) : IPortableData
{
    /// <summary>The result in one line, without the warnings.</summary>
    public override string ToString() => $"group {Backup.Group} of cluster {Backup.Cluster} after entry "
        + Backup.LastEntry.Index + (Backup.LastEntryTime is { } last ? $" of {RaftArchiveRange.TextOf(last)}" : "")
        + $", from {Base}; {Backup.FileBytes} bytes, SHA-256 {Backup.Sha256}";
}
