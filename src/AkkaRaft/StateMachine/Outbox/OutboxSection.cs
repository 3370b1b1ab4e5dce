using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>The part of the replicated state that holds the undelivered outbox messages, oldest first.</summary>
internal sealed class OutboxSection : IStateSection
{
    readonly long[] _counts = new long[3];
    RowTree _rows = new();
    OutboxView? _view;
    long _orders;

    public string Name => "outbox";

    public OutboxView View => _view ??= new OutboxView(
        _rows.Freeze(), _counts[(int)Proto.ActionState.Held], _counts[(int)Proto.ActionState.Failed], _orders);

    /// <summary>One message of each type in the restored snapshot, to check that it has an outbox.</summary>
    public Dictionary<string, Proto.Payload> Restored { get; } = [];

    /// <summary>
    /// A message's idempotency key. It contains the random seed of the leader under which it was sent. So it stays the
    /// same after a restore, and two copies of a group never give one key to different messages.
    /// </summary>
    public static string IdOf(ActionOrdinal ordinal, Proto.OutboxMessage message) =>
        new ChangePosition(message.Seed, ordinal).ToString();

    /// <summary>Adds or replaces a message; null removes it.</summary>
    public void Set(ReadOnlySpan<byte> key, Proto.OutboxMessage? message)
    {
        _view = null;
        var old = message is null ? _rows.Remove(key) : _rows.Put(ActionRows.Of(key, message));
        if (old.Exists) _counts[(int)ActionRows.MessageIn(old).State]--;
        if (message is not null) _counts[(int)message.State]++;
    }

    /// <summary>A copy of the message that an outcome is for; null if it is no longer pending.</summary>
    public Proto.OutboxMessage? Find(DeliveryEnded ended) => _rows.Find(ended.Message.Key) is { Exists: true } row
        && ActionRows.MessageIn(row) is { State: Proto.ActionState.Pending } message ? message : null;

    /// <summary>Consumes a delivery's outcome.</summary>
    /// <returns>The message; null if another outcome or an operator came first.</returns>
    public Payload? End(DeliveryEnded ended)
    {
        if (Find(ended) is not { } message) return null;
        (message.State, message.Error) = (Proto.ActionState.Failed, ended.Error ?? "");
        Set(ended.Message.Key, ended.Error is null ? null : message);
        return ActionRows.PayloadOf(message.Message);
    }

    /// <summary>
    /// Suspends all messages after a restore or a recovery. That includes failed ones, because the original cluster may
    /// have retried them since.
    /// </summary>
    public void Hold()
    {
        foreach (var row in View.Rows.Scan())
        {
            var message = ActionRows.MessageIn(row);
            message.State = Proto.ActionState.Held;
            Set(row.Key, message);
        }
    }

    /// <returns>How many messages the operator's order to resume or drop them selected.</returns>
    public long ApplyOrder(ActionOrder order)
    {
        var (selected, id) = (0L, order.Selection.Name);
        foreach (var row in id is null ? View.Rows.Scan()
            : ChangePosition.TryParse(id, out var named) ? [_rows.Find(named.ActionOrdinal.Key)] : [])
        {
            if (!row.Exists) continue;
            var message = ActionRows.MessageIn(row);
            if (id is null ? (RaftActionState)message.State != order.Selection.State
                : IdOf(ActionOrdinal.Of(row.Key), message) != id) continue;
            (message.State, message.Error, message.LostAttempts) = (Proto.ActionState.Pending, "", 0);
            Set(row.Key, order.Drops ? null : message);
            selected++;
        }

        (_orders, _view) = (_orders + 1, null);
        return selected;
    }

    public void Advance(LogEntry entry, ReplicatedState state)
    {
        if (entry is not NoteEntry { Note: AttemptMarked marked }
            || _rows.Find(marked.Message.Key) is not { Exists: true } row) return;
        var message = ActionRows.MessageIn(row);
        message.LostAttempts = marked.Begins ? message.LostAttempts + 1 : 0;
        Set(row.Key, message);
    }

    public SectionImage Capture() => ActionRows.Image(View.Rows);

    public void Reset(ReplicatedState state)
    {
        (_rows, _view) = (new(), null);
        Array.Clear(_counts);
        Restored.Clear();
    }

    public void Restore(ReadOnlySpan<byte> message)
    {
        foreach (var row in ActionRows.In(Parser<Proto.SavedRows>.Read(message)))
        {
            var saved = ActionRows.MessageIn(row);
            Set(row.Key, saved);
            Restored.TryAdd(saved.Message.Manifest, saved.Message);
        }
    }
}

/// <summary>An immutable view of the outbox. <paramref name="Orders"/> counts resumes and drops.</summary>
internal sealed record OutboxView(RowTree.Frozen Rows, long Held, long Failed, long Orders)
{
    public bool IsFullUnder(RaftSettings settings) =>
        Rows.Count >= settings.OutboxMaxMessages || Rows.Bytes >= settings.OutboxMaxBytes;

    public bool IsHalfFullUnder(RaftSettings settings) =>
        2 * Rows.Count >= settings.OutboxMaxMessages || 2 * Rows.Bytes >= settings.OutboxMaxBytes;
}
