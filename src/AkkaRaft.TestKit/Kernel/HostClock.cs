namespace AkkaRaft.TestKit.Kernel;

/// <summary>A simulated computer's clock. It may drift or be skewed, and runs on while its process is down.</summary>
internal sealed class HostClock(Func<TimeSpan> trueTime, TimeSpan origin)
{
    /// <summary>The wall clock at first.</summary>
    public static readonly DateTimeOffset Epoch = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    readonly TimeSpan _origin = origin;
    TimeSpan _trueBase = trueTime();
    TimeSpan _localBase = origin;

    /// <summary>Local seconds per true second.</summary>
    public double Rate { get; private set; } = 1;

    /// <summary>Positive if the wall clock is ahead.</summary>
    public TimeSpan Skew
    {
        get;
        set => (LatestUtc, field) = (LatestUtc, value);
    }

    /// <summary>The latest time that the wall clock has ever shown.</summary>
    public DateTimeOffset LatestUtc
    {
        get => field > Utc ? field : Utc;
        private set;
    }

    public TimeSpan Monotonic
    {
        get
        {
            var passed = trueTime() - _trueBase;
            return _localBase + (Rate == 1 ? passed : passed * Rate);
        }
    }

    /// <summary>The wall clock. Only rate and <see cref="Skew"/> affect it, not the uptime.</summary>
    public DateTimeOffset Utc => Epoch + (Monotonic - _origin) + Skew;

    public void SetRate(double rate)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(rate);
        (_localBase, _trueBase) = (Monotonic, trueTime());
        Rate = rate;
    }

    /// <summary>The true time of a local wait.</summary>
    public TimeSpan ToTrue(TimeSpan local) => Rate == 1 ? local : local / Rate;
}

/// <summary>A host's clock and timers, in virtual time.</summary>
internal sealed class HostTimeProvider(SimulatedHost host) : TimeProvider
{
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override long GetTimestamp() => (host.Clock.Monotonic + host.HandlerTime.Ahead).Ticks;

    public override DateTimeOffset GetUtcNow() => host.Clock.Utc;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new HostTimer(host, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }
}

/// <summary>A timer that fires as an event of the simulation kernel.</summary>
internal sealed class HostTimer(SimulatedHost host, Action callback) : ITimer
{
    readonly ulong _key = host.NextTaskKey();

    SimulationEvent? _pending;
    TimeSpan _period;
    bool _isDisposed;

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        if (_isDisposed) return false;
        _pending?.Cancel();
        _pending = null;
        _period = period;
        if (dueTime != Timeout.InfiniteTimeSpan) Arm(dueTime);
        return true;
    }

    public void Dispose()
    {
        _isDisposed = true;
        _pending?.Cancel();
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    void Arm(TimeSpan delay) => _pending = host.Kernel.After(host.Clock.ToTrue(delay), _key, host, Fire);

    void Fire()
    {
        _pending = null;
        if (_period > TimeSpan.Zero) Arm(_period);
        callback();
    }
}
