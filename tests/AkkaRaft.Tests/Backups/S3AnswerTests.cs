using System.Collections.Concurrent;
using AkkaRaft.Archive;
using AkkaRaft.Backups;
using AkkaRaft.S3;
using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Backups;

/// <summary>What the S3 store makes of the rules and answers of different providers.</summary>
public sealed class S3AnswerTests
{
    static readonly SegmentName Segment = new("log/", 2, 1, "chain", 0, 0, 0, 0);

    [Theory, InlineData(3), InlineData(PartedUpload.PartBytes + 3)]
    public async Task A_bucket_with_Object_Lock_accepts_uploads(int bytes)
    {
        ConcurrentQueue<long> sizes = [];
        await using var s3 = await MockS3.Locked(sizes);

        await Write(s3.Open(), bytes);

        sizes.Sum().ShouldBe(bytes);
    }

    [Fact, Slow]
    public async Task A_huge_backup_has_equal_parts_that_are_large_enough_from_the_start()
    {
        const long length = 160L << 30;
        ConcurrentQueue<long> sizes = [];
        await using var s3 = await MockS3.Locked(sizes);

        await s3.Open().Write("huge", async file =>
        {
            using var writer = new BackupWriter(file,
                SomeBackup.Header with { Snapshot = SomeBackup.Header.Snapshot with { Length = length } });
            await writer.Begin(default);
            while (sizes.Count < 2) await writer.Add(new byte[1 << 20], default);
        }, default);

        (sizes.SkipLast(1).Distinct().ShouldHaveSingleItem() * 10_000).ShouldBeGreaterThan(length);
    }

    [Theory, InlineData(""), InlineData("<NextContinuationToken>same</NextContinuationToken>")]
    public async Task A_truncated_listing_that_cannot_be_continued_is_an_error(string token)
    {
        await using var s3 = await MockS3.Start((_, _) =>
            MockS3.Listing(["shop/a"], $"<IsTruncated>true</IsTruncated>{token}"));

        (await Should.ThrowAsync<IOException>(Names(s3.Open()))).Message.ShouldContain("incomplete");
    }

    [Theory]
    [InlineData(200, "<!doctype html><html><body>Sign in<br></body></html>")]
    [InlineData(200, "<html><body>Sign in</body></html>")]
    [InlineData(403, "<!doctype html><html><body>Sign in<br></body></html>")]
    [InlineData(404, "<html><body>Sign in</body></html>")]
    public async Task A_web_page_is_neither_a_listing_nor_a_file_nor_a_receipt(int status, string page)
    {
        await using var s3 = await MockS3.Start((_, response) =>
        {
            (response.StatusCode, response.ContentType) = (status, "text/html");
            return page;
        });
        var store = s3.Open();

        foreach (var call in new[] { Names(store), Write(store, 3), SegmentFile.Read(store, Segment, default) })
            (await Should.ThrowAsync<IOException>(call)).Message.ShouldContain("does not answer like S3");
    }

    [Theory]
    [InlineData(403, "InvalidObjectState"), InlineData(403, "AccessDenied"), InlineData(400, "KMS.DisabledException")]
    public async Task A_file_that_alone_is_refused_is_unusable_and_named(int status, string code)
    {
        await using var s3 = await MockS3.Start((_, response) => MockS3.Error(response, status, code));

        var backup = await Should.ThrowAsync<RaftBackupException>(BaseBackup.Read(s3.Open(), "old.backup", default));
        var segment = await Should.ThrowAsync<UnusableFileException>(SegmentFile.Read(s3.Open(), Segment, default));

        backup.Failure.ShouldBe(RaftBackupFailure.Unreadable);
        backup.Message.ShouldMatch($"old.backup.*{code}");
        segment.Message.ShouldContain($"{Segment}");
    }

