using AkkaRaft.Serialization;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>An immutable view of timers, outbox and feeds at one index. The node reads it on its own thread.</summary>
internal sealed record ActionView(
    ulong History, TimerView Timers, OutboxView Outbox, ImmutableSortedDictionary<string, FeedView> Feeds)
{
    public static readonly ActionView Empty = new ReplicatedState().View;

    /// <summary>The <see cref="FormatSwitch.OriginOf"/> of the leader that began its history; 0 for none.</summary>
    public ulong Origin { get; init; }

    /// <inheritdoc cref="GroupHistory.RestoredAt" />
    public TimeSpan? RestoredAt { get; init; }

    /// <summary>The number of rows that replicas compare; all timers together count as one.</summary>
    public long Count => Math.Min(Timers.All.Count, 1) + Outbox.Rows.Count + Changes;

    public long Bytes => Timers.All.Bytes + Outbox.Rows.Bytes
        + (Feeds.IsEmpty ? 0 : Feeds.Values.Sum(feed => feed.Rows.Bytes));

    public bool IsEmpty => Timers.All.Count + Outbox.Rows.Count == 0 && Feeds.IsEmpty;

    long Changes => Feeds.Values.Sum(feed => feed.Rows.Count);

    /// <summary>
    /// Whether the node has not yet applied the entry that begins its present history. A forced recovery commits all
    /// that the survivor has, and that entry comes after it. Until then the state has the id of the old history, which
    /// may have committed other entries at those indexes. So no change or entry may leave the node under that id. A
    /// local query may still return it with a position, which the new history refuses as one of another history.
    /// </summary>
    public bool PrecedesHistoryOf(NodeState node) => Origin != 0 && Origin != FormatSwitch.OriginOf(node);

    public RaftActionStatus StatusUnder(RaftSettings settings) => new()
    {
        Timers = Timers.All.Count,
        HeldTimers = Timers.All.Count - Timers.ByClock.Count - Timers.ByWall.Count,
        OutboxMessages = Outbox.Rows.Count,
        HeldMessages = Outbox.Held,
        FailedMessages = Outbox.Failed,
        IsOutboxFull = Outbox.IsFullUnder(settings),
        IsOutboxHalfFull = Outbox.IsHalfFullUnder(settings),
        Changes = Changes,
    };

    /// <summary>The rows for a state check, which compares the replicas.</summary>
    public IEnumerable<ComparedRow> Compared(Func<Payload, CanonicalBytes> canonical) => Timers.All.Scan().Take(1)
        .Select(_ => ActionRows.Compared("(timers)", "all", canonical,
            () => (new Google.Protobuf.WellKnownTypes.UInt64Value { Value = Timers.Checksum }, null)))
        .Concat(Outbox.Rows.Scan().Select(row => ActionRows.Compared("(outbox)", IndexOf(row), canonical, () =>
        {
            var message = ActionRows.MessageIn(row);
            (var payload, message.Message) = (message.Message, null);
            return (message, ActionRows.PayloadOf(payload));
        })))
        .Concat(Feeds.SelectMany(feed => feed.Value.Rows.Scan().Select(row =>
            ActionRows.Compared($"(feed {feed.Key})", IndexOf(row), canonical, () =>
        {
            var change = ActionRows.ChangeIn(row);
            (var payload, change.Change_) = (change.Change_, null);
            return (change, ActionRows.PayloadOf(payload));
        }))));

    static long IndexOf(Row row) => ActionOrdinal.Of(row.Key).Index;
}
