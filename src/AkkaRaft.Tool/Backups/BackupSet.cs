namespace AkkaRaft.Tool;

/// <summary>Names the files of a backup of several groups: FILE for the first, and FILE+GROUP for the others.</summary>
/// <remarks>No group's name has a plus sign, and a script that knows only FILE keeps working.</remarks>
internal static class BackupSet
{
    public static string FileOf(string first, GroupId other) => $"{first}+{other}";

    /// <summary>The files of the other groups beside the first one.</summary>
    public static List<string> OthersOf(string first)
    {
        var (folder, prefix) = (Path.GetDirectoryName(Path.GetFullPath(first))!, $"{Path.GetFileName(first)}+");
        return !Directory.Exists(folder) ? [] : [.. Directory.EnumerateFiles(folder).Select(Path.GetFileName)
            .Where(name => name!.StartsWith(prefix, StringComparison.Ordinal))
            .Select(name => first + name![(prefix.Length - 1)..]).Where(MayBeOther).Order(StringComparer.Ordinal)];
    }

    /// <summary>Whether the file has the name that a backup of several groups gives it.</summary>
    public static bool IsOther(string file, GroupId group) => file.EndsWith($"+{group}", StringComparison.Ordinal);

    // A further extension marks an unfinished file, a copy or a checksum. Any other damaged file counts, so that its
    // group does not silently start empty.
    static bool MayBeOther(string file)
    {
        try
        {
            using var stream = File.OpenRead(file);
            return IsOther(file, Backups.BackupFile.ReadHeader(stream, file).Group);
        }
        catch (Exception unreadable) when (unreadable is RaftBackupException or IOException
            or UnauthorizedAccessException)
        {
            return !file[file.LastIndexOf('+')..].Contains('.', StringComparison.Ordinal);
        }
    }
}
