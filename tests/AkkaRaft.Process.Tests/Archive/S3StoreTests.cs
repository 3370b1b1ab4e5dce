using AkkaRaft.S3;
using static AkkaRaft.Process.Tests.Archive.StoreContract;

namespace AkkaRaft.Process.Tests.Archive;

/// <summary>AkkaRaft.S3 against a real server. One test, because the server takes long to start.</summary>
public sealed class S3StoreTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.SeaweedFs), Slow]
    public Task A_bucket_keeps_the_contract_of_a_store_as_a_folder_does() => WithFolder(async folder =>
    {
        await using var server = new S3Server(folder);
        await server.Start();
        var bucket = server.Open("of/orders");

        // S3 answers with at most 1,000 names.
        await IsKeptBy(bucket, files: 1100);
        await IsKeptBy(BackupStore.Open(Path.Combine(folder, "folder")), files: 1100);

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
}
