namespace AkkaRaft.Dispatch;

/// <summary>
/// Marks where one of the few threads runs an application's handlers, which may stand. Another thread always has the
/// sockets meanwhile. For work that is queued already one is woken only if the handlers were slow of late.
/// </summary>
internal sealed class HandlerWait
{
    /// <summary>After so many quick calls in a row the next one is expected to be quick.</summary>
    const int QuickInARow = 8;

    static readonly TimeSpan Quick = TimeSpan.FromMilliseconds(1);

    long _begun;
    int _quick;

    /// <summary>Right before the handlers.</summary>
    public void Begin()
    {
        WorkerPool.BeginWait(isShort: _quick == QuickInARow);
        _begun = TimeProvider.System.GetTimestamp();
    }

    /// <summary>Right after them, whatever came of it.</summary>
    public void End()
    {
        _quick = TimeProvider.System.GetElapsedTime(_begun) < Quick ? Math.Min(_quick + 1, QuickInARow) : 0;
        WorkerPool.EndWait();
    }
}
