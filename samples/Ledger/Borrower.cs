using Akka.Actor;
using Akka.Persistence;

namespace AkkaRaft.Samples.Ledger;

public interface IBorrowerMessage
{
    string Borrower { get; }
}

public sealed record OfferLoan(string Id, string Borrower, long Amount) : IBorrowerMessage;

public sealed record GetDebt(string Borrower) : IBorrowerMessage;

public sealed record LoanDecided(string Id, long Amount, bool IsGranted);

/// <summary>A sharded entity that enforces its own limit. The <see cref="BackOffice"/> enforces that of all.</summary>
internal sealed class Borrower : ReceivePersistentActor
{
    /// <summary>The most that one borrower may owe.</summary>
    public const long Limit = 1_000;

    readonly Dictionary<string, LoanDecided> _decisions = [];
    long _debt;

    public Borrower(string name)
    {
        PersistenceId = $"borrower-{name}";
        Recover<LoanDecided>(Apply);

        // An offer can arrive twice, and either reply may be the one that counts. So store each decision, also a no.
        Command<OfferLoan>(offer => _decisions.ContainsKey(offer.Id), offer => Sender.Tell(_decisions[offer.Id]));
        Command<OfferLoan>(offer =>
            Persist(new LoanDecided(offer.Id, offer.Amount, IsGranted: _debt + offer.Amount <= Limit), decided =>
            {
                Apply(decided);
                Sender.Tell(decided);
            }));

        Command<GetDebt>(_ => Sender.Tell(_debt));
        Command<StopEntity>(_ => Context.Stop(Self));
    }

    public override string PersistenceId { get; }

    void Apply(LoanDecided decided)
    {
        _decisions[decided.Id] = decided;
        if (decided.IsGranted) _debt += decided.Amount;
    }
}
