using AkkaRaft.TestKit;

namespace AkkaRaft.Simulator;

/// <summary>Throws for a missing key or too high an amount. The next release refuses instead.</summary>
public sealed record Withdraw(string Key, int Amount) : IRaftCommand<bool>;

/// <summary>Throws for an odd or missing value. From version 2 on it rounds down.</summary>
public sealed record Halve(string Key) : IRaftCommand<int>;

/// <summary>As <see cref="Put"/>, in fragments. Answers whether it arrived intact.</summary>
public sealed record PutLarge(string Key, int Value, string Padding) : IRaftCommand<bool>
{
    public override string ToString() => $"PutLarge {{ Key = {Key}, Value = {Value} }}";
}

/// <summary>Answers the value's padding, in pieces.</summary>
public sealed record GetLarge(string Key) : IRaftQuery<string?>;

/// <summary>A map in tables, with an index, an audit trail, and handlers that throw after they have written.</summary>
public class Ledger : TableStateMachine
{
    const int AuditRows = 8;

    readonly Table<(int Value, string Key), bool> _byValue;
    readonly Table<long, Guid> _audit;
    readonly Cell<long> _changes;

    public Ledger()
    {
        Values = Table<string, int>("values");
        _byValue = Table<(int, string), bool>("by-value");
        _audit = Table<long, Guid>("audit");
        _changes = Cell<long>("changes");
        Command<Put>(put => { Set(put.Key, put.Value); });
        Command((Delete delete) => Set(delete.Key, null));
        Command((Withdraw withdraw) => TryWithdraw(withdraw));
        Command((Halve halve) => Halved(halve) is var (half, wasOdd) && !wasOdd
            ? half
            : throw new InvalidOperationException("The value is odd."));
        Command((PutLarge put) =>
        {
            Set(put.Key, put.Value);
            return put.Padding == PaddingOf(put.Value);
        });
        // Through the index, which a partial rollback would leave behind.
        Query<Get>(get => _byValue.Keys.Where(row => row.Key == get.Key).Sum(row => (int?)row.Value) is var sum
            && Values.ContainsKey(get.Key) ? sum : null);
        Query((GetLarge get) => Values.TryGetValue(get.Key, out var value) ? PaddingOf(value) : null);
    }

    protected Table<string, int> Values { get; }

    /// <summary>3 to 60 kB, in which no piece looks like another.</summary>
    public static string PaddingOf(int value) =>
        string.Join(' ', Enumerable.Range(100_000 + (value % 1000), 430 + (value % 20 * 430)));

    protected virtual bool TryWithdraw(Withdraw withdraw)
    {
        Set(withdraw.Key, Values[withdraw.Key] - withdraw.Amount);
        return Values[withdraw.Key] >= 0 ? true : throw new InvalidOperationException("The account is overdrawn.");
    }

    protected (int Half, bool WasOdd) Halved(Halve halve)
    {
        var value = Values[halve.Key];
        Set(halve.Key, value / 2);
        return (value / 2, value % 2 == 1);
    }

    bool Set(string key, int? value)
    {
        _audit[++_changes.Value] = Entry.NewGuid();
        _audit.Remove(_changes.Value - AuditRows);
        var existed = Values.Remove(key, out var old) && _byValue.Remove((old, key));
        if (value is not { } next) return existed;
        Values.Add(key, next);
        _byValue.Add((next, key), true);
        return existed;
    }
}

/// <summary>The next release fixes both handlers: one by a refusal, one by a version.</summary>
public sealed class FixedLedger : Ledger
{
    public FixedLedger()
    {
        Version(2);
        Command((Halve halve) => Halved(halve).Half, since: 2);
    }

    protected override bool TryWithdraw(Withdraw withdraw) =>
        Values.TryGetValue(withdraw.Key, out var value) && value >= withdraw.Amount && base.TryWithdraw(withdraw);
}

/// <summary>A command that failed is not in the history, so each one there acts as in the newest version.</summary>
public sealed class LedgerModel : SequentialModel<int?>
{
    public override int? Initial => null;

    public override object KeyOf(object input) => input switch
    {
        Put put => put.Key,
        Delete delete => delete.Key,
        Withdraw withdraw => withdraw.Key,
        Halve halve => halve.Key,
        PutLarge put => put.Key,
        GetLarge get => get.Key,
        _ => ((Get)input).Key,
    };

    public override (int? State, object? Output) Apply(int? state, object input) => input switch
    {
        Put put => (put.Value, null),
        Delete => (null, state is not null),
        Withdraw withdraw => state >= withdraw.Amount ? (state - withdraw.Amount, true) : (state, false),
        Halve => (state / 2, state / 2),
        PutLarge put => (put.Value, true),
        GetLarge => (state, state is { } value ? Ledger.PaddingOf(value) : null),
        _ => (state, state),
    };
}
