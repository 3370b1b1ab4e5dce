using PutValue = AkkaRaft.Benchmarks.Contenders.Raft.PutValue;

namespace AkkaRaft.Benchmarks.Workloads;

internal sealed record Branch(int Balance, string? Filler);

internal sealed record Teller(int BranchId, int Balance, string? Filler);

internal sealed record Account(int BranchId, int Balance, string Filler);

internal sealed record Booking(int TellerId, int BranchId, int AccountId, int Delta, DateTimeOffset Time,
    string? Filler);

internal sealed record OpenBranch(int Id);

internal sealed record OpenAccounts(int First, int Count);

internal sealed record Deposit(int AccountId, int TellerId, int BranchId, int Delta) : IRaftCommand<int>;

internal sealed record BalanceOf(int AccountId) : IRaftQuery<int>;

internal sealed record SumOfPage(string Table, int From) : IRaftQuery<PageSum>;

internal sealed record PageSum(long Sum, int Rows);

/// <summary>TPC-B as pgbench defines it. It uses only the API of release 0.4, to be comparable with that.</summary>
internal sealed class Bank : TransactionalStateMachine
{
    public const string Name = "bank";
    public const int AccountsPerBranch = 100_000;
    public const int TellersPerBranch = 10;

    public Bank()
    {
        var branches = Table<int, Branch>("branches");
        var tellers = Table<int, Teller>("tellers");
        var accounts = Table<int, Account>("accounts");
        var history = Table<int, Booking>("history");

        Command((Deposit c) =>
        {
            var account = accounts.Update(c.AccountId, a => a with { Balance = a.Balance + c.Delta });
            tellers.Update(c.TellerId, t => t with { Balance = t.Balance + c.Delta });
            branches.Update(c.BranchId, b => b with { Balance = b.Balance + c.Delta });
            history[history.Count + 1] = new(c.TellerId, c.BranchId, c.AccountId, c.Delta, Entry.Time, null);
            return account.Balance;
        });
        Query((BalanceOf q) => accounts[q.AccountId].Balance);

        // The harness begins with this command.
        Command((PutValue _) => { });
        Command((OpenBranch c) =>
        {
            branches[c.Id] = new(0, null);
            for (var i = 1; i <= TellersPerBranch; i++)
                tellers[((c.Id - 1) * TellersPerBranch) + i] = new(c.Id, 0, null);
        });
        Command((OpenAccounts c) =>
        {
            var (branch, filler) = (((c.First - 1) / AccountsPerBranch) + 1, new string(' ', 84));
            // The balances cancel out. With pgbench's zeros all rows would be equal, and unrealistically compact.
            for (var i = 0; i < c.Count; i++) accounts[c.First + i] = new(branch, i % 2 == 0 ? 1 : -1, filler);
        });
        Query((SumOfPage q) => q.Table switch
        {
            "branches" => Sum(branches, q.From, b => b.Balance),
            "tellers" => Sum(tellers, q.From, t => t.Balance),
            "accounts" => Sum(accounts, q.From, a => a.Balance),
            _ => Sum(history, q.From, h => h.Delta),
        });
    }

    static PageSum Sum<T>(Table<int, T> table, int from, Func<T, long> amount)
    {
        var amounts = table.From(from).Values.Take(20_000).Select(amount).ToList();
        return new(amounts.Sum(), amounts.Count);
    }
}
