namespace AkkaRaft.TestKit;

/// <summary>Faults of the state machine of one replica.</summary>
[Flags]
public enum MachineFaults
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary>A handler of a machine with tables throws once, on one replica, after it has made its writes.</summary>
    HandlerThrowsOnce = 1,

    /// <summary>A state machine hangs until its process is restarted.</summary>
    Hang = 2,

    /// <summary>All of them.</summary>
    All = HandlerThrowsOnce | Hang,
}
