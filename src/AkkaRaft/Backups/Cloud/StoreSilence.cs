namespace AkkaRaft.Backups;

/// <summary>Cancels one call to the server when no byte has moved for <see cref="Limit"/>.</summary>
internal sealed class StoreSilence : IDisposable
{
    /// <summary>There is no limit on a whole call, because a large upload on a slow link may take any time.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    static readonly AsyncLocal<StoreSilence?> s_current = new();

    // Never disposed of, because the timer's callback may still run after Dispose. It holds no resources.
    readonly CancellationTokenSource _source = new();
    readonly CancellationTokenRegistration _caller;
    readonly ITimer _timer;

    public StoreSilence(TimeProvider time, CancellationToken cancellation)
    {
        s_current.Value = this;
        _caller = cancellation.Register(_source.Cancel);
        _timer = time.CreateTimer(_ => _source.Cancel(), null, Limit, Timeout.InfiniteTimeSpan);
    }

    /// <summary>That of the call on whose behalf the SDK is running.</summary>
    public static StoreSilence? Current => s_current.Value;

    /// <summary>Canceled at the limit, or by the caller.</summary>
    public CancellationToken Token => _source.Token;

    /// <summary>The body of a request. The limit starts again whenever the connection takes more of it.</summary>
    public Stream Body(MemoryStream bytes) => new WatchedBody(bytes, this);

    /// <summary>Starts the limit again, or a longer one.</summary>
    public void Restart(TimeSpan? limit = null) => _timer.Change(limit ?? Limit, Timeout.InfiniteTimeSpan);

    public void Dispose()
    {
        _timer.Dispose();
        _caller.Dispose();
    }

    // In a class that derives from MemoryStream, all ways to read a block end in this overload.
    sealed class WatchedBody(MemoryStream bytes, StoreSilence silence)
        : MemoryStream(bytes.GetBuffer(), 0, (int)bytes.Length, writable: false)
    {
        public override int Read(byte[] buffer, int offset, int count)
        {
            silence.Restart();
            return base.Read(buffer, offset, count);
        }
    }
}
