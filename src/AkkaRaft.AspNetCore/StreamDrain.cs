using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace AkkaRaft.AspNetCore;

/// <summary>
/// Ends the endless parts of one request when a stopping host's drain time is over: an event stream or web socket
/// through <c>RequestAborted</c>, and change feeds through their own token. The web server, and with it the node, would
/// otherwise wait for the request until the shutdown timeout.
/// </summary>
internal sealed class StreamDrain : IAsyncDisposable
{
    readonly HttpContext _context;
    readonly CancellationToken _client;
    readonly CancellationToken _drained;
    readonly CancellationTokenSource _end;
    readonly CancellationTokenRegistration _beforeResponse;

    CancellationTokenRegistration _duringResponse;
    bool _isDisposed;
    volatile bool _readsFeed;

    /// <summary>Create it before the endpoint runs, when the kind of response is not known yet.</summary>
    public StreamDrain(HttpContext context, CancellationToken drained)
    {
        (_context, _client, _drained) = (context, context.RequestAborted, drained);
        _end = CancellationTokenSource.CreateLinkedTokenSource(_client);
        context.RequestAborted = _end.Token;
        context.Response.OnStarting(OnResponseStarting);
        // Before its first event, a stream is known only by its headers. The context itself is not thread-safe.
        var headers = context.Response.Headers;
        _beforeResponse = drained.Register(() =>
        {
            if (IsEventStream(headers)) _end.Cancel();
        });
    }

    /// <summary>Whether the drain has ended the request, not its client.</summary>
    public bool IsDrained => (_end.IsCancellationRequested && !_client.IsCancellationRequested)
        || (_readsFeed && _drained.IsCancellationRequested);

    /// <summary>Returns the token that ends a change feed of this request.</summary>
    public CancellationToken BeginFeed()
    {
        _readsFeed = true;
        return _drained;
    }

    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await _beforeResponse.DisposeAsync().NoContext();
        await _duringResponse.DisposeAsync().NoContext();
        _context.RequestAborted = _client;
        _end.Dispose();
    }

    Task OnResponseStarting()
    {
        if (!_isDisposed && (IsEventStream(_context.Response.Headers) || IsWebSocket(_context)))
            _duringResponse = _drained.Register(_end.Cancel);
        return Task.CompletedTask;
    }

    static bool IsEventStream(IHeaderDictionary headers) =>
        headers.ContentType.ToString().StartsWith("text/event-stream", StringComparison.OrdinalIgnoreCase);

    // HTTP/2 has no status 101.
    static bool IsWebSocket(HttpContext context) =>
        context.Response.StatusCode == StatusCodes.Status101SwitchingProtocols
        || (context.Response.StatusCode == StatusCodes.Status200OK
            && context.Features.Get<IHttpExtendedConnectFeature>() is { IsExtendedConnect: true });
}
