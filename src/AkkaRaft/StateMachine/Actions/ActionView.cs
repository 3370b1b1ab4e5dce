using AkkaRaft.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Timers, outbox and feeds at one index. Nothing changes it, so the node reads it on its own thread.
/// </summary>
internal sealed record ActionView(
    ulong History, TimerView Timers, OutboxView Outbox, ImmutableSortedDictionary<string, FeedView> Feeds)
{
    public static readonly ActionView Empty = new ReplicatedState().View;

    public long Count => Math.Min(Timers.All.Count, 1) + Outbox.Rows.Count + Changes;

    public long Bytes => Timers.All.Bytes + Outbox.Rows.Bytes
        + (Feeds.IsEmpty ? 0 : Feeds.Values.Sum(feed => feed.Rows.Bytes));

    public bool IsEmpty => Timers.All.Count + Outbox.Rows.Count == 0 && Feeds.IsEmpty;

    long Changes => Feeds.Values.Sum(feed => feed.Rows.Count);

    public RaftActionStatus StatusUnder(RaftSettings settings) => new()
    {
        Timers = Timers.All.Count,
        HeldTimers = Timers.All.Count - Timers.ByClock.Count - Timers.ByWall.Count,
        OutboxMessages = Outbox.Rows.Count,
        HeldMessages = Outbox.Held,
        FailedMessages = Outbox.Failed,
        IsOutboxFull = Outbox.IsFullUnder(settings),
        Changes = Changes,
    };

    /// <summary>There are <see cref="Count"/> of them.</summary>
    public IEnumerable<ComparedRow> Compared(IPayloadCodec codec) => Timers.All.Scan().Take(1)
        .Select(_ => ActionRows.Compared("(timers)", "all", codec,
            () => (new Google.Protobuf.WellKnownTypes.UInt64Value { Value = Timers.Checksum }, null)))
        .Concat(Outbox.Rows.Scan().Select(row => ActionRows.Compared("(outbox)", IndexOf(row), codec, () =>
        {
            var message = ActionRows.MessageIn(row);
            (var payload, message.Message) = (message.Message, null);
            return (message, ActionRows.PayloadOf(payload));
        })))
        .Concat(Feeds.SelectMany(feed => feed.Value.Rows.Scan().Select(row =>
            ActionRows.Compared($"(feed {feed.Key})", IndexOf(row), codec, () =>
        {
            var change = ActionRows.ChangeIn(row);
            (var payload, change.Change_) = (change.Change_, null);
            return (change, ActionRows.PayloadOf(payload));
        }))));

    static long IndexOf(Row row) => ActionOrdinal.Of(row.Key).Index;
}

/// <param name="All">By name.</param>
/// <param name="ByClock">The pending ones that wait for the group clock, by <see cref="TimerSection.DueKey"/>.</param>
/// <param name="ByWall">The pending ones that wait for a time of day.</param>
/// <param name="Checksum">Kept up to date with each change, so that a state check need not read the timers.</param>
internal sealed record TimerView(RowTree.Frozen All, RowTree.Frozen ByClock, RowTree.Frozen ByWall, ulong Checksum)
{
    public bool NeedsClock => ByClock.Count > 0;
}

/// <param name="Rows">By place.</param>
/// <param name="Held">How many are held.</param>
/// <param name="Failed">How many have failed.</param>
/// <param name="Orders">It changes with each order of an operator.</param>
internal sealed record OutboxView(RowTree.Frozen Rows, long Held, long Failed, long Orders)
{
    public bool IsFullUnder(RaftSettings settings) =>
        Rows.Count >= settings.OutboxMaxMessages || Rows.Bytes >= settings.OutboxMaxBytes;
}

/// <param name="Rows">By place.</param>
/// <param name="Trimmed">The last change that is no longer retained.</param>
internal sealed record FeedView(RowTree.Frozen Rows, ActionOrdinal Trimmed);
