namespace AkkaRaft.Samples.Ledger;

public sealed record ClaimName(string Name, string Customer);

public sealed record EndTrial(string Customer) : ICustomerMessage;

public sealed record RequestLoan(string Id, string Borrower, long Amount) : IRaftCommand<Loan>;

public sealed record SettleLoan(string Id, bool IsGranted);

public sealed record BookDeposit(string Account, long Amount, long Balance);

public sealed record FindLoan(string Id) : IRaftQuery<Loan?>;

public sealed record ReadBooks : IRaftQuery<Books>;

/// <summary>Keeps what no single entity can know: all names, the total of all loans, and the accounts' sums.</summary>
internal sealed class BackOffice : TransactionalStateMachine
{
    /// <summary>The most that all borrowers together may owe.</summary>
    public const long Fund = 10_000;

    static readonly TimeSpan Trial = TimeSpan.FromSeconds(3);   // a real bank would allow 30 days

    public BackOffice()
    {
        // Unique names, and a reminder when a customer's trial is over.
        var owners = Table<string, string>("owners");
        var reminders = Outbox<EndTrial>();
        Command((ClaimName c) =>
        {
            if (owners.TryAdd(c.Name, c.Customer))
                After(Trial, $"trial of {c.Customer}", new EndTrial(c.Customer));
            else if (owners[c.Name] != c.Customer)   // the owner may repeat its claim
                throw new RequestRefusedException($"The name {c.Name} is taken.");
        });
        Command((EndTrial c) => reminders.Send(c));

        // A limit across all borrowers. A loan counts from its request on, so that pending ones cannot exceed the fund.
        var loans = Table<string, Loan>("loans");
        var lent = Cell("lent", 0L);
        var offers = Outbox<OfferLoan>();
        Command((RequestLoan c) =>
        {
            if (loans.TryGetValue(c.Id, out var known))
                return (known.Borrower, known.Amount) == (c.Borrower, c.Amount)
                    ? known
                    : throw new RequestRefusedException($"Another loan has the id {c.Id}.");
            if (c.Amount > Fund - lent.Value)
                throw new RequestRefusedException($"The fund has only {Fund - lent.Value} left.");

            lent.Value += c.Amount;
            offers.Send(new OfferLoan(c.Id, c.Borrower, c.Amount));
            return loans[c.Id] = new Loan(c.Id, c.Borrower, c.Amount, LoanState.Pending);
        });
        Command((SettleLoan c) =>
        {
            var loan = loans[c.Id];
            loans[c.Id] = loan with { State = c.IsGranted ? LoanState.Granted : LoanState.Declined };
            if (!c.IsGranted) lent.Value -= loan.Amount;
        });
        Query((FindLoan q) => loans.GetValueOrDefault(q.Id));

        // A read model. The projection applies each deposit exactly once, so the handler can simply add.
        var sums = Table<string, AccountSum>("sums");
        Command((BookDeposit c) =>
        {
            var before = sums.GetValueOrDefault(c.Account)?.Sum ?? 0;
            sums[c.Account] = new AccountSum(c.Account, before + c.Amount, c.Balance);
        });

        // A watch repeats its query after each change, so the query reads a limited number of rows.
        Query((ReadBooks _) =>
            new Books([.. sums.Values.Take(100)], Fund, lent.Value, [.. loans.Reverse().Values.Take(10)]));
    }
}
