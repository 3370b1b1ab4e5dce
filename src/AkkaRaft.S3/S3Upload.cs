using Amazon.S3;
using Amazon.S3.Model;

namespace AkkaRaft.S3;

/// <summary>
/// Uploads one object: in one request if it is small, and otherwise in parts, with one part in memory. The server
/// verifies each request by the SHA-256 in its signature.
/// </summary>
internal sealed class S3Upload(IAmazonS3 client, string bucket, string key, CancellationToken cancellation)
    : IAsyncDisposable
{
    /// <summary>Larger than a segment. Parts grow by this every 1,000, so the 10,000 of S3 hold 850 GiB.</summary>
    public const int PartBytes = 16 * 1024 * 1024;

    readonly MemoryStream _part = new();
    readonly List<PartETag> _parts = [];
    string? _uploadId;

    int Limit => PartBytes * (1 + (_parts.Count / 1000));

    public async ValueTask Add(ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (_part.Length == Limit) await SendPart().NoContext();
            var length = (int)Math.Min(bytes.Length, Limit - _part.Length);
            _part.Write(bytes.Span[..length]);
            bytes = bytes[length..];
        }
    }

    public async Task Complete()
    {
        if (_uploadId is null)
        {
            _part.Position = 0;
            await Call(() => client.PutObjectAsync(new PutObjectRequest
            {
                BucketName = bucket, Key = key, InputStream = _part, AutoCloseStream = false, UseChunkEncoding = false,
            }, cancellation)).NoContext();
            return;
        }

        await SendPart().NoContext();
        await Call(() => client.CompleteMultipartUploadAsync(new CompleteMultipartUploadRequest
            { BucketName = bucket, Key = key, UploadId = _uploadId, PartETags = _parts }, cancellation)).NoContext();
        _uploadId = null;
    }

    /// <summary>Frees the parts of an incomplete upload. If that fails too, only a lifecycle rule does.</summary>
    public async ValueTask DisposeAsync()
    {
        await _part.DisposeAsync().NoContext();
        if (_uploadId is null) return;
        Task abort = client.AbortMultipartUploadAsync(bucket, key, _uploadId, CancellationToken.None);
        await abort.NoContext(ConfigureAwaitOptions.SuppressThrowing);
    }

    async Task SendPart()
    {
        _uploadId ??= (await Call(() => client.InitiateMultipartUploadAsync(bucket, key, cancellation)).NoContext())
            .UploadId;
        _part.Position = 0;
        var sent = await Call(() => client.UploadPartAsync(new UploadPartRequest
        {
            BucketName = bucket, Key = key, UploadId = _uploadId, PartNumber = _parts.Count + 1, InputStream = _part,
            UseChunkEncoding = false,
        }, cancellation)).NoContext();
        _parts.Add(new PartETag(_parts.Count + 1, sent.ETag));
        _part.SetLength(0);
    }

    Task<T> Call<T>(Func<Task<T>> call) => S3BackupStore.Call(call, cancellation);
}
