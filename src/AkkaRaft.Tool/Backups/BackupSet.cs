using AkkaRaft.Backups;

namespace AkkaRaft.Tool;

/// <summary>One file of a backup, verified.</summary>
internal sealed record VerifiedBackup(string Path, RaftBackup Backup, BackupSetMark? Set);

/// <summary>The files of a backup of several groups: FILE for the first, and FILE+GROUP for the others.</summary>
/// <remarks>No group's name has a plus sign, and a script that knows only FILE keeps working.</remarks>
internal static class BackupSet
{
    public static string FileOf(string first, GroupId other) => $"{first}+{other}";

    /// <summary>Null for a single group.</summary>
    public static BackupSetMark? NewMark(IReadOnlyList<GroupId> groups) =>
        groups.Count > 1 ? new BackupSetMark(Guid.NewGuid().ToString("N"), groups) : null;

    /// <summary>Verifies a file, and the further ones if it is the first of a set.</summary>
    /// <param name="path">The file.</param>
    /// <param name="only">Selects one group of a set. A backup of a single group is taken whatever its name.</param>
    /// <exception cref="RaftBackupException">A file is damaged.</exception>
    /// <exception cref="FormatException">A file or the group is missing, or a file is of another backup.</exception>
    public static List<VerifiedBackup> Verify(string path, GroupId? only)
    {
        var first = Read(path);
        var groups = first.Set?.Groups ?? [];
        var others = groups is [var leading, ..] && leading == first.Backup.Group ? groups.Skip(1) : [];
        if (only is not { } named) return [first, .. others.Select(Other)];
        if (others.Contains(named)) return [Other(named)];
        if (first.Set is null || named == first.Backup.Group) return [first];
        throw new FormatException($"{path} has the group {first.Backup.Group}, and not {named}. The groups of its "
            + $"backup are: {string.Join(", ", groups)}.");

        VerifiedBackup Other(GroupId group)
        {
            var file = FileOf(path, group);
            var other = File.Exists(file) ? Read(file) : null;
            if (other?.Backup.Group == group && other.Set?.Id == first.Set!.Id) return other;
            throw new FormatException($"{path} is a backup of the groups {string.Join(", ", groups)}, but {file} "
                + $"{(other is null ? "is missing" : "is of another backup")}. Put the right file there, or name "
                + "each group's file with its --group.");
        }
    }

    static VerifiedBackup Read(string path)
    {
        using var file = BackupFile.Open(path, CancellationToken.None);
        return new VerifiedBackup(path, file.Header.Describe(file.FileBytes, file.Sha256), file.Header.Set);
    }
}
