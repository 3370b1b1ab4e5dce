using System.Runtime.CompilerServices;
using Amazon.S3;
using AkkaRaft.Backups;

namespace AkkaRaft.S3;

/// <summary>
/// Scheduled backups and the log archive in an S3 bucket. A service needs no code for it: set <c>Backup:Folder</c> to a
/// location as for <see cref="Open(string)"/>.
/// </summary>
public sealed class S3BackupStore : IBackupStore
{
    readonly IAmazonS3 _client;
    readonly string _bucket;
    readonly string _prefix;
    readonly S3Listing _listing;
    readonly S3Calls _calls;

    /// <summary>Creates a store on a client that the application has configured, and disposes of.</summary>
    /// <param name="client">It needs the rights to list, get, put and delete objects, and to abort uploads.</param>
    /// <param name="bucket">A bucket that exists.</param>
    /// <param name="prefix">A folder in it; empty for none.</param>
    /// <exception cref="FormatException">The prefix has two slashes in a row.</exception>
    public S3BackupStore(IAmazonS3 client, string bucket, string prefix = "")
        : this(client, bucket, prefix, TimeProvider.System)
    {
    }

    S3BackupStore(IAmazonS3 client, string bucket, string prefix, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrWhiteSpace(bucket);
        ArgumentNullException.ThrowIfNull(prefix);
        (_client, _bucket, _prefix) = (client, bucket, StorePrefix.Of(prefix, "S3"));
        _calls = new S3Calls(time);
        _listing = new S3Listing(client, bucket, _prefix, _calls);
    }

    /// <inheritdoc />
    public string Location => $"s3://{_bucket}/{_prefix}";

    /// <summary>Opens a store, without accessing it.</summary>
    /// <remarks>
    /// The credentials are those of the environment variables <c>AWS_ACCESS_KEY_ID</c> and
    /// <c>AWS_SECRET_ACCESS_KEY</c>. They may be missing for AWS itself, or if <c>AWS_WEB_IDENTITY_TOKEN_FILE</c> is
    /// set; the SDK then finds a profile or a role.
    /// </remarks>
    /// <param name="location"><c>s3://bucket/prefix?region=eu-west-1</c> for AWS, or
    /// <c>s3://bucket/prefix?endpoint=https://host:port</c>. The variables <c>AWS_REGION</c> and
    /// <c>AWS_ENDPOINT_URL</c> can replace the parameters.</param>
    /// <exception cref="FormatException">The location is invalid, or credentials are missing.</exception>
    public static S3BackupStore Open(string location) => OpenWith(location, Environment.GetEnvironmentVariable);

    internal static S3BackupStore OpenWith(string location, Func<string, string?> variable, TimeProvider? time = null)
    {
        var parsed = S3Location.Parse(location, variable);
        return new S3BackupStore(parsed.CreateClient(variable), parsed.Bucket, parsed.Prefix,
            time ?? TimeProvider.System);
    }

    /// <inheritdoc />
    public async IAsyncEnumerable<string> List(string prefix, string after,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(after);
        await foreach (var name in _listing.Names(prefix, after, cancellationToken).NoContext()) yield return name;
    }

    /// <inheritdoc />
    public async Task Write(string name, Func<Stream, Task> write, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(write);
        var upload = new S3Upload(_client, _bucket, _prefix + name, _calls, cancellationToken);
        await using var closing = upload.NoContext();
        await upload.Run(write).NoContext();
    }

    /// <inheritdoc />
    public async Task<Stream> Read(string name, CancellationToken cancellationToken)
    {
        try
        {
            var response = await _calls.Run(silence => _client.GetObjectAsync(_bucket, _prefix + name, silence.Token),
                cancellationToken).NoContext();
            // A copy tool may have given an object a wrong content type, but an object has an ETag.
            if (!string.IsNullOrEmpty(response.ETag)
                || response.Headers.ContentType?.StartsWith("text/html", StringComparison.OrdinalIgnoreCase) != true)
                return new StoreDownload(response.ResponseStream, response, _calls);
            response.Dispose();
            throw S3Calls.NotS3("its response is a web page");
        }
        catch (FileNotFoundException missing)
        {
            throw new FileNotFoundException($"There is no file {Location}{name}.", name, missing.InnerException);
        }
    }

    /// <inheritdoc />
    public Task Delete(string name, CancellationToken cancellationToken) =>
        _calls.Delete(silence => _client.DeleteObjectAsync(_bucket, _prefix + name, silence.Token), cancellationToken);
}
