namespace AkkaRaft.Backups;

/// <summary>An SDK's HTTP client, whose answers a call's <see cref="StoreSilence"/> can watch and end.</summary>
/// <remarks>An SDK reports no progress while it reads an answer, and may read it without a token.</remarks>
internal static class WatchedHttp
{
    static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The archive keeps a connection busy forever, and would never notice that DNS has changed.</summary>
    static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(5);

    /// <summary>Does not follow redirects, because the SDK must sign the request again.</summary>
    public static SocketsHttpHandler CreateSockets() => new()
    {
        ConnectTimeout = ConnectTimeout, PooledConnectionLifetime = ConnectionLifetime, AllowAutoRedirect = false,
    };

    public static HttpClient CreateClient(SocketsHttpHandler sockets) => new(new Handler { InnerHandler = sockets })
    {
        // This would limit a whole upload, however steadily it goes.
        Timeout = Timeout.InfiniteTimeSpan,
    };

    sealed class Handler : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request,
            CancellationToken cancellationToken)
        {
            if (StoreSilence.Current is not { } silence)
                return await base.SendAsync(request, cancellationToken).NoContext();
            // An SDK that resumes a broken download sends that request with the token of a call that has long ended.
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, silence.Token);
            var response = await base.SendAsync(request, either.Token).NoContext();
            var body = await response.Content.ReadAsStreamAsync(CancellationToken.None).NoContext();
            var watched = new StreamContent(new WatchedAnswer(body, silence));
            foreach (var (name, values) in response.Content.Headers.NonValidated)
                watched.Headers.TryAddWithoutValidation(name, values);
            response.Content = watched;
            return response;
        }
    }

    sealed class WatchedAnswer(Stream body, StoreSilence silence) : AnswerBody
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
