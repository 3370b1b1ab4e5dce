using AkkaRaft.Azure;
using Azure.Core;

namespace AkkaRaft.Tests.Backups;

/// <summary>What is decided before any request.</summary>
public sealed class AzureLocationTests
{
    const string ConnectionString = "DefaultEndpointsProtocol=https;AccountName=shop;AccountKey=hidden00";

    static readonly TokenCredential Unused =
        DelegatedTokenCredential.Create((_, _) => throw new InvalidOperationException("No request is made."));

    [Theory]
    [InlineData("azure://key:hidden@backups/x", "at most one parameter")]
    [InlineData("azure://backups/x?sv=1&sig=hidden", "at most one parameter")]
    [InlineData("azure://backups/x?account=shop&endpoint=https://127.0.0.1:1", "at most one parameter")]
    [InlineData("azure://backups/x?endpoint=https://127.0.0.1:1?sig=hidden", "have no parameters")]
    [InlineData("azure://backups/x?endpoint=http://127.0.0.1:1", "must begin with https://")]
    [InlineData("azure://backups/x?account=hidden.example/", "3 to 24 lowercase letters")]
    [InlineData("azure://shop.blob.example/backups", "azure://CONTAINER/PREFIX")]
    [InlineData("azure://backups/prod//orders", "two slashes in a row")]
    [InlineData("azure://backups/x", "AZURE_STORAGE_CONNECTION_STRING")]
    public void An_unusable_location_is_refused(string location, string error) =>
        ShouldBeRefused(() => AzureBackupStore.Open(location, Unused), error);

    [Theory]
    [InlineData("hidden"), InlineData("DefaultEndpointsProtocol=https"), InlineData("AccountKey=hidden00")]
    [InlineData("DefaultEndpointsProtocol=https;AccountName=shop;AccountKey=hidden!")]
    [InlineData("BlobEndpoint=hidden;SharedAccessSignature=sig=hidden")]
    public void An_invalid_connection_string_is_refused_and_not_quoted(string connectionString) =>
        ShouldBeRefused(() => AzureBackupStore.Open("azure://backups", connectionString), "string is invalid");

    [Theory]
    [InlineData("AccountName=shop;AccountKey=hidden00"), InlineData($"azure://backups/{ConnectionString}")]
    [InlineData("BlobEndpoint=https://127.0.0.1:1;SharedAccessSignature=sig=hidden")]
    public void A_connection_string_is_no_location(string location) =>
        ShouldBeRefused(() => BackupStore.Open(location), "must not contain a connection string");

    [Fact]
    public void A_connection_string_in_code_excludes_an_account_in_the_location() => ShouldBeRefused(
        () => AzureBackupStore.Open("azure://backups?account=other", ConnectionString), "Remove its parameter");

    [Theory]
    [InlineData("azure://backups/x", "https://shop.blob.core.windows.net/backups", true)]
    [InlineData("azure://backups/x?account=other", "https://other.blob.core.windows.net/backups", false)]
    [InlineData("azure://backups?endpoint=https://127.0.0.1:1/other", "https://127.0.0.1:1/other/backups", false)]
    public void An_account_in_the_location_selects_the_identity(string location, string address, bool usesKey)
    {
        var access = new AzureAccess { ConnectionString = ConnectionString, Identity = () => Unused };

        var container = access.ContainerAt(AkkaRaft.Azure.AzureLocation.Parse(location));

        (container.Uri.AbsoluteUri, container.CanGenerateSasUri).ShouldBe((address, usesKey));
    }

    [Fact]
    public void A_backup_file_cannot_be_in_a_container() =>
        Should.Throw<RaftBackupException>(() => RaftStoredData.Open("azure://backups/a")).Message
            .ShouldContain("must be local");

    static void ShouldBeRefused(Func<IBackupStore> open, string error)
    {
        var refused = Should.Throw<FormatException>(open);

        refused.Message.ShouldContain(error);
        $"{refused}".ShouldNotContain("hidden");
    }
}
