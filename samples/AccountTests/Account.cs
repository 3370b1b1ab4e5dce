namespace AkkaRaft.Samples.AccountTests;

public sealed record Deposit(long Amount);

public sealed record Withdraw(long Amount);

public sealed record GetBalance;

/// <summary>The result of a withdrawal: results may have your own types.</summary>
public sealed record Withdrawal(bool IsPaid, long Balance);

/// <summary>The state machine under test, as in production.</summary>
public sealed class Account : RaftStateMachine
{
    public Account()
    {
        Command<Deposit, long>(deposit => Balance += deposit.Amount);
        Command<Withdraw, Withdrawal>(withdraw =>
        {
            // A refusal is a result, never an exception.
            if (withdraw.Amount > Balance) return new Withdrawal(false, Balance);
            Balance -= withdraw.Amount;
            return new Withdrawal(true, Balance);
        });
        Query<GetBalance, long>(_ => Balance);
        Snapshot(take: () => Balance, restore: balance => Balance = balance);
    }

    public long Balance { get; private set; }
}