    [Theory, InlineData(503, "SlowDown"), InlineData(403, "InvalidAccessKeyId"), InlineData(404, "NoSuchBucket")]
    public async Task An_outage_does_not_make_a_file_unusable(int status, string code)
    {
        await using var s3 = await MockS3.Start((_, response) => MockS3.Error(response, status, code));

        (await Should.ThrowAsync<IOException>(BaseBackup.Read(s3.Open(), "old.backup", default)))
            .Message.ShouldMatch($"old.backup.*{code}");
    }

    [Fact]
    public async Task A_download_that_breaks_off_is_an_outage_and_not_a_truncated_file()
    {
        await using var s3 = await MockS3.Start((_, response) =>
        {
            response.ContentLength = 1000;
            return "AkkaRaft";
        });

        await Should.ThrowAsync<IOException>(SegmentFile.Read(s3.Open(), Segment, default));
    }

    [Fact]
    public async Task A_missing_file_is_named_and_counts_as_deleted()
    {
        await using var s3 = await MockS3.Start((_, response) => MockS3.Error(response, 404, "NoSuchKey"));

        await s3.Open().Delete("gone", default);

        (await Should.ThrowAsync<FileNotFoundException>(s3.Open().Read("gone", default))).Message.ShouldContain("gone");
    }

    [Theory, InlineData("shop/", "a"), InlineData("shop/z&#x1;", "a z\u0001")]
    public async Task A_folder_marker_or_a_control_character_does_not_disturb_a_listing(string odd, string names)
    {
        await using var s3 = await MockS3.Start((_, _) => MockS3.Listing([odd, "shop/a"]));

        (await Names(s3.Open())).ShouldBe(names.Split(' '));
    }

    [Fact]
    public void A_prefix_with_two_slashes_is_refused() =>
        Should.Throw<FormatException>(() => S3.S3BackupStore.OpenWith(
            "s3://bucket/prod//orders?endpoint=http://127.0.0.1:1", name => name.Contains("ACCESS_KEY") ? "x" : null))
            .Message.ShouldStartWith("The S3 prefix prod//orders/ has two slashes in a row. Write one.");

    [Fact]
    public async Task The_token_of_a_service_account_is_exchanged_for_the_credentials_of_its_role()
    {
        using var folder = new TempFolder();
        var (token, none) = (Path.Combine(folder.Path, "token"), Path.Combine(folder.Path, "none"));
        await File.WriteAllTextAsync(token, "test-token");
        var signature = "";
        await using var aws = await MockS3.Start((request, _) =>
        {
            signature = $"{request.Headers.Authorization}";
            return request.Method != "POST" ? MockS3.Listing([]) : """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>role-key</AccessKeyId><SecretAccessKey>test</SecretAccessKey>
                <SessionToken>test</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration>
                </Credentials><AssumedRoleUser><Arn>arn:aws:sts::123456789012:assumed-role/test/test</Arn>
                </AssumedRoleUser></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                """;
        });

        // With the mock as its proxy, no request of the SDK can leave this machine.
        var run = await ToolRun.In(folder.Path, $"archive {aws.LocationOf("shop")}",
            ("AWS_WEB_IDENTITY_TOKEN_FILE", token), ("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/test"),
            ("AWS_ENDPOINT_URL_STS", aws.Endpoint), ("AWS_REGION", "us-east-1"), ("AWS_EC2_METADATA_DISABLED", "true"),
            ("AWS_CONFIG_FILE", none), ("AWS_SHARED_CREDENTIALS_FILE", none), ("HOME", folder.Path),
            ("ALL_PROXY", aws.Endpoint), ("NO_PROXY", "127.0.0.1"));

        signature.ShouldContain("Credential=role-key/", customMessage: run.Errors);
    }

    static async Task<List<string>> Names(S3BackupStore store) =>
        await store.List("", "", default).Take(10).ToListAsync();

    static Task Write(S3BackupStore store, int bytes) =>
        store.Write("file", file => file.WriteAsync(new byte[bytes]).AsTask(), default);
}
