using System.Security.Cryptography;
using AkkaRaft.Backups;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;

namespace AkkaRaft.Azure;

/// <summary>
/// Uploads one block blob. The blocks of a failed upload are invisible, and Azure discards them after a week.
/// </summary>
/// <remarks>The SDK's own writable stream would replace the blob by an empty one when it is opened.</remarks>
internal sealed class AzureUpload(BlockBlobClient blob, AzureCalls calls, CancellationToken cancellation)
    : PartedUpload(maxParts: 50_000)
{
    readonly List<string> _blocks = [];

    protected override Task SendWhole(MemoryStream content) => calls.Run(
        silence => blob.UploadAsync(silence.Body(content), new BlobUploadOptions(), silence.Token), cancellation);

    protected override async Task SendPart(MemoryStream content)
    {
        // All uploads of a name share its blocks. With numbered blocks, two nodes could commit a mix of their files.
        var id = Convert.ToBase64String(RandomNumberGenerator.GetBytes(18));
        await calls.Run(silence => blob.StageBlockAsync(id, silence.Body(content), options: null, silence.Token),
            cancellation).NoContext();
        _blocks.Add(id);
    }

    protected override Task JoinParts() => calls.Run(
        silence => blob.CommitBlockListAsync(_blocks, new CommitBlockListOptions(), silence.Token), cancellation);
}
