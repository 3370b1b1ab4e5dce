namespace AkkaRaft.Client;

/// <summary>Lets callers' threads refuse commands while the client's actor would refuse them anyway.</summary>
internal sealed class OverloadGate
{
    long _closedUpTo;
    volatile bool _hasRefused;

    /// <summary>Whether a new command with this timeout is refused. One without a timeout never is.</summary>
    public bool Refuses(TimeSpan timeout)
    {
        if (timeout.Ticks <= 0 || timeout.Ticks > Volatile.Read(ref _closedUpTo)) return false;
        _hasRefused = true;
        return true;
    }

    /// <summary>Sets the longest timeout that is refused; zero opens the gate.</summary>
    /// <returns>Whether a command was refused since the last call.</returns>
    public bool CloseUpTo(TimeSpan timeout)
    {
        Volatile.Write(ref _closedUpTo, timeout.Ticks);
        return Interlocked.Exchange(ref _hasRefused, false);
    }
}
