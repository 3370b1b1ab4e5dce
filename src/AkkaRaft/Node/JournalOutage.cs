using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// From the first journal failure until the journals have worked for as long as the node would wait before its next
/// try. A node with a full disk fails at its first write again and again: that is one trouble, which is logged rarely.
/// </summary>
internal sealed class JournalOutage(RaftSettings settings)
{
    static readonly TimeSpan FirstSilence = TimeSpan.FromMinutes(1);
    static readonly TimeSpan LongestSilence = TimeSpan.FromHours(1);

    string _what = "";
    TimeSpan? _since;
    TimeSpan? _retryAt;
    TimeSpan _silence;
    TimeSpan _nextWord;

    /// <summary>In a row: journals that worked for <c>healthy-after</c> end the row.</summary>
    public int Failures { get; private set; }

    public bool IsOn => _since is not null;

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
        _what = what;
        if (_since is null)
        {
            _since = now;
            _silence = FirstSilence;
        }
        else if (now < _nextWord)
        {
            return null;
        }
        else
        {
            _silence = _silence * 2 < LongestSilence ? _silence * 2 : LongestSilence;
        }

        _nextWord = now + _silence;
        return now - _since.Value;
    }

    public TimeSpan Wait(TimeSpan now)
    {
        _retryAt = now + Pause;
        return Pause;
    }

    public void Retry() => _retryAt = null;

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
        Trouble = IsOn ? _what : null,
        FailingFor = now - _since,
        RetryIn = _retryAt is { } at ? (at > now ? at - now : TimeSpan.Zero) : null,
    };

    /// <summary>Short enough for a status.</summary>
    public static string Describe(string what, Exception? cause) =>
        QuotedError.Short(cause is null ? what : $"{what}: {StorageFailure.Words(cause)}");
}
