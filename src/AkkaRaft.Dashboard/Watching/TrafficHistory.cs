namespace AkkaRaft.Dashboard.Watching;

/// <summary>Write rates and latencies over time, from the differences between the nodes' counters.</summary>
internal sealed class TrafficHistory
{
    static readonly TimeSpan Kept = TimeSpan.FromMinutes(5);

    // An unhealthy node answers late, and its numbers matter most. A longer gap means that polling was paused.
    static readonly TimeSpan LongestStep = TimeSpan.FromSeconds(15);

    readonly Dictionary<NodeId, RaftActivity> _last = [];
    readonly Queue<TrafficData> _points = [];

    public IReadOnlyList<TrafficData> Add(DateTimeOffset now, IReadOnlyCollection<RaftActivity> activities)
    {
        var steps = activities.Where(node => _last.TryGetValue(node.Node, out var before)
            && before.StartedAt == node.StartedAt && node.Uptime > before.Uptime
            && node.Uptime - before.Uptime <= LongestStep)
            .Select(node => (Before: _last[node.Node], Now: node)).ToList();
        if (steps.Count > 0) _points.Enqueue(Point(now, steps));
        foreach (var node in activities) _last[node.Node] = node;
        while (_points.TryPeek(out var oldest) && now - oldest.At > Kept) _points.Dequeue();
        return [.. _points];
    }

    static TrafficData Point(DateTimeOffset now, IReadOnlyList<(RaftActivity Before, RaftActivity Now)> steps)
    {
        var times = steps.SelectMany(step => Added(step.Before.Traffic.CommitTimes, step.Now.Traffic.CommitTimes))
            .GroupBy(time => time.UpTo, (upTo, same) => new RaftTimeCount(upTo, same.Sum(time => time.Count)))
            .OrderBy(time => time.UpTo).ToList();
        return new TrafficData(now.UtcDateTime, PerSecond(traffic => traffic.Committed), Quantile(times, 0.5),
            Quantile(times, 0.99), PerSecond(traffic => traffic.Refused), PerSecond(traffic => traffic.Unknown));

        double PerSecond(Func<RaftTraffic, long> count) => Math.Round(steps.Sum(step =>
            (count(step.Now.Traffic) - count(step.Before.Traffic)) / (step.Now.Uptime - step.Before.Uptime)
                .TotalSeconds), 1);
    }

    static IEnumerable<RaftTimeCount> Added(IReadOnlyList<RaftTimeCount> before, IReadOnlyList<RaftTimeCount> now)
    {
        var old = before.ToDictionary(time => time.UpTo, time => time.Count);
        return now.Select(time => time with { Count = time.Count - old.GetValueOrDefault(time.UpTo) })
            .Where(time => time.Count > 0);
    }

    /// <summary>The upper bound of the bucket that contains the quantile, in milliseconds.</summary>
    static double? Quantile(List<RaftTimeCount> times, double part)
    {
        var left = Math.Ceiling(times.Sum(time => time.Count) * part);
        foreach (var time in times)
        {
            left -= time.Count;
            if (left <= 0) return time.UpTo.TotalMilliseconds;
        }

        return null;
    }
}
