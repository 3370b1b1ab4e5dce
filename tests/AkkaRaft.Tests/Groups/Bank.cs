namespace AkkaRaft.Tests.Groups;

public sealed record Open(string Account, int Balance) : IRaftCommand<bool>;

/// <summary>The first build throws for a receiver that does not exist, after it has debited the sender.</summary>
public sealed record Transfer(string From, string To, int Amount) : IRaftCommand<long>;

/// <summary>Opens an account with a balance that differs at one node.</summary>
public sealed record Slip(string Account, int AtPort) : IRaftCommand<bool>;

public sealed record Balances : IRaftQuery<string>;

public sealed record Attach(string Name, byte[] Content) : IRaftCommand<int>;

public sealed record Attachment(string Name) : IRaftQuery<byte[]?>;

public sealed record Draw : IRaftCommand<Guid>;

public class Bank : TableStateMachine
{
    public Bank()
    {
        var port = ((ExtendedActorSystem)Context.System).Provider.DefaultAddress.Port;
        var files = Table<string, byte[]>("files");
        Accounts = Table<string, int>("accounts");
        Command((Open open) => Accounts.TryAdd(open.Account, open.Balance));
        Command((Transfer transfer) =>
        {
            Accounts[transfer.From] -= transfer.Amount;
            return Accounts[transfer.To] = BalanceOf(transfer.To) + transfer.Amount;
        });
        Command((Slip slip) => Accounts.TryAdd(slip.Account, slip.AtPort == port ? 1 : 0));
        Command((Attach attach) => (files[attach.Name] = attach.Content).Length);
        Command((Draw _) => Entry.NewGuid());
        Query((Balances _) => string.Concat(Accounts));
        Query((Attachment file) => files.GetValueOrDefault(file.Name));
    }

    protected Table<string, int> Accounts { get; }

    protected virtual int BalanceOf(string account) => Accounts[account];
}

/// <summary>The next build, in which that transfer succeeds.</summary>
public sealed class FixedBank : Bank
{
    protected override int BalanceOf(string account) => Accounts.GetValueOrDefault(account);
}
