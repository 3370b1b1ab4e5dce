using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>The part of the replicated state that holds the retained changes of each change feed.</summary>
internal sealed class FeedSection : IStateSection
{
    readonly Dictionary<string, Feed> _feeds = [];
    ImmutableSortedDictionary<string, FeedView>? _view;
    string? _restoring;

    public string Name => "feeds";

    public ImmutableSortedDictionary<string, FeedView> View => _view ??= _feeds.ToImmutableSortedDictionary(
        feed => feed.Key, feed => new FeedView(feed.Value.Rows.Freeze(), feed.Value.Trimmed), StringComparer.Ordinal);

    public void Add(string feed, Row change) => Writable(feed).Rows.Put(change);

    public void Advance(LogEntry entry, ReplicatedState state)
    {
        if (entry is NoteEntry { Note: FeedTrimmed trimmed }) Trim(trimmed.Feed, trimmed.Through);
    }

    /// <summary>Drops the changes of all feeds up to an index.</summary>
    public void TrimAll(LogIndex through)
    {
        foreach (var name in _feeds.Keys) Trim(name, new ActionOrdinal(through.Value, int.MaxValue));
    }

    // In a snapshot, each feed begins with a message that has its name.
    public SectionImage Capture()
    {
        var images = View.Select(feed => (Rows: ActionRows.Image(feed.Value.Rows),
            Head: new Proto.SavedRows { Feed = feed.Key, Trimmed = ActionFormat.Write(feed.Value.Trimmed) })).ToList();
        return new SectionImage(images.Sum(image => image.Rows.Count + 1),
            images.SelectMany(image => image.Rows.Messages.Prepend(image.Head)));
    }

    public void Reset(ReplicatedState state)
    {
        _feeds.Clear();
        (_view, _restoring) = (null, null);
    }

    public void Restore(ReadOnlySpan<byte> message)
    {
        var saved = Parser<Proto.SavedRows>.Read(message);
        if (saved.Trimmed is not null) Writable(_restoring = saved.Feed).Trimmed = ActionFormat.Read(saved.Trimmed);
        foreach (var row in ActionRows.In(saved)) Add(_restoring ?? throw WireChecks.Bad("a change has no feed"), row);
    }

    void Trim(string name, ActionOrdinal through)
    {
        var feed = Writable(name);
        foreach (var row in feed.Rows.Freeze().Scan(to: through.KeyAfter))
        {
            feed.Rows.Remove(row.Key);
            feed.Trimmed = ActionOrdinal.Of(row.Key);
        }
    }

    Feed Writable(string name)
    {
        _view = null;
        if (!_feeds.TryGetValue(name, out var feed)) _feeds.Add(name, feed = new Feed());
        return feed;
    }

    sealed class Feed
    {
        public RowTree Rows { get; } = new();

        public ActionOrdinal Trimmed { get; set; }
    }
}

/// <summary>An immutable view of a feed. <paramref name="Trimmed"/> is the last change that was discarded.</summary>
internal sealed record FeedView(RowTree.Frozen Rows, ActionOrdinal Trimmed);
