using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Within one leadership: appends an entry that trims a feed, when that exceeds the leader's limits.</summary>
internal sealed class FeedRetention(NodeContext context, ActiveNode node)
{
    /// <summary>A feed may exceed each limit by this part, so that not every change costs a second entry.</summary>
    const int Slack = 16;

    LogIndex _lastTrim;
    TimeSpan _lookAtAges;

    public void Look(ImmutableSortedDictionary<string, FeedView> feeds)
    {
        if (feeds.IsEmpty || !node.MayPropose || node.State.Applied < _lastTrim) return;
        var (settings, now) = (context.Settings, context.Now.Monotonic);
        var oldest = (GroupClock.Next(node.State).Clock - settings.FeedMaxAge).Ticks;
        var looksAtAges = now >= _lookAtAges;
        if (looksAtAges) _lookAtAges = now + (settings.FeedMaxAge / Slack);
        foreach (var (name, feed) in feeds)
        {
            var (count, bytes) = (feed.Rows.Count, feed.Rows.Bytes);
            if (!looksAtAges && count - (count / Slack) <= settings.FeedMaxChanges
                && bytes - (bytes / Slack) <= settings.FeedMaxBytes) continue;

            ActionOrdinal? through = null;
            foreach (var row in feed.Rows.Scan())
            {
                if (count <= settings.FeedMaxChanges && bytes <= settings.FeedMaxBytes
                    && ActionRows.ChangeIn(row).Clock >= oldest) break;
                (count, bytes, through) = (count - 1, bytes - row.Bytes.Length, ActionOrdinal.Of(row.Key));
            }

            if (through is null) continue;
            node.Propose(new Proposal { Note = new FeedTrimmed(name, through.Value) });
            _lastTrim = node.State.Log.Last.Index;
        }
    }
}
