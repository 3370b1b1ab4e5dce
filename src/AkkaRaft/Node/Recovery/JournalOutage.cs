namespace AkkaRaft.Node;

/// <summary>
/// Tracks an outage of the journals, for backoff and rate-limited logging. It lasts from the first failure until the
/// journals have worked for one backoff period. So a full disk, which fails the first write after every restart, counts
/// as one outage.
/// </summary>
internal sealed class JournalOutage(RaftSettings settings)
{
    static readonly TimeSpan FirstLogInterval = TimeSpan.FromMinutes(1);
    static readonly TimeSpan MaxLogInterval = TimeSpan.FromHours(1);

    string _lastError = "";
    TimeSpan? _since;
    TimeSpan? _retryAt;
    TimeSpan _logInterval;
    TimeSpan _nextLogAt;

    /// <summary>Consecutive failures. Journals that work for <c>healthy-after</c> reset the count.</summary>
    public int Failures { get; private set; }

    public bool IsOngoing => _since is not null;

    public TimeSpan Pause
    {
        get
        {
            var wait = settings.JournalRestartBackoffMin * Math.Pow(2, Math.Clamp(Failures - 1, 0, 20));
            return wait < settings.JournalRestartBackoffMax ? wait : settings.JournalRestartBackoffMax;
        }
    }

    /// <returns>The duration of the outage so far, if it is time to log it; otherwise null.</returns>
    public TimeSpan? Failed(string what, TimeSpan now, TimeSpan? openSince)
    {
        if (now - openSince > settings.JournalHealthyAfter) Failures = 0;
        Failures++;
        _lastError = what;
        if (_since is null)
        {
            _since = now;
            _logInterval = FirstLogInterval;
        }
        else if (now < _nextLogAt)
        {
            return null;
        }
        else
        {
            _logInterval = _logInterval * 2 < MaxLogInterval ? _logInterval * 2 : MaxLogInterval;
        }

        _nextLogAt = now + _logInterval;
        return now - _since.Value;
    }

    public TimeSpan ScheduleRetry(TimeSpan now)
    {
        _retryAt = now + Pause;
        return Pause;
    }

    public void OnRetry() => _retryAt = null;

    /// <returns>The duration of the outage, if it ends now; otherwise null.</returns>
    public TimeSpan? IsOver(TimeSpan now, TimeSpan openSince)
    {
        if (_since is not { } since || now - openSince < Pause) return null;
        _since = null;
        return openSince - since;
    }

    public RaftJournalStatus AddTo(RaftJournalStatus status, TimeSpan now) => status with
    {
        Failures = Failures,
        Trouble = IsOngoing ? _lastError : null,
        FailingFor = now - _since,
        RetryIn = _retryAt is { } at ? (at > now ? at - now : TimeSpan.Zero) : null,
    };
}
