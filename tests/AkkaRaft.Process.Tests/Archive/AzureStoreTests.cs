using System.Buffers.Text;
using System.Text.Json;
using AkkaRaft.Azure;
using Azure.Core;
using Azure.Identity;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using Azure.Storage.Sas;
using static AkkaRaft.Process.Tests.Archive.StoreContract;

namespace AkkaRaft.Process.Tests.Archive;

/// <summary>AkkaRaft.Azure against Azurite. One test, because the server takes long to start.</summary>
public sealed class AzureStoreTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Azurite), Slow]
    public Task A_container_keeps_the_contract_of_a_store_with_each_kind_of_credentials() => WithFolder(async folder =>
    {
        await using var server = new Azurite(folder, hasTls: true);
        await server.Start();
        var store = server.Open(server.LocationOf("of/orders"));

        // A page of Azure has 5,000 names, which would take a minute to write. AzureAnswerTests has several pages.
        await IsKeptBy(store, files: 100);
        var large = server.NewClient().GetBlockBlobClient("of/orders/large");
        (await large.GetBlockListAsync(BlockListTypes.Committed)).Value.CommittedBlocks.Count().ShouldBe(3);
        await TwoUploadsOfOneNameDoNotMix(store);
        await ASignatureWorksUntilItExpires(server);
        await AnIdentityWorksWithItsToken(server);
        await MistakesAreExplained(server);

        await large.SetAccessTierAsync(AccessTier.Archive);
        (await Should.ThrowAsync<IOException>(Read(store, "large"))).InnerException
            .ShouldBeOfType<UnauthorizedAccessException>().Message.ShouldContain("archive tier");

        await server.DisposeAsync();
        (await Should.ThrowAsync<IOException>(Write(store, "late", [1]))).Message.ShouldContain("cannot be reached");
        await server.Start();
        await Write(store, "late", [1]);
        (await Read(store, "late")).ShouldBe([1]);
    });

    [Fact]
    public void The_public_API_is_the_approved_one() => PublicApi.ShouldBeAsApproved(typeof(AzureBackupStore).Assembly);

    /// <summary>A deposed leader may still upload the file that its successor writes.</summary>
    static async Task TwoUploadsOfOneNameDoNotMix(IBackupStore store)
    {
        var content = new byte[PartBytes + 1];
        Array.Fill(content, (byte)1);

        await store.Write("shared", async first =>
        {
            await first.WriteAsync(content);
            await Should.ThrowAsync<InvalidOperationException>(store.Write("shared", async second =>
            {
                await second.WriteAsync(new byte[PartBytes + 1]);
                throw new InvalidOperationException("This node has stopped after its first part.");
            }, default));
        }, default);

        (await Read(store, "shared")).AsSpan().SequenceEqual(content).ShouldBeTrue();
    }

    static async Task ASignatureWorksUntilItExpires(Azurite server)
    {
        var valid = WithSignature(TimeSpan.FromHours(1));
        await Write(valid, "file", [3]);
        (await Names(valid, "")).ShouldBe(["file"]);
        (await Read(valid, "file")).ShouldBe([3]);
        await valid.Delete("file", default);

        var refused = await Should.ThrowAsync<IOException>(Names(WithSignature(TimeSpan.FromHours(-1)), ""));
        refused.Message.ShouldContain("expiry");
        $"{refused} {valid.Location}".ShouldNotContain("sig=");

        AzureBackupStore WithSignature(TimeSpan validity)
        {
            const BlobContainerSasPermissions Rights = BlobContainerSasPermissions.Read
                | BlobContainerSasPermissions.Write | BlobContainerSasPermissions.Delete
                | BlobContainerSasPermissions.List;
            var signature = server.NewClient().GenerateSasUri(Rights, DateTimeOffset.UtcNow + validity).Query[1..];
            return server.Open(server.LocationOf("signed"),
                $"BlobEndpoint={server.Endpoint};SharedAccessSignature={signature}");
        }
    }

    static async Task AnIdentityWorksWithItsToken(Azurite server)
    {
        var store = server.OpenAs(IdentityFor("https://storage.azure.com"), "identity");
        await Write(store, "file", [4]);
        (await Read(store, "file")).ShouldBe([4]);

        var stranger = server.OpenAs(IdentityFor("https://other.example"), "identity");
        (await Should.ThrowAsync<IOException>(Read(stranger, "file"))).Message.ShouldContain("AuthenticationFailed");
        var nobody = server.OpenAs(DelegatedTokenCredential.Create(
            (_, _) => throw new CredentialUnavailableException("None is assigned.")), "identity");
        (await Should.ThrowAsync<IOException>(Read(nobody, "file"))).Message
            .ShouldMatch("no Azure identity.*None is assigned");
    }

    static async Task MistakesAreExplained(Azurite server)
    {
        var wrongKey = Convert.ToBase64String("another key"u8);
        var stranger = server.Open(server.LocationOf(""), server.ConnectionString.Replace(Azurite.Key, wrongKey));
        var refused = await Should.ThrowAsync<IOException>(Names(stranger, ""));
        refused.Message.ShouldContain("Check the credentials");
        $"{refused}".ShouldNotContain(wrongKey);

        // Neither an empty store, nor a missing file.
        var elsewhere = server.Open("azure://no-such-container");
        foreach (var call in new[] { Names(elsewhere, ""), Read(elsewhere, "a"), elsewhere.Delete("a", default) })
            (await Should.ThrowAsync<IOException>(call)).Message.ShouldContain("Create the container");
    }

    // Azurite checks a token's issuer, audience and times, but no signature.
    static TokenCredential IdentityFor(string audience) => DelegatedTokenCredential.Create((_, _) =>
    {
        var (from, until) = (DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddHours(1));
        var claims = new
        {
            aud = audience, iss = "https://sts.windows.net/test/", iat = from.ToUnixTimeSeconds(),
            nbf = from.ToUnixTimeSeconds(), exp = until.ToUnixTimeSeconds(),
        };
        return new AccessToken($"{Encode(new { alg = "none", typ = "JWT" })}.{Encode(claims)}.", until);

        static string Encode(object part) => Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(part));
    });
}
