using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>The undelivered outbox messages, in the order in which they were sent.</summary>
internal sealed class OutboxSection : IStateSection
{
    readonly long[] _inState = new long[3];
    RowTree _rows = new();
    OutboxView? _view;
    long _orders;

    public string Name => "outbox";

    public OutboxView View => _view ??= new OutboxView(
        _rows.Freeze(), _inState[(int)Proto.ActionState.Held], _inState[(int)Proto.ActionState.Failed], _orders);

    /// <summary>One message of each type that the last snapshot had.</summary>
    public Dictionary<string, Proto.Payload> Restored { get; } = [];

    /// <summary>
    /// It has the seed of the leadership in which the message was sent. So it stays the same after a restore, and two
    /// copies of a group never give one id to different messages.
    /// </summary>
    public static string IdOf(ActionOrdinal place, Proto.OutboxMessage message) =>
        new ChangePosition(message.Seed, place).ToString();

    /// <summary>Null removes it.</summary>
    public void Set(ReadOnlySpan<byte> key, Proto.OutboxMessage? message)
    {
        _view = null;
        var old = message is null ? _rows.Remove(key) : _rows.Put(ActionRows.Of(key, message));
        if (old.Exists) _inState[(int)ActionRows.MessageIn(old).State]--;
        if (message is not null) _inState[(int)message.State]++;
    }

    /// <summary>Consumes a delivery's outcome. This is never rolled back.</summary>
    /// <returns>The message; null if another outcome or an operator came first.</returns>
    public Payload? End(DeliveryEnded ended)
    {
        if (_rows.Find(ended.Message.Key) is not { Exists: true } row
            || ActionRows.MessageIn(row) is not { State: Proto.ActionState.Pending } message) return null;
        (message.State, message.Error) = (Proto.ActionState.Failed, ended.Error ?? "");
        Set(row.Key, ended.Error is null ? null : message);
        return ActionRows.PayloadOf(message.Message);
    }

    /// <summary>Failed ones too: the original cluster may have retried them since.</summary>
    public void Hold()
    {
        foreach (var row in View.Rows.Scan())
        {
            var message = ActionRows.MessageIn(row);
            message.State = Proto.ActionState.Held;
            Set(row.Key, message);
        }
    }

    /// <returns>How many messages it has selected.</returns>
    public long Obey(ActionOrder order)
    {
        var (selected, id) = (0L, order.Selection.Name);
        foreach (var row in id is null ? View.Rows.Scan()
            : ChangePosition.TryParse(id, out var named) ? [_rows.Find(named.Place.Key)] : [])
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
        Array.Clear(_inState);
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
