using AkkaRaft.Benchmarks.Contenders.Raft;

namespace AkkaRaft.Benchmarks.Workloads;

/// <summary><see cref="Bank"/> in the style of EF Core: its handler changes the objects of tracked tables.</summary>
internal sealed class TrackedBank : MeasuredMachine
{
    public const string Name = "tracked-bank";

    public TrackedBank()
    {
        var branches = Table("branches", (BranchEntity b) => b.Id);
        var tellers = Table("tellers", (TellerEntity t) => t.Id);
        var accounts = Table("accounts", (AccountEntity a) => a.Id);
        var history = Table("history", (BookingEntity h) => h.Id);

        Command((Deposit c) =>
        {
            var account = accounts[c.AccountId];
            account.Balance += c.Delta;
            tellers[c.TellerId].Balance += c.Delta;
            branches[c.BranchId].Balance += c.Delta;
            history.Add(new BookingEntity
            {
                Id = history.Count + 1, TellerId = c.TellerId, BranchId = c.BranchId, AccountId = c.AccountId,
                Delta = c.Delta, Time = Entry.Time,
            });
            return account.Balance;
        });

        // The harness begins with this command.
        Command((PutValue _) => { });
        Command((OpenBranch c) =>
        {
            branches.Add(new BranchEntity { Id = c.Id });
            foreach (var id in c.TellerIds()) tellers.Add(new TellerEntity { Id = id, BranchId = c.Id });
        });
        Command((OpenAccounts c) =>
        {
            foreach (var (id, (branch, balance, filler)) in c.Rows())
                accounts.Add(new AccountEntity { Id = id, BranchId = branch, Balance = balance, Filler = filler });
        });
        Query((SumOfPage q) => q.Table switch
        {
            "branches" => q.Over(branches, b => b.Balance),
            "tellers" => q.Over(tellers, t => t.Balance),
            "accounts" => q.Over(accounts, a => a.Balance),
            _ => q.Over(history, h => h.Delta),
        });
    }

    sealed class BranchEntity
    {
        public required int Id { get; init; }

        public int Balance { get; set; }

        public string? Filler { get; set; }
    }

    sealed class TellerEntity
    {
        public required int Id { get; init; }

        public required int BranchId { get; init; }

        public int Balance { get; set; }

        public string? Filler { get; set; }
    }

    sealed class AccountEntity
    {
        public required int Id { get; init; }

        public required int BranchId { get; init; }

        public int Balance { get; set; }

        public required string Filler { get; set; }
    }

    sealed class BookingEntity
    {
        public required int Id { get; init; }

        public required int TellerId { get; init; }

        public required int BranchId { get; init; }

        public required int AccountId { get; init; }

        public required int Delta { get; init; }

        public required DateTimeOffset Time { get; init; }

        public string? Filler { get; set; }
    }
}
