using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;

namespace AkkaRaft.S3;

/// <summary>
/// Uploads one object: in one request if it is small, and otherwise in parts, with one part in memory. The server
/// verifies each request by its Content-MD5, without which a bucket with Object Lock refuses the upload.
/// </summary>
internal sealed class S3Upload(
    IAmazonS3 client, string bucket, string key, TimeProvider time, CancellationToken cancellation) : IAsyncDisposable
{
    /// <summary>The smallest part. It is larger than a segment.</summary>
    public const int PartBytes = 16 * 1024 * 1024;

    const int MaxParts = 10_000;

    /// <summary>
    /// S3 may send only spaces for minutes while it joins the parts. A client of the application hides them, so they
    /// cannot be told from silence.
    /// </summary>
    static readonly TimeSpan LongestCompletion = TimeSpan.FromMinutes(30);

    readonly MemoryStream _part = new();
    readonly List<PartETag> _parts = [];
    string? _uploadId;
    int _partBytes = PartBytes;
    bool _hasLength;

    /// <summary>
    /// Chooses the size of the parts for an object of this length. They cannot grow during the upload, because
    /// Cloudflare R2 requires the same size of all parts but the last.
    /// </summary>
    public void Expect(long length)
    {
        _hasLength = true;
        if (_parts.Count == 0) _partBytes = (int)Math.Clamp((length / MaxParts) + 1, _partBytes, Array.MaxLength);
    }

    public async ValueTask Add(ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (_part.Length == _partBytes) await SendPart().NoContext();
            var length = (int)Math.Min(bytes.Length, _partBytes - _part.Length);
            _part.Write(bytes.Span[..length]);
            bytes = bytes[length..];
        }
    }

    public async Task Complete()
    {
        if (_uploadId is null)
        {
            var put = await Call(silence => client.PutObjectAsync(new PutObjectRequest
            {
                BucketName = bucket, Key = key, InputStream = silence.Body(_part), UseChunkEncoding = false,
                MD5Digest = Digest(),
            }, silence.Token)).NoContext();
            _ = Confirmed(put.ETag);
            return;
        }

        await SendPart().NoContext();
        await Call(silence =>
        {
            if (client.Config?.HttpClientFactory is not S3HttpClients) silence.Restart(LongestCompletion);
            return client.CompleteMultipartUploadAsync(new CompleteMultipartUploadRequest
                { BucketName = bucket, Key = key, UploadId = _uploadId, PartETags = _parts }, silence.Token);
        }).NoContext();
        _uploadId = null;
    }

    /// <summary>Frees the parts of an incomplete upload. If that fails too, only a lifecycle rule does.</summary>
    public async ValueTask DisposeAsync()
    {
        await _part.DisposeAsync().NoContext();
        if (_uploadId is null) return;
        Task abort = S3Call.Run(silence => client.AbortMultipartUploadAsync(bucket, key, _uploadId, silence.Token),
            time, CancellationToken.None);
        await abort.NoContext(ConfigureAwaitOptions.SuppressThrowing);
    }

    async Task SendPart()
    {
        _uploadId ??= Confirmed((await Call(silence => client.InitiateMultipartUploadAsync(bucket, key, silence.Token))
            .NoContext()).UploadId);
        var sent = await Call(silence => client.UploadPartAsync(new UploadPartRequest
        {
            BucketName = bucket, Key = key, UploadId = _uploadId, PartNumber = _parts.Count + 1,
            InputStream = silence.Body(_part), UseChunkEncoding = false, MD5Digest = Digest(),
        }, silence.Token)).NoContext();
        _parts.Add(new PartETag(_parts.Count + 1, Confirmed(sent.ETag)));
        // A store that wraps this one, for example to encrypt, hides the length. Larger parts are then the last resort.
        if (!_hasLength && _parts.Count >= MaxParts / 2 && _parts.Count % (MaxParts / 10) == 0) _partBytes *= 2;
        _part.SetLength(0);
    }

    // A web server may answer 200 to any request, without storing anything.
    static string Confirmed(string? receipt) =>
        string.IsNullOrEmpty(receipt) ? throw S3Call.NotS3("its response does not confirm the upload") : receipt;

    [SuppressMessage("Security", "CA5351", Justification = "The protocol prescribes MD5, only as a checksum.")]
    string Digest() => Convert.ToBase64String(MD5.HashData(_part.GetBuffer().AsSpan(0, (int)_part.Length)));

    Task<T> Call<T>(Func<S3Silence, Task<T>> call) => S3Call.Run(call, time, cancellation);
}
