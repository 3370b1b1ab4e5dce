using System.Security.Cryptography;
using AkkaRaft.S3;

namespace AkkaRaft.Process.Tests.Archive;

/// <summary>AkkaRaft.S3 against a real server. One test, because the server takes long to start.</summary>
public sealed class S3StoreTests(ITestOutputHelper output) : ClusterTest(output)
{
    const int PartBytes = 16 * 1024 * 1024;

    [FactWith(Needs.SeaweedFs), Slow]
    public Task A_bucket_keeps_the_contract_of_a_store_as_a_folder_does() => WithFolder(async folder =>
    {
        await using var server = new S3Server(folder);
        await server.Start();
        var bucket = server.Open("of/orders");

        foreach (var store in new[] { bucket, BackupStore.Open(Path.Combine(folder, "folder")) })
        {
            await ListsInPages(store);
            await WritesLargeFilesWholeOrNotAtAll(store);
        }

        using var client = server.NewClient();
        ((await client.ListMultipartUploadsAsync(S3Server.Bucket)).MultipartUploads ?? []).ShouldBeEmpty();
        (await client.GetObjectMetadataAsync(S3Server.Bucket, "of/orders/large")).ETag.ShouldEndWith("-3\"");
        var stranger = S3BackupStore.OpenWith(server.LocationOf(""), name => S3Server.Variable(name)?[1..]);
        (await Should.ThrowAsync<IOException>(Names(stranger, ""))).Message.ShouldContain("InvalidAccessKeyId");
        var elsewhere = new S3BackupStore(client, "no-such-bucket");
        (await Should.ThrowAsync<IOException>(Names(elsewhere, ""))).Message.ShouldContain("NoSuchBucket");

        await server.DisposeAsync();
        (await Should.ThrowAsync<IOException>(Write(bucket, "late", [1]))).Message.ShouldContain("cannot be reached");
        await server.Start();
        await Write(bucket, "late", [1]);
        (await Read(bucket, "late")).ShouldBe([1]);
    });

    [Fact]
    public void The_public_API_is_the_approved_one() => PublicApi.ShouldBeAsApproved(typeof(S3BackupStore).Assembly);

    [Theory]
    [InlineData("s3://key:hidden@bucket/x?endpoint=http://127.0.0.1:1", "environment variables")]
    [InlineData("s3://bucket/x?endpoint=http://127.0.0.1:1&secret=hidden", "only the parameters")]
    [InlineData("s3://bucket/x?endpoint=127.0.0.1:1", "must begin with https://")]
    [InlineData("s3://127.0.0.1:1/bucket", "s3://BUCKET/PREFIX")]
    [InlineData("s3://bucket/x?endpoint=http://127.0.0.1:1", "needs the environment variables")]
    [InlineData("s3://bucket/x", "needs ?region=NAME")]
    public void An_unusable_location_is_refused_before_any_request(string location, string error)
    {
        var refused = Should.Throw<FormatException>(() => S3BackupStore.OpenWith(location, _ => null));

        refused.Message.ShouldContain(error);
        refused.Message.ShouldNotContain("hidden");
    }

    // S3 answers with at most 1,000 names.
    static async Task ListsInPages(IBackupStore store)
    {
        List<string> names = [.. Enumerable.Range(0, 1100).Select(number => $"c+g.archive/{number:D5}+x")];
        (await Names(store, "c+g.archive/")).ShouldBeEmpty();
        await Parallel.ForEachAsync(names.Append("c+g+1.backup").Append("other"),
            new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (name, _) => await Write(store, name, [1]));

        (await Names(store, "c+g.archive/")).ShouldBe(names);
        (await Names(store, "c+g.archive/", after: "c+g.archive/00050")).ShouldBe(names[50..]);
        (await Names(store, "c+g")).ShouldBe(["c+g+1.backup", "c+g.archive/"]);
        await store.Delete("other", default);
        await store.Delete("other", default);
        await Should.ThrowAsync<FileNotFoundException>(Read(store, "other"));
    }

    static async Task WritesLargeFilesWholeOrNotAtAll(IBackupStore store)
    {
        var large = RandomNumberGenerator.GetBytes((2 * PartBytes) + 1);
        await Write(store, "large", large);
        (await Read(store, "large")).AsSpan().SequenceEqual(large).ShouldBeTrue();

        await Should.ThrowAsync<InvalidOperationException>(store.Write("broken", async file =>
        {
            await file.WriteAsync(large.AsMemory(0, PartBytes + 1));
            throw new InvalidOperationException("The source has failed.");
        }, default));
        (await Names(store, "broken")).ShouldBeEmpty();
    }

    static async Task<List<string>> Names(IBackupStore store, string prefix, string after = "") =>
        await store.List(prefix, after, default).ToListAsync();

    // S3 may answer any request with "try again", more often than the SDK does that. Nodes retry too.
    static Task Write(IBackupStore store, string name, byte[] content) => Eventually.Holds($"{name} is stored",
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

    static async Task<byte[]> Read(IBackupStore store, string name)
    {
        await using var file = await store.Read(name, default);
        using var copy = new MemoryStream();
        await file.CopyToAsync(copy);
        return copy.ToArray();
    }
}
