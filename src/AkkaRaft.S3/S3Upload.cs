using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using AkkaRaft.Backups;
using Amazon.S3;
using Amazon.S3.Model;

namespace AkkaRaft.S3;

/// <summary>
/// Uploads one object. The server verifies each request by its Content-MD5, without which a bucket with Object Lock
/// refuses the upload.
/// </summary>
internal sealed class S3Upload(
    IAmazonS3 client, string bucket, string key, S3Calls calls, CancellationToken cancellation)
    : PartedUpload(maxParts: 10_000), IAsyncDisposable
{
    /// <summary>
    /// S3 may send only spaces for minutes while it joins the parts. A client of the application hides them, so they
    /// cannot be told from silence.
    /// </summary>
    static readonly TimeSpan LongestCompletion = TimeSpan.FromMinutes(30);

    readonly List<PartETag> _parts = [];
    string? _uploadId;

    /// <summary>Frees the parts of an incomplete upload. If that fails too, only a lifecycle rule does.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_uploadId is null) return;
        Task abort = calls.Run(silence => client.AbortMultipartUploadAsync(bucket, key, _uploadId, silence.Token),
            CancellationToken.None);
        await abort.NoContext(ConfigureAwaitOptions.SuppressThrowing);
    }

    protected override async Task SendWhole(MemoryStream content)
    {
        var put = await Call(silence => client.PutObjectAsync(new PutObjectRequest
        {
            BucketName = bucket, Key = key, InputStream = silence.Body(content), UseChunkEncoding = false,
            MD5Digest = DigestOf(content),
        }, silence.Token)).NoContext();
        _ = Confirmed(put.ETag);
    }

    protected override async Task SendPart(MemoryStream content)
    {
        _uploadId ??= Confirmed((await Call(silence => client.InitiateMultipartUploadAsync(bucket, key, silence.Token))
            .NoContext()).UploadId);
        var sent = await Call(silence => client.UploadPartAsync(new UploadPartRequest
        {
            BucketName = bucket, Key = key, UploadId = _uploadId, PartNumber = _parts.Count + 1,
            InputStream = silence.Body(content), UseChunkEncoding = false, MD5Digest = DigestOf(content),
        }, silence.Token)).NoContext();
        _parts.Add(new PartETag(_parts.Count + 1, Confirmed(sent.ETag)));
    }

    protected override async Task JoinParts()
    {
        await Call(silence =>
        {
            if (client.Config?.HttpClientFactory is not S3HttpClients) silence.Restart(LongestCompletion);
            return client.CompleteMultipartUploadAsync(new CompleteMultipartUploadRequest
                { BucketName = bucket, Key = key, UploadId = _uploadId, PartETags = _parts }, silence.Token);
        }).NoContext();
        _uploadId = null;
    }

    // A web server may answer 200 to any request, without storing anything.
    static string Confirmed(string? receipt) =>
        string.IsNullOrEmpty(receipt) ? throw S3Calls.NotS3("its response does not confirm the upload") : receipt;

    [SuppressMessage("Security", "CA5351", Justification = "The protocol prescribes MD5, only as a checksum.")]
    static string DigestOf(MemoryStream content) =>
        Convert.ToBase64String(MD5.HashData(content.GetBuffer().AsSpan(0, (int)content.Length)));

    Task<T> Call<T>(Func<StoreSilence, Task<T>> call) => calls.Run(call, cancellation);
}
