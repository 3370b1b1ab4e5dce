using AkkaRaft.Backups;
using Azure.Core;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;

namespace AkkaRaft.Azure;

/// <summary>
/// Scheduled backups and the log archive in a container of Azure Blob Storage. A service needs no code for it: set
/// <c>Backup:Folder</c> to a location as for <see cref="Open(string)"/>.
/// </summary>
/// <remarks>The container must exist. The store lists, reads, writes and deletes its blobs.</remarks>
public sealed class AzureBackupStore : IBackupStore
{
    readonly BlobContainerClient _container;
    readonly string _prefix;
    readonly AzureCalls _calls;
    readonly AzureListing _listing;

    internal AzureBackupStore(string location, AzureAccess access)
    {
        ArgumentNullException.ThrowIfNull(location);
        var parsed = AzureLocation.Parse(location);
        (_container, _prefix) = (access.ContainerAt(parsed), parsed.Prefix);
        Location = $"azure://{parsed.Container}/{_prefix}";
        _calls = new AzureCalls(access.Time);
        _listing = new AzureListing(_container, _prefix, _calls);
    }

    /// <inheritdoc />
    public string Location { get; }

    /// <summary>Opens a store, without accessing it.</summary>
    /// <param name="location">
    /// <c>azure://container/prefix</c> uses the environment variable <c>AZURE_STORAGE_CONNECTION_STRING</c>. With
    /// <c>?account=name</c> or <c>?endpoint=https://host</c>, the store uses the identity that
    /// <c>DefaultAzureCredential</c> finds instead, such as a managed identity.
    /// </param>
    /// <exception cref="FormatException">The location or the connection string is invalid or missing.</exception>
    public static AzureBackupStore Open(string location) => new(location, AzureAccess.OfEnvironment());

    /// <summary>Opens a store with a connection string, without accessing it.</summary>
    /// <param name="location"><c>azure://container/prefix</c>.</param>
    /// <param name="connectionString">That of the storage account, with its key or a shared access signature.</param>
    /// <exception cref="FormatException">The location or the connection string is invalid.</exception>
    public static AzureBackupStore Open(string location, string connectionString)
    {
        ArgumentNullException.ThrowIfNull(connectionString);
        return new(location, new AzureAccess { ConnectionString = connectionString });
    }

    /// <summary>Opens a store with an identity of the application's choice, without accessing it.</summary>
    /// <param name="location"><c>azure://container/prefix?account=name</c>, or with <c>?endpoint=</c>.</param>
    /// <param name="credential">It needs the role Storage Blob Data Contributor.</param>
    /// <exception cref="FormatException">The location is invalid.</exception>
    public static AzureBackupStore Open(string location, TokenCredential credential)
    {
        ArgumentNullException.ThrowIfNull(credential);
        return new(location, new AzureAccess { Identity = () => credential });
    }

    /// <inheritdoc />
    public IAsyncEnumerable<string> List(string prefix, string after, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentNullException.ThrowIfNull(after);
        return _listing.Names(prefix, after, cancellationToken);
    }

    /// <inheritdoc />
    public Task Write(string name, Func<Stream, Task> write, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(write);
        return new AzureUpload(BlobOf(name), _calls, cancellationToken).Run(write);
    }

    /// <inheritdoc />
    public async Task<Stream> Read(string name, CancellationToken cancellationToken)
    {
        try
        {
            var response = await _calls.Run(
                silence => BlobOf(name).DownloadStreamingAsync(cancellationToken: silence.Token), cancellationToken)
                .NoContext();
            return new StoreDownload(response.Value.Content, response.Value, _calls);
        }
        catch (FileNotFoundException)
        {
            throw new FileNotFoundException($"There is no file {Location}{name}.", name);
        }
    }

    /// <inheritdoc />
    public Task Delete(string name, CancellationToken cancellationToken) => _calls.Delete(
        // Azure refuses to delete a blob without its snapshots, which would stop retention.
        silence => BlobOf(name).DeleteAsync(DeleteSnapshotsOption.IncludeSnapshots, cancellationToken: silence.Token),
        cancellationToken);

    BlockBlobClient BlobOf(string name) => _container.GetBlockBlobClient(_prefix + name);
}
