using System.Runtime.CompilerServices;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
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

    /// <summary>Creates a store on a client that the application has configured, and disposes of.</summary>
    /// <param name="client">It needs the rights to list, get, put and delete objects, and to abort uploads.</param>
    /// <param name="bucket">A bucket that exists.</param>
    /// <param name="prefix">A folder in it; empty for none.</param>
    public S3BackupStore(IAmazonS3 client, string bucket, string prefix = "")
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrWhiteSpace(bucket);
        ArgumentNullException.ThrowIfNull(prefix);
        (_client, _bucket, _prefix) = (client, bucket, prefix.Trim('/') is { Length: > 0 } folder ? $"{folder}/" : "");
    }

    /// <inheritdoc />
    public string Location => $"s3://{_bucket}/{_prefix}";

    /// <summary>Opens a store, without accessing it.</summary>
    /// <remarks>
    /// The credentials are those of the environment variables <c>AWS_ACCESS_KEY_ID</c> and
    /// <c>AWS_SECRET_ACCESS_KEY</c>. Only for AWS itself they may be missing; the SDK then finds a profile or a role.
    /// </remarks>
    /// <param name="location"><c>s3://bucket/prefix?region=eu-west-1</c> for AWS, or
    /// <c>s3://bucket/prefix?endpoint=https://host:port</c>. The variables <c>AWS_REGION</c> and
    /// <c>AWS_ENDPOINT_URL</c> can replace the parameters.</param>
    /// <exception cref="FormatException">The location is invalid, or credentials are missing.</exception>
    public static S3BackupStore Open(string location) => OpenWith(location, Environment.GetEnvironmentVariable);

    internal static S3BackupStore OpenWith(string location, Func<string, string?> variable)
    {
        var parsed = S3Location.Parse(location, variable);
        return new S3BackupStore(parsed.CreateClient(variable), parsed.Bucket, parsed.Prefix);
    }

    /// <inheritdoc />
    public async IAsyncEnumerable<string> List(string prefix, string after,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(after);
        var request = new ListObjectsV2Request
        {
            BucketName = _bucket, Prefix = _prefix + prefix, Delimiter = "/",
            StartAfter = after.Length == 0 ? null : _prefix + after,
        };
        do
        {
            var page = await Call(() => _client.ListObjectsV2Async(request, cancellationToken), cancellationToken)
                .NoContext();
            var keys = (page.S3Objects ?? []).Select(file => file.Key).Concat(page.CommonPrefixes ?? []);
            foreach (var key in keys.Order(StringComparer.Ordinal)) yield return key[_prefix.Length..];
            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (request.ContinuationToken is not null);
    }

    /// <inheritdoc />
    public async Task Write(string name, Func<Stream, Task> write, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(write);
        var upload = new S3Upload(_client, _bucket, _prefix + name, cancellationToken);
        await using var closing = upload.NoContext();
        await write(new SinkStream((bytes, _) => upload.Add(bytes))).NoContext();
        await upload.Complete().NoContext();
    }

    /// <inheritdoc />
    public async Task<Stream> Read(string name, CancellationToken cancellationToken) => new S3Download(
        await Call(() => _client.GetObjectAsync(_bucket, _prefix + name, cancellationToken), cancellationToken)
            .NoContext());

    /// <inheritdoc />
    public Task Delete(string name, CancellationToken cancellationToken) =>
        Call(() => _client.DeleteObjectAsync(_bucket, _prefix + name, cancellationToken), cancellationToken);

    /// <summary>Turns the SDK's failures into those of an <see cref="IBackupStore"/>.</summary>
    internal static async Task<T> Call<T>(Func<Task<T>> call, CancellationToken cancellation)
    {
        try
        {
            return await call().NoContext();
        }
        catch (AmazonS3Exception missing) when (missing.ErrorCode == "NoSuchKey")
        {
            throw new FileNotFoundException(missing.Message, missing);
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested && failure is AmazonServiceException
            or AmazonClientException or HttpRequestException or TimeoutException or OperationCanceledException)
        {
            throw new IOException(failure is AmazonServiceException { ErrorCode: { Length: > 0 } code }
                ? $"S3 answers {code}: {failure.Message}"
                : $"S3 cannot be reached: {failure.Message}", failure);
        }
    }
}
