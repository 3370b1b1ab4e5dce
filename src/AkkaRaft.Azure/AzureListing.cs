using System.Runtime.CompilerServices;
using Azure;
using Azure.Storage;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;

namespace AkkaRaft.Azure;

/// <summary>Lists a folder of a container, completely or with an error: a restore ends where the list ends.</summary>
internal sealed class AzureListing(BlobContainerClient container, string folder, AzureCalls calls)
{
    /// <inheritdoc cref="IBackupStore.List" />
    public async IAsyncEnumerable<string> Names(string prefix, string after,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var start = folder + prefix;
        // Azure begins at a path of several levels only in a flat listing, which also has the files of subfolders.
        var keys = after.Length == 0 ? OneLevel(start, cancellationToken)
            : AllLevels(start, folder + after, cancellationToken);
        string? previous = null;
        await foreach (var key in keys.NoContext())
        {
            // Copy tools create an empty blob for the folder itself.
            if (!key.StartsWith(start, StringComparison.Ordinal) || (key == start && key.EndsWith('/'))) continue;
            var slash = key.IndexOf('/', start.Length);
            var name = key[folder.Length..(slash < 0 ? key.Length : slash + 1)];
            if (name != previous && string.CompareOrdinal(name, after) > 0) yield return name;
            previous = name;
        }
    }

    IAsyncEnumerable<string> OneLevel(string prefix, CancellationToken cancellation)
    {
        var options = new GetBlobsByHierarchyOptions
            { Prefix = prefix, Delimiter = "/", ResponseFormat = StorageResponseFormat.Xml };
        return Keys(token => container.GetBlobsByHierarchyAsync(options, token),
            item => item.IsPrefix ? item.Prefix : item.Blob.Name, cancellation);
    }

    IAsyncEnumerable<string> AllLevels(string prefix, string first, CancellationToken cancellation)
    {
        var options = new GetBlobsOptions
            { Prefix = prefix, StartFrom = first, ResponseFormat = StorageResponseFormat.Xml };
        return Keys(token => container.GetBlobsAsync(options, token), blob => blob.Name, cancellation);
    }

    // Each page is a call of its own, so that the time that the caller needs between pages is no silence.
    async IAsyncEnumerable<string> Keys<T>(Func<CancellationToken, AsyncPageable<T>> list, Func<T, string> keyOf,
        [EnumeratorCancellation] CancellationToken cancellation) where T : notnull
    {
        string? marker = null;
        while (true)
        {
            var page = await calls.Run(
                silence => list(silence.Token).AsPages(marker).FirstAsync(silence.Token).AsTask(), cancellation)
                .NoContext();
            // The SDK returns a page's folders before its files.
            foreach (var key in page.Values.Select(keyOf).Order(StringComparer.Ordinal)) yield return key;
            if (string.IsNullOrEmpty(page.ContinuationToken)) yield break;
            if (page.ContinuationToken == marker)
                throw new IOException($"The listing of azure://{container.Name}/{folder} is incomplete: the server "
                    + "has more blobs, but sent no new marker. Check that no proxy caches its answers.");
            marker = page.ContinuationToken;
        }
    }
}
