using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaRaft.Azure;
using Azure.Core;
using Azure.Storage.Blobs;

namespace AkkaRaft.Process.Tests.Archive;

/// <summary>Azure's storage emulator on loopback, with one account and one container.</summary>
/// <param name="folder">For its data and logs.</param>
/// <param name="hasTls">Only then does it accept an identity's token.</param>
internal sealed class Azurite(string folder, bool hasTls = false) : IStoreServer
{
    public const string Account = "shop", Container = "backups";

    public static readonly string Key = Convert.ToBase64String("the key of the test account"u8);

    readonly int _port = FreePorts.InARow(1);
    string? _thumbprint;
    ChildProcess? _process;
    int _starts;

    public string Endpoint => $"{(hasTls ? "https" : "http")}://127.0.0.1:{_port}/{Account}";

    public string ConnectionString => $"AccountName={Account};AccountKey={Key};BlobEndpoint={Endpoint}";

    public string VariablesOfManual =>
        new ManualPage("docs/backups.md")["azure.env"].Replace("=CONNECTION-STRING", $"={ConnectionString}");

    public string LocationOf(string prefix) => $"azure://{Container}/{prefix}";

    public AzureBackupStore Open(string location, string? connectionString = null) =>
        new(location, new AzureAccess { ConnectionString = connectionString ?? ConnectionString, Sockets = Sockets });

    public AzureBackupStore OpenAs(TokenCredential identity, string prefix) =>
        new($"{LocationOf(prefix)}?endpoint={Endpoint}",
            new AzureAccess { Identity = () => identity, Sockets = Sockets });

    public BlobContainerClient NewClient() =>
        new(ConnectionString, Container, new AzureAccess { Sockets = Sockets }.CreateOptions());

    public async Task Start()
    {
        var data = Directory.CreateDirectory(Path.Combine(folder, "azurite")).FullName;
        var log = new OutputLog(Path.Combine(folder, $"azurite-{++_starts}.log"));
        _process = ChildProcess.Start(new("node",
        [
            ThisMachine.Prerequisites.Azurite, "--blobHost", "127.0.0.1", "--blobPort", $"{_port}", "--location", data,
            "--disableTelemetry", "--silent", .. hasTls ? CreateCertificate() : [],
        ])
        {
            WorkingDirectory = folder,
            Environment = { ["AZURITE_ACCOUNTS"] = $"{Account}:{Key}" },
        }, log, onOutput: log.Add);
        await log.WaitFor("Azurite", line => line.Contains("successfully listens"), 2 * ClusterTest.Patience);
        await NewClient().CreateIfNotExistsAsync();
    }

    /// <summary>Kills it.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_process is not null) await _process.DisposeAsync();
        _process = null;
    }

    /// <returns>Azurite's arguments.</returns>
    string[] CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        _thumbprint = certificate.Thumbprint;
        File.WriteAllText(Path.Combine(folder, "azurite.pem"), certificate.ExportCertificatePem());
        File.WriteAllText(Path.Combine(folder, "azurite.key"), key.ExportPkcs8PrivateKeyPem());
        return ["--oauth", "basic", "--cert", "azurite.pem", "--key", "azurite.key"];
    }

    SocketsHttpHandler Sockets() => new()
    {
        SslOptions = new SslClientAuthenticationOptions
        {
            RemoteCertificateValidationCallback = (_, shown, _, _) => shown?.GetCertHashString() == _thumbprint,
        },
    };
}
