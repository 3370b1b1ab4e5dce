using AkkaRaft.Metrics;

namespace AkkaRaft.Diagnostics;

/// <summary>Measures the log journal's writes, from request to confirmation, in bounded memory.</summary>
internal sealed class JournalLatency
{
    const int MaxInFlight = 1024;
    const double Weight = 1 / 16.0;
    const int Seconds = 60;

    readonly Queue<(long WriteId, TimeSpan Since)> _underWay = [];
    readonly (long Second, TimeSpan Max)[] _ring = new (long, TimeSpan)[Seconds];

    TimeSpan _mean;

    public NodeMetrics? Metrics { get; init; }

    public long Count { get; private set; }

    /// <summary>Starts timing a write, unless too many are in flight: the oldest reveal a stall.</summary>
    public void Began(long writeId, TimeSpan now)
    {
        if (_underWay.Count < MaxInFlight) _underWay.Enqueue((writeId, now));
    }

    /// <summary>Records the latency of this write, and of all earlier ones in flight.</summary>
    public void Confirmed(long writeId, TimeSpan now)
    {
        while (_underWay.TryPeek(out var write) && write.WriteId <= writeId)
        {
            _underWay.Dequeue();
            Note(now - write.Since, now);
        }
    }

    public RaftJournalStatus StatusAt(TimeSpan now)
    {
        var oldest = SecondOf(now) - Seconds;
        var max = TimeSpan.Zero;
        foreach (var (second, longest) in _ring)
        {
            if (second > oldest && longest > max) max = longest;
        }

        // The mean may be of older writes: it must not exceed the last minute's longest.
        return new RaftJournalStatus
        {
            Writes = Count,
            Mean = _mean < max ? _mean : max,
            Max = max,
            WritingFor = _underWay.TryPeek(out var write) ? now - write.Since : null,
        };
    }

    void Note(TimeSpan took, TimeSpan now)
    {
        _mean = Count == 0 ? took : _mean + ((took - _mean) * Weight);
        Count++;
        Metrics?.Stored(took);
        var second = SecondOf(now);
        ref var place = ref _ring[second % Seconds];
        place = place.Second == second && place.Max > took ? place : (second, took);
    }

    // From 1: empty slots of the ring have second 0.
    static long SecondOf(TimeSpan now) => Math.Max(0, (long)now.TotalSeconds) + 1;
}
