namespace AkkaRaft.Node;

/// <summary>The commands that threw and made this node replay its log (<see cref="StateDoubt"/>).</summary>
internal sealed class ReplayHistory
{
    static readonly TimeSpan FirstBackoff = TimeSpan.FromSeconds(5);
    static readonly TimeSpan LongestBackoff = TimeSpan.FromMinutes(5);

    readonly SortedSet<LogIndex> _failed = [];
    TimeSpan _backoff;

    /// <summary>
    /// The last command that threw here but succeeded on another replica, which may have forgotten it since.
    /// </summary>
    public LogIndex Refuted { get; set; }

    /// <summary>The command that caused the latest replay.</summary>
    public LogIndex Last { get; private set; }

    /// <summary>Whether <see cref="Last"/> has thrown in a replay too.</summary>
    public bool IsRepeated => _backoff > TimeSpan.Zero;

    public bool HasFailed(LogIndex command) => _failed.Contains(command);

    /// <summary>
    /// No command from <paramref name="first"/> to <paramref name="last"/> has thrown in this replay. If one of them
    /// threw before, that failure was transient, and the later commands ran on a state that lacked its write. Their
    /// failures then prove nothing and are forgotten. Otherwise one more transient failure would count as a repetition,
    /// and revoke an acknowledged write.
    /// </summary>
    public void OnPassed(LogIndex first, LogIndex last)
    {
        if (_failed.Count > 0 && first <= last && _failed.GetViewBetween(first, last).Count > 0)
            _failed.RemoveWhere(index => index >= first);
    }

    /// <param name="command">The failure that causes the replay.</param>
    /// <param name="unconfirmed">All failures that the replay retries.</param>
    /// <param name="compacted">The log is compacted up to here.</param>
    /// <returns>The wait before the replay; zero for a command's first one.</returns>
    public TimeSpan Add(LogIndex command, IEnumerable<LogIndex> unconfirmed, LogIndex compacted)
    {
        _failed.RemoveWhere(index => index <= compacted);
        _failed.UnionWith(unconfirmed);
        _backoff = command != Last ? TimeSpan.Zero
            : new TimeSpan(Math.Clamp(2 * _backoff.Ticks, FirstBackoff.Ticks, LongestBackoff.Ticks));
        Last = command;
        return _backoff;
    }
}
