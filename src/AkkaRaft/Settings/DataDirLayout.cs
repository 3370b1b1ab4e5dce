namespace AkkaRaft.Settings;

/// <summary>The paths below <c>data-dir</c> that both storage and the validation of settings need.</summary>
internal static class DataDirLayout
{
    /// <summary>Exists in a group's folder from the node's first start.</summary>
    public const string JournalFileName = "journal.db";

    public static string FolderOf(string dataDir, GroupId group)
    {
        // A group may be called "..".
        var name = group.Value.Trim('.').Length == 0 ? $"_{group.Value}_" : group.Value;
        return Path.Combine(Path.GetFullPath(dataDir), name);
    }

    /// <summary>False only if the group certainly has no data there. Opening the folder reports any error.</summary>
    public static bool MayHaveData(string dataDir, GroupId group)
    {
        try
        {
            File.GetAttributes(Path.Combine(FolderOf(dataDir, group), JournalFileName));
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return failure is not (FileNotFoundException or DirectoryNotFoundException or PathTooLongException);
        }
    }
}
