namespace AkkaRaft.Dispatch;

/// <summary>
/// Brackets an application's handlers, which may block a <see cref="WorkerPool"/> thread. Another thread always polls
/// the sockets meanwhile, but one is woken for queued work only if the handlers were recently slow.
/// </summary>
internal sealed class HandlerWait
{
    /// <summary>After this many consecutive quick calls, the next one is expected to be quick.</summary>
    const int QuickInARow = 8;

    static readonly TimeSpan Quick = TimeSpan.FromMilliseconds(1);

    long _begun;
    int _quick;

    public void Begin()
    {
        WorkerPool.BeginWait(isShort: _quick == QuickInARow);
        _begun = TimeProvider.System.GetTimestamp();
    }

    /// <summary>Ends the wait. Must follow every <see cref="Begin"/>, even if a handler throws.</summary>
    public void End()
    {
        _quick = TimeProvider.System.GetElapsedTime(_begun) < Quick ? Math.Min(_quick + 1, QuickInARow) : 0;
        WorkerPool.EndWait();
    }
}
