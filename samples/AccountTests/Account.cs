namespace AkkaRaft.Samples.AccountTests;

public sealed record Deposit(long Amount);

public sealed record Withdraw(long Amount);

public sealed record GetBalance;

/// <summary>The result of a withdrawal: results may have your own types.</summary>
public sealed record Withdrawal(bool IsPaid, long Balance);

/// <summary>The state machine under test, as in production.</summary>
public sealed class Account : TransactionalStateMachine
{
    public Account()
    {
        var balance = Cell("balance", 0L);
        Command<Deposit, long>(deposit => balance.Value += deposit.Amount);
        Command<Withdraw, Withdrawal>(withdraw => withdraw.Amount > balance.Value
            ? new Withdrawal(false, balance.Value)
            : new Withdrawal(true, balance.Value -= withdraw.Amount));
        Query<GetBalance, long>(_ => balance.Value);
    }
}
