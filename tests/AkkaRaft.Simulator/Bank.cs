using AkkaRaft.TestKit;
using AkkaRaft.TestKit.Checking;

namespace AkkaRaft.Simulator;

/// <summary>Makes the receipt with this number, unless it exists.</summary>
public sealed record Issue(int Number) : IRaftCommand<Issued>;

public sealed record Issued(Receipt Receipt, bool IsNew);

public sealed record FindReceipt(int Number) : IRaftQuery<Receipt?>;

/// <summary>No two runs of its handler make the same one.</summary>
public sealed record Receipt(long Index, int Fee, ulong Id, DateTimeOffset At);

/// <summary>A mutable row.</summary>
public sealed class BankAccount
{
    public int Value { get; set; }

    public List<string> Trail { get; init; } = [];
}

/// <summary>
/// The commands of <see cref="Ledger"/> in a transactional machine. What a handler writes besides the values, how much
/// that is, and whether it throws afterwards, differs by node, by restart and by run.
/// </summary>
public sealed class Bank : TransactionalStateMachine
{
    static readonly LedgerModel Values = new();

    readonly Table<string, BankAccount> _accounts;
    readonly Table<(int Value, string Key), bool> _byValue;
    readonly Table<int, Receipt> _receipts;
    readonly Cell<string> _attachment;
    readonly Variation _variation;

    public Bank()
    {
        _accounts = Table<string, BankAccount>("accounts");
        _byValue = Table<(int, string), bool>("by-value");
        _receipts = Table<int, Receipt>("receipts");
        _attachment = Cell("attachment", "");
        _variation = new Variation(() => Clock);
        Command<Put>(put => { Set(put.Key, put.Value); });
        Command((Delete delete) => Set(delete.Key, null));
        Command((Withdraw withdraw) => TryWithdraw(withdraw));
        Command((Halve halve) =>
        {
            Set(halve.Key, _accounts[halve.Key].Value / 2);
            return _accounts[halve.Key].Value;
        });
        Command((PutLarge put) =>
        {
            _attachment.Value = put.Padding[.._variation.Random.Between(0, Math.Min(put.Padding.Length, 12_000))];
            Set(put.Key, put.Value);
            return put.Padding == Ledger.PaddingOf(put.Value);
        });
        Command((Issue issue) => Apply(issue));
        // Through the index, which a partial rollback would leave behind.
        Query<Get>(get => _byValue.Keys.Where(row => row.Key == get.Key).Sum(row => (int?)row.Value) is var sum
            && _accounts.ContainsKey(get.Key) ? sum : null);
        Query((GetLarge get) => _accounts.TryGetValue(get.Key, out var found) ? Ledger.PaddingOf(found.Value) : null);
        Query((FindReceipt find) => _receipts.GetValueOrDefault(find.Number));
    }

    /// <summary>Values are linearizable, and a receipt has its entry's index and never changes.</summary>
    public static Verdict Check(History history)
    {
        Dictionary<int, Receipt> first = [];
        foreach (var operation in history.Operations.Where(each => !each.IsLocal))
        {
            if (((operation.Output as Issued)?.Receipt ?? operation.Output) is not Receipt receipt) continue;
            var number = NumberOf(RepeatedKeys.CommandOf(operation.Input))!.Value;
            if (!first.TryAdd(number, receipt) && first[number] != receipt)
                return Verdict.Failed($"Receipt {number} was {first[number]}, and is {receipt}.");
            if (operation.Output is Issued { IsNew: true } && receipt.Index != operation.Index.Value)
                return Verdict.Failed($"{receipt} was committed at index {operation.Index}.");
        }

        return Linearizability.Of(history, new Model());
    }

    static int? NumberOf(object input) => (input as Issue)?.Number ?? (input as FindReceipt)?.Number;

    // A change of a copy must not be stored.
    bool TryWithdraw(Withdraw withdraw)
    {
        if (!_accounts.AsNoTracking().TryGetValue(withdraw.Key, out var copy)) return false;
        var (old, left) = (copy.Value, copy.Value -= withdraw.Amount);
        if (left < 0 && _variation.Setting % 2 == 0) return false;
        _accounts[withdraw.Key].Value = left;
        _byValue.Remove((old, withdraw.Key));
        Set(withdraw.Key, _accounts[withdraw.Key].Value);
        return left >= 0 ? true : throw new RequestRefusedException("The account is overdrawn.");
    }

    Issued Apply(Issue issue)
    {
        if (_receipts.TryGetValue(issue.Number, out var known)) return new Issued(known, IsNew: false);
        var receipt = new Receipt(Entry.Index.Value, _variation.Setting, _variation.Random.Bits(), Clock.GetUtcNow());
        _receipts.Add(issue.Number, receipt);
        // A large transaction runs again at another index, and may then be smaller or larger.
        if (_variation.Random.Chance(0.4)) _attachment.Value = new string('x', _variation.Random.Between(0, 8000));
        _variation.MayThrow();
        return new Issued(receipt, IsNew: true);
    }

    bool Set(string key, int? value)
    {
        var existed = _accounts.TryGetValue(key, out var account);
        if (existed) _byValue.Remove((account!.Value, key));
        if (value is { } next)
        {
            account ??= new BankAccount();
            account.Value = next;
            account.Trail.Add($"{Clock.GetUtcNow():O} {_variation.Random.Bits()}");
            account.Trail.RemoveRange(0, Math.Max(0, account.Trail.Count - _variation.Setting));
            _accounts[key] = account;
            _byValue.Add((next, key), true);
        }
        else
        {
            _accounts.Remove(key);
        }

        if (_variation.Random.Chance(0.02 * _variation.Setting)) RebuildIndex();
        _variation.MayThrow();
        return existed;
    }

    void RebuildIndex()
    {
        _byValue.Clear();
        foreach (var (key, account) in _accounts) _byValue.Add((account.Value, key), true);
    }

    /// <summary>The state of a receipt is whether it exists.</summary>
    sealed class Model : SequentialModel<int?>
    {
        public override int? Initial => null;

        public override object KeyOf(object input) => NumberOf(input) ?? Values.KeyOf(input);

        public override (int? State, object? Output) Apply(int? state, object input) => input switch
        {
            Issue => (1, state is null),
            FindReceipt => (state, state is not null),
            _ => Values.Apply(state, input),
        };

        public override bool SameOutput(object input, object? expected, object? recorded) =>
            base.SameOutput(input, expected, input switch
            {
                Issue => (recorded as Issued)?.IsNew,
                FindReceipt => recorded is not null,
                _ => recorded,
            });
    }
}
