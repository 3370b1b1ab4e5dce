using AkkaRaft.Backups;

namespace AkkaRaft;

/// <summary>Opens an <see cref="IBackupStore"/> by its location.</summary>
public static class BackupStore
{
    // The types are loaded by name, so that only an application with the package has the service's SDK.
    static readonly Provider[] Providers =
    [
        new("s3://", "S3 storage", "AkkaRaft.S3", "S3BackupStore"),
        new("azure://", "Azure Blob Storage", "AkkaRaft.Azure", "AzureBackupStore"),
    ];

    /// <summary>Opens a store, without accessing it.</summary>
    /// <param name="location">A folder; <c>s3://bucket/prefix</c>, which needs the package AkkaRaft.S3; or
    /// <c>azure://container/prefix</c>, which needs AkkaRaft.Azure.</param>
    /// <exception cref="FormatException">The location is invalid, or its package is missing.</exception>
    public static IBackupStore Open(string location)
    {
        ArgumentNullException.ThrowIfNull(location);
        if (string.IsNullOrWhiteSpace(location))
            throw new FormatException("No location was given. Name the backups' folder, s3://bucket/prefix or "
                + "azure://container/prefix.");
        // It would be taken for a folder or a prefix, and each log would have the secret.
        if (location.Contains("AccountKey=", StringComparison.OrdinalIgnoreCase)
            || location.Contains("SharedAccessSignature=", StringComparison.OrdinalIgnoreCase))
            throw new FormatException("The location must not contain a connection string. Write "
                + "azure://container/prefix, and set the environment variable AZURE_STORAGE_CONNECTION_STRING.");
        if (!IsUrl(location)) return new FolderStore(Path.GetFullPath(location));
        var provider = ProviderOf(location)
            ?? throw new FormatException("The location must be a folder, or begin with s3:// or azure://.");
        var type = Type.GetType($"{provider.Package}.{provider.Class}, {provider.Package}")
            ?? throw new FormatException(
                $"{provider.Name} needs the package {provider.Package}. Add it to the application.");
        return type.GetMethod(nameof(Open), [typeof(string)])!.CreateDelegate<Func<string, IBackupStore>>()(location);
    }

    /// <summary>Keeps a location from being taken for a relative path, such as a folder named "s3:".</summary>
    internal static void RequireLocal(string path)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        if (ProviderOf(path) is { } provider)
            throw new RaftBackupException($"A backup file must be local, and not at an {provider.Scheme} location. "
                + "Nothing was done. The command fold writes a local file from the backups there.",
                RaftBackupFailure.Unreadable);
    }

    internal static bool IsUrl(string location) => location.Contains("://", StringComparison.Ordinal);

    static Provider? ProviderOf(string location) =>
        Array.Find(Providers, provider => location.StartsWith(provider.Scheme, StringComparison.OrdinalIgnoreCase));

    sealed record Provider(string Scheme, string Name, string Package, string Class);
}
