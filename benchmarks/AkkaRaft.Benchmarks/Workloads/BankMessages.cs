namespace AkkaRaft.Benchmarks.Workloads;

internal sealed record OpenBranch(int Id)
{
    public IEnumerable<int> TellerIds() =>
        Enumerable.Range(((Id - 1) * Bank.TellersPerBranch) + 1, Bank.TellersPerBranch);
}

internal sealed record OpenAccounts(int First, int Count)
{
    const int FillerLength = 84;

    // With pgbench's zeros and spaces all rows would be equal, and would compress to almost nothing. The balances
    // cancel out.
    public IEnumerable<(int Id, Account Account)> Rows() => Enumerable.Range(First, Count).Select(id => (id,
        new Account(((id - 1) / Bank.AccountsPerBranch) + 1, id % 2 == 0 ? -1 : 1,
            Random.Shared.Text(FillerLength, FillerLength))));
}

internal sealed record Deposit(int AccountId, int TellerId, int BranchId, int Delta) : IRaftCommand<int>;

internal sealed record BalanceOf(int AccountId) : IRaftQuery<int>;

internal sealed record SumOfPage(string Table, int From) : IRaftQuery<PageSum>
{
    public PageSum Over<T>(Table<int, T> table, Func<T, long> amount)
    {
        var amounts = table.From(From).Values.Take(20_000).Select(amount).ToList();
        return new(amounts.Sum(), amounts.Count);
    }
}

internal sealed record PageSum(long Sum, int Rows);
