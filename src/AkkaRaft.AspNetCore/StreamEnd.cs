using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace AkkaRaft.AspNetCore;

/// <summary>Cancels the <c>RequestAborted</c> of an event stream or a web socket when the drain time is over. The web
/// server, and with it the node, would wait for such a request until the host loses its patience.</summary>
internal sealed class StreamEnd : IAsyncDisposable
{
    readonly HttpContext _context;
    readonly CancellationToken _client;
    readonly CancellationToken _drained;
    readonly CancellationTokenSource _end;
    readonly CancellationTokenRegistration _ofQuietStream;

    CancellationTokenRegistration _ofBegunAnswer;
    bool _isOver;

    /// <summary>Before the endpoint gets the token. What it will answer is not known yet.</summary>
    public StreamEnd(HttpContext context, CancellationToken drained)
    {
        (_context, _client, _drained) = (context, context.RequestAborted, drained);
        _end = CancellationTokenSource.CreateLinkedTokenSource(_client);
        context.RequestAborted = _end.Token;
        context.Response.OnStarting(Begins);
        // A stream without an event so far has only its headers. The context itself belongs to the request's thread.
        var headers = context.Response.Headers;
        _ofQuietStream = drained.Register(() =>
        {
            if (IsEventStream(headers)) _end.Cancel();
        });
    }

    /// <summary>Whether the drain has ended the request, not its client.</summary>
    public bool HasCome => _end.IsCancellationRequested && !_client.IsCancellationRequested;

    public async ValueTask DisposeAsync()
    {
        _isOver = true;
        await _ofQuietStream.DisposeAsync().NoContext();
        await _ofBegunAnswer.DisposeAsync().NoContext();
        _context.RequestAborted = _client;
        _end.Dispose();
    }

    Task Begins()
    {
        if (!_isOver && (IsEventStream(_context.Response.Headers) || IsSocket(_context)))
            _ofBegunAnswer = _drained.Register(_end.Cancel);
        return Task.CompletedTask;
    }

    static bool IsEventStream(IHeaderDictionary headers) =>
        headers.ContentType.ToString().StartsWith("text/event-stream", StringComparison.OrdinalIgnoreCase);

    // HTTP/2 has no status 101.
    static bool IsSocket(HttpContext context) =>
        context.Response.StatusCode == StatusCodes.Status101SwitchingProtocols
        || (context.Response.StatusCode == StatusCodes.Status200OK
            && context.Features.Get<IHttpExtendedConnectFeature>() is { IsExtendedConnect: true });
}
