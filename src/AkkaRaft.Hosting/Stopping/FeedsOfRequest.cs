namespace AkkaRaft.Hosting.Stopping;

/// <summary>
/// Lets the feed readers of an HTTP request end with the drain. A feed has no end of its own, so the web server would
/// wait for the request until the shutdown timeout.
/// </summary>
internal sealed class FeedsOfRequest(CancellationToken drained)
{
    volatile bool _isRead;

    /// <summary>Null outside a request.</summary>
    public static AsyncLocal<FeedsOfRequest?> Current { get; } = new();

    /// <summary>Whether the drain has canceled a reader.</summary>
    public bool AreEnded => _isRead && drained.IsCancellationRequested;

    /// <returns>The token that ends the reader.</returns>
    public CancellationToken BeginReading()
    {
        _isRead = true;
        return drained;
    }
}
