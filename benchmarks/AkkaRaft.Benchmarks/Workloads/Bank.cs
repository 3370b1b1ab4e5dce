using AkkaRaft.Benchmarks.Contenders.Raft;

namespace AkkaRaft.Benchmarks.Workloads;

internal sealed record Branch(int Balance, string? Filler);

internal sealed record Teller(int BranchId, int Balance, string? Filler);

internal sealed record Account(int BranchId, int Balance, string Filler);

internal sealed record Booking(int TellerId, int BranchId, int AccountId, int Delta, DateTimeOffset Time,
    string? Filler);

/// <summary>TPC-B as pgbench defines it, on untracked tables of immutable rows.</summary>
internal sealed class Bank : MeasuredMachine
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
            foreach (var id in c.TellerIds()) tellers[id] = new(c.Id, 0, null);
        });
        Command((OpenAccounts c) =>
        {
            foreach (var (id, account) in c.Rows()) accounts[id] = account;
        });
        Query((SumOfPage q) => q.Table switch
        {
            "branches" => q.Over(branches, b => b.Balance),
            "tellers" => q.Over(tellers, t => t.Balance),
            "accounts" => q.Over(accounts, a => a.Balance),
            _ => q.Over(history, h => h.Delta),
        });
    }
}
