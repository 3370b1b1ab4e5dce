using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// From the first journal failure until the journals have worked for as long as the node would wait before its next
/// try. A node with a full disk fails at its first write again and again: that is one trouble, which is logged rarely.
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

    /// <summary>In a row: journals that worked for <c>healthy-after</c> end the row.</summary>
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

    /// <returns>How long the journals have failed, if the log should say so now.</returns>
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

    /// <returns>How long the journals had failed, if the trouble ends now.</returns>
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

    /// <summary>Short enough for a status.</summary>
    public static string Describe(string what, Exception? cause) =>
        QuotedError.Short(cause is null ? what : $"{what}: {StorageFailure.Words(cause)}");
}
