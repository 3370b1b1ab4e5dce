using System.Collections.Concurrent;
using AkkaRaft.Archive;
using AkkaRaft.Backups;
using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Backups;

/// <summary>What the Azure store makes of a server's answers.</summary>
public sealed class AzureAnswerTests
{
    static readonly SegmentName Segment = new("log/", 2, 1, "chain", 0, 0, 0, 0);

    [Theory, InlineData(3), InlineData(PartedUpload.PartBytes + 3)]
    public async Task Each_byte_of_an_upload_has_a_checksum(int bytes)
    {
        ConcurrentQueue<long> verified = [];
        await using var azure = await MockAzure.Start((request, _) =>
        {
#pragma warning disable CA5351 // The protocol prescribes MD5.
            var digest = Convert.ToBase64String(System.Security.Cryptography.MD5.HashData(request.Body));
#pragma warning restore CA5351
            if (request.Query["comp"] != "blocklist" && request.Headers.ContentMD5 == digest)
                verified.Enqueue(request.Body.Length);
            return "";
        });

        await Write(azure.Open(), bytes);

        verified.Sum().ShouldBe(bytes);
    }

    [Theory, InlineData("", "a b/ c d"), InlineData("b/", "c d")]
    public async Task A_listing_continues_over_an_empty_page(string after, string names)
    {
        await using var azure = await MockAzure.Start((request, _) => $"{request.Query["marker"]}" switch
        {
            "" => MockAzure.Listing(["shop/a", after.Length == 0 ? "shop/b/" : "shop/b/file", "shop/c"], "second"),
            "second" => MockAzure.Listing([], "third"),
            _ => MockAzure.Listing(["shop/d"]),
        });

        (await Names(azure.Open(), after)).ShouldBe(names.Split(' '));
    }

    /// <summary>The leader lists the newest segments every minute, and a week has 300,000.</summary>
    [Fact]
    public async Task The_server_skips_the_names_before_the_wanted_ones()
    {
        var first = "";
        await using var azure = await MockAzure.Start((request, _) =>
        {
            first = $"{request.Query["startFrom"]}";
            return MockAzure.Listing([]);
        });

        await Names(azure.Open(), after: "log/5+x");

        first.ShouldBe("shop/log/5+x");
    }

    [Fact]
    public async Task A_listing_that_repeats_its_marker_is_an_error()
    {
        await using var azure = await MockAzure.Start((_, _) => MockAzure.Listing(["shop/a"], "same"));

        (await Should.ThrowAsync<IOException>(Names(azure.Open()))).Message.ShouldContain("incomplete");
    }

    [Theory, InlineData("<EnumerationResults><Blobs>"), InlineData("<Other />"), InlineData("")]
    public async Task A_broken_listing_is_not_an_empty_one(string body)
    {
        await using var azure = await MockAzure.Start((_, _) => body);

        await Should.ThrowAsync<IOException>(Names(azure.Open()));
    }

    [Theory, InlineData(200), InlineData(201), InlineData(403), InlineData(404)]
    public async Task A_web_page_is_neither_a_listing_nor_a_file_nor_a_receipt(int status)
    {
        await using var azure = await MockAzure.Start((request, response) =>
        {
            response.Headers.Clear();
            (response.StatusCode, response.ContentType) = (status, "text/html");
            return $"<html><body>Sign in to see {request.QueryString}</body></html>";
        });
        var store = azure.Open();

        foreach (var call in new[] { Names(store), Write(store, 3), SegmentFile.Read(store, Segment, default) })
        {
            var failure = await Should.ThrowAsync<IOException>(call);
            failure.Message.ShouldContain("does not answer like Azure Blob Storage");
            $"{failure}".ShouldNotContain(MockAzure.Signature);
        }
    }

    [Theory, InlineData(409, "BlobArchived"), InlineData(403, "AuthorizationPermissionMismatch")]
    public async Task A_file_that_alone_is_refused_is_unusable_and_named(int status, string code)
    {
        await using var azure = await MockAzure.Start((_, response) => MockAzure.Error(response, status, code));

        var backup = await Should.ThrowAsync<RaftBackupException>(BaseBackup.Read(azure.Open(), "old.backup", default));

        backup.Failure.ShouldBe(RaftBackupFailure.Unreadable);
        backup.Message.ShouldMatch($"old.backup.*{code}");
        $"{backup}".ShouldNotContain(MockAzure.Signature);
    }

    [Theory, InlineData(503, "ServerBusy"), InlineData(403, "AuthenticationFailed")]
    [InlineData(404, "ContainerNotFound")]
    public async Task An_outage_does_not_make_a_file_unusable(int status, string code)
    {
        await using var azure = await MockAzure.Start((_, response) => MockAzure.Error(response, status, code));

        var failure = await Should.ThrowAsync<IOException>(BaseBackup.Read(azure.Open(), "old.backup", default));

        failure.Message.ShouldMatch($"old.backup.*{code}");
        $"{failure}".ShouldNotContain(MockAzure.Signature);
    }

    [Fact]
    public async Task A_download_that_breaks_off_is_an_outage_and_not_a_truncated_file()
    {
        await using var azure = await MockAzure.Start((request, response) =>
        {
            // The SDK asks for the rest.
            if (request.Headers.ContainsKey("x-ms-range")) return MockAzure.Error(response, 503, "ServerBusy");
            response.ContentLength = 1000;
            return "AkkaRaft";
        });

        var failure = await Should.ThrowAsync<IOException>(SegmentFile.Read(azure.Open(), Segment, default));

        $"{failure}".ShouldNotContain(MockAzure.Signature);
    }

    [Fact, Slow]
    public async Task The_tool_reads_the_connection_string_and_does_not_print_it()
    {
        using var folder = new TempFolder();
        await using var azure = await MockAzure.Start(
            (_, response) => MockAzure.Error(response, 403, "AuthenticationFailed"));

        var run = await ToolRun.In(folder.Path, "archive azure://backups/shop",
            ("AZURE_STORAGE_CONNECTION_STRING", azure.ConnectionString));

        run.ExitCode.ShouldNotBe(0);
        run.Errors.ShouldContain("AuthenticationFailed");
        string.Join('\n', run.Lines.Append(run.Errors)).ShouldNotContain(MockAzure.Signature);
    }

    static async Task<List<string>> Names(IBackupStore store, string after = "") =>
        await store.List("", after, default).Take(10).ToListAsync();

    static Task Write(IBackupStore store, int bytes) =>
        store.Write("file", file => file.WriteAsync(new byte[bytes]).AsTask(), default);
}
