namespace AkkaRaft.Dashboard.Watching;

/// <summary>Merges the nodes' recent events for the dashboard, and keeps those of lost or restarted nodes.</summary>
internal sealed class Timeline
{
    const int MaxEvents = 200;

    Dictionary<(NodeId Node, DateTimeOffset StartedAt, long Number), RaftHappening> _all = [];

    public IReadOnlyList<EventData> Add(IEnumerable<RaftActivity> activities)
    {
        foreach (var node in activities)
        {
            foreach (var one in node.Happenings) _all[(node.Node, node.StartedAt, one.Number)] = one;
        }

        var ordered = _all.OrderBy(one => one.Value.At).ThenBy(one => one.Key.Node).ThenBy(one => one.Key.Number)
            .ToList();
        // Each member reports the same membership change, and again after a restart.
        var once = ordered.DistinctBy(one => one.Value.MembersSince is null
            ? (one.Key.Node, one.Key.StartedAt, one.Key.Number, "")
            : (default, default, 0, one.Value.Text)).TakeLast(MaxEvents).ToList();
        _all = once.ToDictionary();
        return [.. once.Select(one => new EventData(one.Value.At.UtcDateTime, one.Key.Node.Value,
            one.Value.Kind.ToString().ToLowerInvariant(), one.Value.Text)
            { Leader = one.Value.Leader?.Value, Term = one.Value.Term?.Value })];
    }
}
