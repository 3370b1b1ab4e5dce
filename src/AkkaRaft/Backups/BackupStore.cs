using AkkaRaft.Backups;

namespace AkkaRaft;

/// <summary>Opens an <see cref="IBackupStore"/> by its location.</summary>
public static class BackupStore
{
    const string S3Store = "AkkaRaft.S3.S3BackupStore, AkkaRaft.S3";

    /// <summary>Opens a store, without accessing it.</summary>
    /// <param name="location">A folder, or <c>s3://bucket/prefix</c>, which needs the package AkkaRaft.S3.</param>
    /// <exception cref="FormatException">The location is invalid, or its package is missing.</exception>
    public static IBackupStore Open(string location)
    {
        ArgumentNullException.ThrowIfNull(location);
        if (string.IsNullOrWhiteSpace(location))
            throw new FormatException("No location was given. Name the backups' folder, or s3://bucket/prefix.");
        if (!IsUrl(location)) return new FolderStore(Path.GetFullPath(location));
        if (!location.StartsWith("s3://", StringComparison.OrdinalIgnoreCase))
            throw new FormatException("The location must be a folder, or begin with s3://.");
        var type = Type.GetType(S3Store)
            ?? throw new FormatException("S3 storage needs the package AkkaRaft.S3. Add it to the application.");
        return type.GetMethod(nameof(Open), [typeof(string)])!.CreateDelegate<Func<string, IBackupStore>>()(location);
    }

    /// <summary>Keeps a location from being taken for a relative path, such as a folder named "s3:".</summary>
    internal static void RequireLocal(string path)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        if (path.StartsWith("s3://", StringComparison.OrdinalIgnoreCase))
            throw new RaftBackupException("A backup file must be local, and not at an s3:// location. Nothing was "
                + "done. The command fold writes a local file from the backups there.", RaftBackupFailure.Unreadable);
    }

    internal static bool IsUrl(string location) => location.Contains("://", StringComparison.Ordinal);
}
