namespace AkkaRaft;

/// <summary>What a <see cref="RaftHold"/> keeps from running. <c>akkaraft holds release</c> ends one kind.</summary>
internal enum RaftHoldKind
{
    /// <summary>Timers, after a restore or because their handler has failed or could not run.</summary>
    Timers,

    /// <summary>Outbox messages, after a restore or because they have used up their attempts.</summary>
    Outbox,

    /// <summary>The removal of expired rows, after a restore.</summary>
    Expiry,

    /// <summary>The command types in whose handlers several leaders have died.</summary>
    Handlers,

    /// <summary>A build that does not fit the data, or whose migration has failed.</summary>
    Build,

    /// <summary>Projections, after a restore, with a new journal, or at an event that keeps failing.</summary>
    Projections,

    /// <summary>What a state machine withholds for a time after a restore, such as locks. Only time ends it.</summary>
    Wait,
}
