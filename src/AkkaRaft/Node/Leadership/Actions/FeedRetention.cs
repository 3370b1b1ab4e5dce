using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Appends an entry that trims a feed, when that exceeds the leader's limits.</summary>
internal sealed class FeedRetention(NodeContext context, ActiveNode node, LeaderWrites writes)
{
    /// <summary>A feed may exceed each limit by 1/16, so that not every change costs a second entry.</summary>
    const int Slack = 16;

    int _unappended;
    LogIndex _lastTrim;
    TimeSpan _nextAgeCheck;

    public void TrimIfDue(ImmutableSortedDictionary<string, FeedView> feeds)
    {
        if (feeds.IsEmpty || !writes.MayPropose || _unappended > 0 || node.State.Applied < _lastTrim) return;
        var (settings, now) = (context.Settings, context.Now.Monotonic);
        var oldest = (GroupClock.Next(node.State).Clock - settings.FeedMaxAge).Ticks;
        var checksAge = now >= _nextAgeCheck;
        if (checksAge) _nextAgeCheck = now + (settings.FeedMaxAge / Slack);
        foreach (var (name, feed) in feeds)
        {
            var (count, bytes) = (feed.Rows.Count, feed.Rows.Bytes);
            if (!checksAge && count - (count / Slack) <= settings.FeedMaxChanges
                && bytes - (bytes / Slack) <= settings.FeedMaxBytes) continue;

            ActionOrdinal? through = null;
            foreach (var row in feed.Rows.Scan())
            {
                if (count <= settings.FeedMaxChanges && bytes <= settings.FeedMaxBytes
                    && ActionRows.ChangeIn(row).Clock >= oldest) break;
                (count, bytes, through) = (count - 1, bytes - row.Bytes.Length, ActionOrdinal.Of(row.Key));
            }

            if (through is null) continue;
            _unappended++;
            writes.Propose([new FeedTrimmed(name, through.Value)],
                appended => (_unappended, _lastTrim) = (_unappended - 1, appended?.Index ?? _lastTrim));
        }
    }
}
