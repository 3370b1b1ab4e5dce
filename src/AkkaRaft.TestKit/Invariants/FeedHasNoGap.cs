namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// A reader of a change feed gets exactly the change that follows its position, or a justified error.
/// </summary>
internal sealed class FeedHasNoGap : ClusterInvariant
{
    readonly Dictionary<(string Feed, ChangePosition Change), ActionOrdinal> _before = [];
    readonly Dictionary<string, ActionOrdinal> _trimmed = [];
    readonly HashSet<ulong> _histories = [];

    public override string Name => "Feed Has No Gap";

    public override string Section => "docs/change-feeds.md";

    public override bool SpansHistories => true;

    public override void OnApplied(NodeView node, LogEntry entry, ReadOnlyMemory<byte> result, ClusterView cluster)
    {
        if (node.Actions() is not { } view) return;
        _histories.Add(view.History);
        // No reader may get these changes under the old id, and OnRead fails for one that is not recorded.
        if (node.State is { } state && view.PrecedesHistoryOf(state)) return;
        foreach (var (name, feed) in view.Feeds)
        {
            if (feed.Trimmed.CompareTo(_trimmed.GetValueOrDefault(name)) > 0) _trimmed[name] = feed.Trimmed;
            // From the newest change back to one that is known.
            ChangePosition? later = null;
            foreach (var ordinal in feed.Rows.Scan(isDescending: true).Select(row => ActionOrdinal.Of(row.Key))
                .Append(feed.Trimmed))
            {
                if (later is { } change && !_before.TryAdd((name, change), ordinal))
                {
                    Holds(_before[(name, change)] == ordinal, cluster,
                        $"the feed {name} of {node} has another change before {change} than it had elsewhere");
                    break;
                }

                later = new ChangePosition(view.History, ordinal);
            }
        }
    }

    public override void OnRead(string feed, ChangePosition after, ChangePosition? change,
        ChangesUnavailableException? error, ClusterView cluster)
    {
        if (change is { } next)
        {
            Holds((after.History == 0 || after.History == next.History)
                && after.ActionOrdinal.CompareTo(next.ActionOrdinal) < 0
                && _before.TryGetValue((feed, next), out var before)
                && before.CompareTo(after.ActionOrdinal) <= 0, cluster,
                $"a reader of the feed {feed} gets {next} after {after}");
        }
        else
        {
            Holds(error!.IsOtherHistory ? _histories.Count(history => history != 0) > 1
                : _trimmed.GetValueOrDefault(feed).CompareTo(after.ActionOrdinal) > 0, cluster,
                $"a reader of the feed {feed} gets an error without a reason: {error.Message}");
        }
    }
}
