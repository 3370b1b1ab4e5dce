using AkkaRaft.Backups;
using Amazon.Runtime;

namespace AkkaRaft.S3;

/// <summary>Gives the SDK a watched HTTP client: it parses XML with blocking reads that take no token.</summary>
internal sealed class S3HttpClients : HttpClientFactory
{
    public override HttpClient CreateHttpClient(IClientConfig clientConfig) =>
        WatchedHttp.CreateClient(WatchedHttp.CreateSockets());
}
