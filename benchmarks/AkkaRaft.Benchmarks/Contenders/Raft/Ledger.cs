using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Contenders.Raft;

internal sealed record Deposit(string Account, decimal Amount, string Reference) : IRaftCommand<Receipt>;

internal sealed record Receipt(int Number, decimal Balance);

internal sealed record GetBalance(string Account) : IRaftQuery<decimal>;

internal sealed record Account(string Owner, string Currency, decimal Balance, int Deposits, string LastReference);

/// <summary>
/// An ordinary application: a command reads a small record, changes it and returns a result. All values are JSON.
/// </summary>
internal static class Ledger
{
    static readonly string[] s_accounts = [.. Enumerable.Range(0, LoadRequest.Keys).Select(key => $"account-{key}")];

    public static Deposit DepositTo(int key) => new(s_accounts[key], 12.50m, "invoice 2024-0117");

    public static GetBalance BalanceOf(int key) => new(s_accounts[key]);

    public static Receipt Handle(Table<string, Account> accounts, Deposit deposit)
    {
        var before = accounts.GetValueOrDefault(deposit.Account) ?? new Account("Ann Example", "EUR", 0, 0, "");
        var after = accounts[deposit.Account] = before with
        {
            Balance = before.Balance + deposit.Amount,
            Deposits = before.Deposits + 1,
            LastReference = deposit.Reference,
        };
        return new Receipt(after.Deposits, after.Balance);
    }
}

internal sealed class DeterministicLedger : TableStateMachine
{
    public const string Name = "deterministic-ledger";

    public DeterministicLedger()
    {
        var accounts = Table<string, Account>("accounts");
        Command((Deposit deposit) => Ledger.Handle(accounts, deposit));
        Query((GetBalance get) => accounts.GetValueOrDefault(get.Account)?.Balance ?? 0);
    }
}

internal sealed class TransactionalLedger : TransactionalStateMachine
{
    public const string Name = "transactional-ledger";

    public TransactionalLedger()
    {
        var accounts = Table<string, Account>("accounts");
        Command((Deposit deposit) => Ledger.Handle(accounts, deposit));
        Query((GetBalance get) => accounts.GetValueOrDefault(get.Account)?.Balance ?? 0);
    }
}

internal sealed class LedgerClient(RaftClient client, Akka.Actor.ActorSystem system) : RaftStoreClient(client, system)
{
    public override Task Write(int key, ReadOnlyMemory<byte> value) => Raft.Propose(Ledger.DepositTo(key), Patience);

    public override Task Read(int key) => Raft.Query(Ledger.BalanceOf(key), ReadConsistency.Linearizable, Patience);
}
