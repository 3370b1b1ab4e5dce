using System.Runtime.CompilerServices;
using Amazon.S3;
using Amazon.S3.Model;

namespace AkkaRaft.S3;

/// <summary>Lists a folder of a bucket, completely or with an error: a restore ends where the listing ends.</summary>
internal sealed class S3Listing(IAmazonS3 client, string bucket, string folder, S3Calls calls)
{
    /// <inheritdoc cref="IBackupStore.List" />
    public async IAsyncEnumerable<string> Names(string prefix, string after,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = new ListObjectsV2Request
        {
            BucketName = bucket, Prefix = folder + prefix, Delimiter = "/",
            StartAfter = after.Length == 0 ? null : folder + after,
        };
        await foreach (var key in Keys(request, cancellationToken).NoContext()) yield return key[folder.Length..];
    }

    async IAsyncEnumerable<string> Keys(ListObjectsV2Request request,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        while (true)
        {
            var page = await calls.Run(silence => client.ListObjectsV2Async(request, silence.Token), cancellation)
                .NoContext();
            // The SDK reads any well-formed document, such as a web page, as an empty listing.
            if (page is { IsTruncated: null, Name: null, S3Objects: null or [], CommonPrefixes: null or [] })
                throw S3Calls.NotS3("its response is not a list of objects");
            // Consoles and copy tools create an empty object for the folder itself.
            var keys = (page.S3Objects ?? []).Select(file => file.Key).Concat(page.CommonPrefixes ?? []).Where(key =>
                key.StartsWith(request.Prefix, StringComparison.Ordinal)
                && !(key == request.Prefix && key.EndsWith('/')));
            foreach (var key in keys.Order(StringComparer.Ordinal)) yield return key;
            if (page.IsTruncated != true) yield break;
            request.ContinuationToken = page.NextContinuationToken is { Length: > 0 } token
                && token != request.ContinuationToken ? token : throw new IOException(
                    $"The listing of s3://{bucket}/{request.Prefix} is incomplete: the server has more objects, but "
                    + "sent no new continuation token. Check that the server supports ListObjectsV2.");
        }
    }
}
