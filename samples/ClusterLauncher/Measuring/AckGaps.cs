using System.Diagnostics;

namespace AkkaRaft.Samples.ClusterLauncher.Measuring;

/// <summary>Measures the longest time without an acknowledged write.</summary>
internal sealed class AckGaps
{
    readonly Lock _gate = new();
    long _last = Stopwatch.GetTimestamp();
    TimeSpan _longest;
    long _count;

    public void Acknowledged()
    {
        lock (_gate)
        {
            var now = Stopwatch.GetTimestamp();
            var gap = Stopwatch.GetElapsedTime(_last, now);
            if (gap > _longest) _longest = gap;
            _last = now;
            _count++;
        }
    }

    /// <summary>Since the last call.</summary>
    public (long Count, TimeSpan Longest) TakeOut()
    {
        lock (_gate)
        {
            // The gap that is still in progress counts too.
            var open = Stopwatch.GetElapsedTime(_last);
            var seen = (_count, open > _longest ? open : _longest);
            _count = 0;
            _longest = TimeSpan.Zero;
            _last = Stopwatch.GetTimestamp();
            return seen;
        }
    }
}
