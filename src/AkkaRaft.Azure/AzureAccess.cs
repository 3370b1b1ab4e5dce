using AkkaRaft.Backups;
using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Identity;
using Azure.Storage;
using Azure.Storage.Blobs;

namespace AkkaRaft.Azure;

/// <summary>The credentials that a store may use, and the client that they lead to.</summary>
internal sealed class AzureAccess
{
    /// <summary>Azure's own command line reads it too.</summary>
    public const string Variable = "AZURE_STORAGE_CONNECTION_STRING";

    /// <summary>For a location that names no account.</summary>
    public string? ConnectionString { get; init; }

    /// <summary>For a location that names an account.</summary>
    public Func<TokenCredential>? Identity { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public Func<SocketsHttpHandler> Sockets { get; init; } = WatchedHttp.CreateSockets;

    public static AzureAccess OfEnvironment() => new()
    {
        ConnectionString = Environment.GetEnvironmentVariable(Variable),
        Identity = () => new DefaultAzureCredential(),
    };

    /// <exception cref="FormatException">The location's kind of credentials is missing or invalid.</exception>
    public BlobContainerClient ContainerAt(AzureLocation location) =>
        (location.Service is { } service ? WithIdentity(service) : WithConnectionString())
            .GetBlobContainerClient(location.Container);

    public BlobClientOptions CreateOptions()
    {
        // The first version that lists from a given name. The SDK's default may be newer than a region or an emulator.
        var options = new BlobClientOptions(BlobClientOptions.ServiceVersion.V2026_02_06)
        {
            Transport = new HttpClientTransport(WatchedHttp.CreateClient(Sockets())),
            Retry =
            {
                // This would limit a whole upload, however steadily it goes. StoreSilence ends the calls that hang.
                NetworkTimeout = Timeout.InfiniteTimeSpan,
                // The callers retry too, and report a failure meanwhile.
                MaxRetries = 2,
                Delay = TimeSpan.FromMilliseconds(200),
            },
            // The server verifies each request of an upload. Azurite would ignore the default, a CRC.
            TransferValidation = { Upload = { ChecksumAlgorithm = StorageChecksumAlgorithm.MD5 } },
        };
        options.AddPolicy(new AzureAnswerCheck(), HttpPipelinePosition.PerCall);
        return options;
    }

    BlobServiceClient WithIdentity(Uri service) => Identity is { } identity
        ? new BlobServiceClient(service, identity(), CreateOptions())
        : throw new FormatException("The connection string names the Azure storage account, so the location must "
            + "not. Remove its parameter.");

    BlobServiceClient WithConnectionString()
    {
        if (string.IsNullOrWhiteSpace(ConnectionString))
            throw new FormatException("The Azure location needs ?account=NAME for a managed identity, or a "
                + $"connection string in the environment variable {Variable}.");
        try
        {
            return new BlobServiceClient(ConnectionString.Trim(), CreateOptions());
        }
        catch (Exception invalid) when (invalid is FormatException or ArgumentException or InvalidOperationException)
        {
            // Without the cause, which may quote a part of the secret.
            throw new FormatException("The Azure connection string is invalid. Copy it again from the storage "
                + "account's access keys, and quote it in a shell, because it has semicolons.");
        }
    }
}
