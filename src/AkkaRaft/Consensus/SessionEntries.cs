namespace AkkaRaft.Consensus;

/// <summary>
/// A command's position in a client's session: it is applied once, however often it is in the log (thesis 6.3). A retry
/// keeps the <paramref name="Sequence"/>, which counts from 1. The client needs no results below
/// <paramref name="LowestUnanswered"/>.
/// </summary>
internal readonly record struct SessionStamp(LogIndex Session, long Sequence, long LowestUnanswered)
{
    /// <summary>Bytes in an entry, on the wire and in the journal, rounded up.</summary>
    public const int Size = 36;
}

/// <summary>A session's limits. They are logged, so that all nodes decide alike whatever their settings.</summary>
/// <param name="Timeout">The session ends when the log's time has moved this far since its last entry.</param>
/// <param name="MaxSessions">At this number, the longest idle session is evicted; in format 1 none is opened.</param>
/// <param name="MaxResults">The maximum number of unanswered commands.</param>
/// <param name="MaxResultBytes">Above it the oldest results are forgotten, but never that they were applied.</param>
internal sealed record SessionLimits(TimeSpan Timeout, int MaxSessions, int MaxResults, int MaxResultBytes);

/// <summary>A request that opens, keeps or closes a session.</summary>
internal abstract record SessionRequest;

internal sealed record OpenSession(SessionLimits Limits) : SessionRequest;

/// <summary>Keeps an idle session, or closes it.</summary>
internal sealed record KeepSession(LogIndex Session, long LowestUnanswered, bool Closes) : SessionRequest;

internal sealed record OpenSessionEntry(EntryId Id, DateTimeOffset Time, SessionLimits Limits) : LogEntry(Id, Time)
{
    /// <summary>
    /// The session's id, chosen at random by the leader: after a recovery the log may use an index again, and an id
    /// must never identify two clients. Null in log format 1, where the entry's index is the id.
    /// </summary>
    public LogIndex? Name { get; init; }

    public LogIndex Session => Name ?? Index;

    protected override int OwnSize => 44;
}

internal sealed record KeepSessionEntry(EntryId Id, DateTimeOffset Time, LogIndex Session, long LowestUnanswered,
    bool Closes) : LogEntry(Id, Time)
{
    protected override int OwnSize => 32;
}
