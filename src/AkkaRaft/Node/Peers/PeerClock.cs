namespace AkkaRaft.Node;

/// <summary>
/// Bounds on a wall clock, as its offset in ticks to this node's monotonic clock. They stay true while time passes, and
/// when this node's own wall clock jumps.
/// </summary>
internal readonly record struct ClockRange(long Low, long High)
{
    /// <summary>Beyond any time, and small enough that no difference overflows.</summary>
    public const long Unbounded = 4_000_000_000_000_000_000;

    public static readonly ClockRange Unknown = new(-Unbounded, Unbounded);

    /// <summary>How far this clock is certainly ahead of the other; negative if behind.</summary>
    public long SureLeadOver(ClockRange other) =>
        Low > other.High ? Low - other.High : High < other.Low ? High - other.Low : 0;

    /// <summary>How far apart the two clocks may be.</summary>
    public long MostApartFrom(ClockRange other) => Math.Max(High - other.Low, other.High - Low);
}

/// <summary>What this node knows of one voter's wall clock, and when to ask again.</summary>
/// <remarks>
/// The voter has read its clock after the request was sent, and before the reply arrived. So a slow network or a pause
/// only widens the range.
/// </remarks>
internal sealed class PeerClock
{
    /// <summary>A wider range says too little, and is measured again.</summary>
    public static readonly TimeSpan Precision = LogTime.MaxSkew / 2;

    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>For a quiescent group, of which a process may have thousands, and for a voter that is down.</summary>
    static readonly TimeSpan LongInterval = TimeSpan.FromMinutes(1);

    static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    (TimeSpan At, PeerStart? Process)? _asked;
    TimeSpan? _firstAskedAt;
    long _high = ClockRange.Unbounded;

    /// <summary>The last reply: the voter's time in UTC ticks, and when it arrived.</summary>
    public (long Ticks, TimeSpan At)? Reading { get; private set; }

    public ClockRange RangeAt(TimeSpan now) => Reading is var (ticks, at) && now - at <= 3 * LongInterval
        ? new ClockRange(ticks - at.Ticks, _high)
        : ClockRange.Unknown;

    public bool IsDue(TimeSpan now, PeerStart? process, bool mayRest)
    {
        // A process that has just started has missed the last request.
        if (_asked is not { } asked || asked.Process != process) return true;
        if (Reading is var (_, at) && at >= asked.At && RangeAt(now) is { High: < ClockRange.Unbounded } range
            && range.High - range.Low > Precision.Ticks) return now - at >= RetryInterval;
        var isDown = asked.At - (Reading?.At ?? _firstAskedAt) > LongInterval;
        return now - asked.At >= (mayRest || isDown ? LongInterval : Interval);
    }

    public void OnAsked(TimeSpan now, PeerStart? process)
    {
        _asked = (now, process);
        _firstAskedAt ??= now;
    }

    public void OnReply(ClockReply reply, TimeSpan now)
    {
        _high = reply.AskedAt is >= 0 and var asked && asked <= now.Ticks
            ? reply.UtcTicks - asked
            : ClockRange.Unbounded;
        Reading = (reply.UtcTicks, now);
    }

    /// <summary>Discards the reading, and makes a request due.</summary>
    public void Forget() => (Reading, _asked, _firstAskedAt) = (null, null, null);
}
