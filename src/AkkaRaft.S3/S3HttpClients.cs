using Amazon.Runtime;

namespace AkkaRaft.S3;

/// <summary>Gives the SDK an HTTP client whose answers a call's <see cref="S3Silence"/> can watch and end.</summary>
/// <remarks>The SDK parses XML with blocking reads that take no token, and it reports no progress of them.</remarks>
internal sealed class S3HttpClients : HttpClientFactory
{
    static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(new Handler
    {
        // The SDK follows redirects itself, because it must sign the request again.
        InnerHandler = new SocketsHttpHandler { ConnectTimeout = ConnectTimeout, AllowAutoRedirect = false },
    })
    {
        // This would limit a whole upload, however steadily it goes.
        Timeout = Timeout.InfiniteTimeSpan,
    };

    sealed class Handler : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request,
            CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken).NoContext();
            if (S3Silence.Current is not { } silence) return response;
            var body = await response.Content.ReadAsStreamAsync(CancellationToken.None).NoContext();
            var watched = new StreamContent(new WatchedAnswer(body, silence));
            foreach (var (name, values) in response.Content.Headers.NonValidated)
                watched.Headers.TryAddWithoutValidation(name, values);
            response.Content = watched;
            return response;
        }
    }

    sealed class WatchedAnswer(Stream body, S3Silence silence) : S3Body
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer,
            CancellationToken cancellationToken = default)
        {
            // A download outlasts its call, and then brings a token for each read.
            var token = cancellationToken.CanBeCanceled ? cancellationToken : silence.Token;
            var count = await body.ReadAsync(buffer, token).NoContext();
            silence.Restart();
            return count;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing) body.Dispose();
            base.Dispose(disposing);
        }
    }
}
