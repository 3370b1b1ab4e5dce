using System.Security.Cryptography;

namespace AkkaRaft.Process.Tests.Archive;

/// <summary>What the archive expects of every <see cref="IBackupStore"/>.</summary>
internal static class StoreContract
{
    /// <summary>A larger file is uploaded in parts.</summary>
    public const int PartBytes = 16 * 1024 * 1024;

    /// <summary>Leaves the file "large", of three parts.</summary>
    /// <param name="store">An empty store.</param>
    /// <param name="files">How many files are listed.</param>
    public static async Task IsKeptBy(IBackupStore store, int files)
    {
        await Lists(store, files);
        await ReplacesFiles(store);
        await WritesLargeFilesWholeOrNotAtAll(store);
    }

    public static async Task<List<string>> Names(IBackupStore store, string prefix, string after = "") =>
        await store.List(prefix, after, default).ToListAsync();

    // S3 may answer any request with "try again", more often than the SDK does that. Nodes retry too.
    public static Task Write(IBackupStore store, string name, byte[] content) => Eventually.Holds($"{name} is stored",
        async () =>
        {
            try
            {
                await store.Write(name, file => file.WriteAsync(content).AsTask(), default);
                return true;
            }
            catch (IOException busy) when (busy.Message.Contains("InternalError", StringComparison.Ordinal))
            {
                return false;
            }
        });

    public static async Task<byte[]> Read(IBackupStore store, string name)
    {
        await using var file = await store.Read(name, default);
        using var copy = new MemoryStream();
        await file.CopyToAsync(copy);
        return copy.ToArray();
    }

    static async Task Lists(IBackupStore store, int files)
    {
        List<string> names = [.. Enumerable.Range(0, files).Select(number => $"c+g.archive/{number:D5}+x")];
        (await Names(store, "c+g.archive/")).ShouldBeEmpty();
        await Parallel.ForEachAsync(names.Append("c+g+1.backup").Append("other"),
            new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (name, _) => await Write(store, name, [1]));

        (await Names(store, "c+g.archive/")).ShouldBe(names);
        (await Names(store, "c+g.archive/", after: "c+g.archive/00050")).ShouldBe(names[50..]);
        (await Names(store, "c+g.archive/", after: names[50])).ShouldBe(names[51..]);
        (await Names(store, "c+g")).ShouldBe(["c+g+1.backup", "c+g.archive/"]);
        (await Names(store, "", after: "c+g+1.backup")).ShouldBe(["c+g.archive/", "other"]);
        await store.Delete("other", default);
        await store.Delete("other", default);
        await Should.ThrowAsync<FileNotFoundException>(Read(store, "other"));
    }

    static async Task ReplacesFiles(IBackupStore store)
    {
        await Write(store, "marker", []);
        (await Read(store, "marker")).ShouldBeEmpty();
        await Write(store, "marker", [2]);
        (await Read(store, "marker")).ShouldBe([2]);
    }

    static async Task WritesLargeFilesWholeOrNotAtAll(IBackupStore store)
    {
        var large = RandomNumberGenerator.GetBytes((2 * PartBytes) + 1);
        await Write(store, "large", large);

        foreach (var name in (string[])["broken", "large"])
        {
            await Should.ThrowAsync<InvalidOperationException>(store.Write(name, async file =>
            {
                await file.WriteAsync(new byte[PartBytes + 1]);
                throw new InvalidOperationException("The source has failed.");
            }, default));
        }

        (await Names(store, "broken")).ShouldBeEmpty();
        await Should.ThrowAsync<FileNotFoundException>(Read(store, "broken"));
        (await Read(store, "large")).AsSpan().SequenceEqual(large).ShouldBeTrue();
    }
}
