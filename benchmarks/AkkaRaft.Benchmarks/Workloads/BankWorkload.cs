using static AkkaRaft.Benchmarks.Load.SteadyCommands;

namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>The client's side of TPC-B. Accounts, tellers and branches are drawn uniformly, as by pgbench.</summary>
internal sealed class BankWorkload(int accounts, string machine = Bank.Name) : ITpcWorkload
{
    // Their writes fit into one entry.
    const int AccountsPerCommand = 400;

    long _deposits;

    public string Machine => machine;

    public string Name => Bank.Name;

    public int Scale { get; } = Math.Max(1, accounts / Bank.AccountsPerBranch);

    public int Accounts => Scale * Bank.AccountsPerBranch;

    public IEnumerable<object> Population() => Enumerable.Range(1, Scale).Select(object (id) => new OpenBranch(id))
        .Concat(Enumerable.Range(0, Accounts / AccountsPerCommand)
            .Select(part => new OpenAccounts((part * AccountsPerCommand) + 1, AccountsPerCommand)));

    public async Task Transact(RaftClient client)
    {
        await client.Propose(Next(), Patience);
        Interlocked.Increment(ref _deposits);
    }

    public object NextRequest() => Next();

    public (string Sql, int[] Arguments) NextCall()
    {
        var (account, teller, branch, delta) = Next();
        return ("select deposit($1, $2, $3, $4)", [account, teller, branch, delta]);
    }

    public async Task<List<string>> Check(RaftClient client)
    {
        var history = await Sum(client, "history");
        List<string> faults = history.Rows == _deposits ? [] : [$"{history.Rows} rows for {_deposits} deposits"];
        foreach (var (table, rows) in new[]
            { ("branches", Scale), ("tellers", Scale * Bank.TellersPerBranch), ("accounts", Accounts) })
        {
            var (found, expected) = (await Sum(client, table), history with { Rows = rows });
            if (found != expected) faults.Add($"the {table} have {found} instead of {expected}");
        }

        return faults;
    }

    // The keys of each table count from 1.
    static async Task<PageSum> Sum(RaftClient client, string table)
    {
        var total = new PageSum(0, 0);
        while (await client.Query(new SumOfPage(table, total.Rows + 1), timeout: Patience) is { Rows: > 0 } page)
            total = new(total.Sum + page.Sum, total.Rows + page.Rows);
        return total;
    }

    Deposit Next() => new(Random.Shared.Between(1, Accounts), Random.Shared.Between(1, Scale * Bank.TellersPerBranch),
        Random.Shared.Between(1, Scale), Random.Shared.Between(-5000, 5000));
}
