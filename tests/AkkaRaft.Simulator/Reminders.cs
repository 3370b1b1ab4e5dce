using AkkaRaft.StateMachine;
using AkkaRaft.TestKit;

namespace AkkaRaft.Simulator;

/// <summary>Sets a timer: 0 after a delay, 1 at a time of day, 2 three times, 3 one that is never held.</summary>
public sealed record Remind(string Name, int Kind, int Milliseconds, long Token);

public sealed record Forget(string Name);

public sealed record Ring(string Name, long Token);

/// <summary>Some tokens make the handler throw, after it has sent and published.</summary>
public sealed record Charge(string? Key, long Token);

public sealed record Charged(long Token);

public sealed record Noted(long Number);

public sealed record Pending;

/// <summary>Uses timers, the outbox and a feed, and keeps its own account of them in tables.</summary>
public class Reminders : TableStateMachine
{
    readonly Table<string, (long Token, int Turns)> _timers;
    readonly Table<long, string> _open;
    readonly Cell<long> _published;
    readonly Cell<string> _wrong;
    readonly ChangeFeed<Noted> _notes;

    public Reminders()
    {
        (_timers, _open) = (Table<string, (long, int)>("timers"), Table<long, string>("open"));
        (_published, _wrong, _notes) = (Cell("published", 0L), Cell("wrong", ""), ChangeFeed<Noted>("notes"));
        var charges = Outbox<Charge>(onFailure: (_, _) => Note());
        Command<Remind>(Set);
        Command<Ring>(Apply);
        Command<Forget>(forget => Cancel(forget.Name));
        Command<Charge>(charge =>
        {
            if (_open.ContainsKey(charge.Token)) return;
            _open[charge.Token] = charges.Send(charge, charge.Key);
            Note();
            if (charge.Token % 7 != 0) return;
            CancelTimer("t1");
            throw new InvalidOperationException("declined");
        });
        Command<Charged>(charged =>
        {
            if (!_open.Remove(charged.Token)) _wrong.Value = $"a second result of charge {charged.Token}";
            Note();
            AfterAction(charged.Token);
        });
        Query<Pending>(_ => _open.Count);
    }

    public static object Input(SimulationRandom random)
    {
        var (name, token) = ($"t{random.Between(1, 5)}", (long)random.Between(1, 1_000_000_000));
        return random.Between(0, 19) switch
        {
            < 8 => new Remind(name, random.Between(0, 3), random.Pick(0, 30, 200, 900, 3000, 200_000), token),
            < 10 => new Forget(name),
            < 18 => new Charge(random.Pick<string?>("a", "b", null), token),
            _ => new Pending(),
        };
    }

    /// <summary>
    /// For the fingerprint. It throws if the library's state is not what the handlers have asked for.
    /// </summary>
    public string Audit()
    {
        var view = Replicated.View;
        var timers = view.Timers.All.Scan().Select(row => System.Text.Encoding.UTF8.GetString(row.Key)).ToList();
        var messages = view.Outbox.Rows.Scan()
            .Select(row => OutboxSection.IdOf(Model.ActionOrdinal.Of(row.Key), ActionRows.MessageIn(row))).ToList();
        var last = view.Feeds.GetValueOrDefault("notes")?.Rows.Scan(isDescending: true).Take(1)
            .Select(row => (Noted)Actions.Codec!.Decode(ActionRows.PayloadOf(ActionRows.ChangeIn(row).Change_)))
            .FirstOrDefault();
        var account = $"timers {string.Join(' ', timers)}; messages {string.Join(' ', messages)}; {last}";
        return _wrong.Value == "" && timers.SequenceEqual(_timers.Keys)
            && messages.Order().SequenceEqual(_open.Values.Order())
            && (last is null || last.Number == _published.Value)
            ? account
            : throw new InvalidOperationException($"{_wrong.Value} At index {Replicated.Applied} there are {account}, "
                + $"for timers {string.Join(' ', _timers.Keys)}; {_open.Count} messages; change {_published.Value}");
    }

    /// <summary>Ends the handler of a timer or of a delivery's result.</summary>
    protected virtual void AfterAction(long token)
    {
    }

    protected virtual DateTimeOffset Now => Entry.Time;

    protected void Cancel(string name)
    {
        CancelTimer(name);
        _timers.Remove(name);
    }

    void Set(Remind remind)
    {
        // A negative token marks a timer that repeats: only that one is canceled after its last turn.
        var ring = new Ring(remind.Name, remind.Kind == 2 ? -remind.Token : remind.Token);
        var delay = TimeSpan.FromMilliseconds(remind.Milliseconds);
        _timers[remind.Name] = (ring.Token, remind.Kind == 2 ? 3 : 1);
        if (remind.Kind == 1) At(Now + delay, remind.Name, ring);
        else if (remind.Kind == 2) Every(delay + TimeSpan.FromMilliseconds(10), remind.Name, ring);
        else After(delay, remind.Name, ring, holdAfterRestore: remind.Kind != 3);
    }

    void Apply(Ring ring)
    {
        if (!_timers.TryGetValue(ring.Name, out var timer) || timer.Token != ring.Token)
            _wrong.Value = $"{ring} is canceled, replaced or has fired.";
        else if (timer.Turns > 1) _timers[ring.Name] = (timer.Token, timer.Turns - 1);
        else _timers.Remove(ring.Name);
        if (timer is { Turns: 1, Token: < 0 }) CancelTimer(ring.Name);
        Note();
        AfterAction(ring.Token);
    }

    void Note() => _notes.Publish(new Noted(++_published.Value));
}
