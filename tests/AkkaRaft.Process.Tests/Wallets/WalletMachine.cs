namespace AkkaRaft.Process.Tests.Wallets;

public enum WalletBuild
{
    First,
    ForgottenFormerly,
    ChangedSelector,
    ThrowingMigration,
    LateStep,
    ForgottenRenameTable,
    EmptyingExpiry,
    Correct,
}

public sealed record Open(int Count);

/// <summary>Adds one euro, and returns the balance in cents.</summary>
public sealed record Deposit(int Id) : IRaftCommand<long>;

[Formerly("AkkaRaft.Process.Tests.Wallets.Deposit")]
public sealed record NotedDeposit(int Id, string? Note = null) : IRaftCommand<long>;

public sealed record ListWallets : IRaftQuery<string>;

public sealed record Wallet(string Mail, long Amount, DateTimeOffset OpenedAt);

[Formerly("AkkaRaft.Process.Tests.Wallets.Wallet")]
public sealed record RenamedWallet(string Mail, long Balance, DateTimeOffset OpenedAt);

[Formerly("AkkaRaft.Process.Tests.Wallets.Wallet")]
public sealed record ExpiringWallet(string Mail, long Amount, DateTimeOffset OpenedAt, int KeepDays = 0);

/// <summary>All builds of one service. The correct successor of the first one stores cents instead of euros.</summary>
public sealed class WalletMachine : TransactionalStateMachine
{
    public WalletMachine(WalletNode.Arguments arguments)
    {
        var build = arguments.Build;
        Version(3);
        if (build == WalletBuild.ForgottenFormerly) Table<int, RenamedWallet>("wallets");
        else if (build == WalletBuild.EmptyingExpiry)
            Table<int, ExpiringWallet>("wallets").ExpireAt(wallet => wallet.OpenedAt.AddDays(wallet.KeepDays));
        else Declare(build, Table<int, Wallet>(build == WalletBuild.ForgottenRenameTable ? "purses" : "wallets"));
    }

    void Declare(WalletBuild build, Table<int, Wallet> wallets)
    {
        if (build == WalletBuild.ChangedSelector) wallets.UniqueIndex("mail", one => one.Mail.ToUpperInvariant());
        else wallets.UniqueIndex("mail", one => one.Mail);
        if (build == WalletBuild.LateStep) Migration(2, wallets.Clear);
        if (build is WalletBuild.Correct or WalletBuild.ThrowingMigration) Migration(4, ToCents);

        var unit = build == WalletBuild.Correct ? 1 : 100;
        Command((Open open) =>
        {
            for (var id = 0; id < open.Count; id++)
                wallets.Add(id, new Wallet($"Owner{id}@example.org", id * 100 / unit, Clock.GetUtcNow()));
        });
        if (build == WalletBuild.Correct) Command((NotedDeposit deposit) => Add(deposit.Id));
        else Command((Deposit deposit) => Add(deposit.Id));
        Query((ListWallets _) => string.Join('\n',
            wallets.Values.Select(one => $"{one.Mail} {one.OpenedAt.UtcTicks} {one.Amount * unit}")));

        long Add(int id) =>
            (wallets[id] = wallets[id] with { Amount = wallets[id].Amount + (100 / unit) }).Amount * unit;

        void ToCents()
        {
            foreach (var (id, wallet) in wallets) wallets[id] = wallet with { Amount = 100 * wallet.Amount };
            if (build == WalletBuild.ThrowingMigration) throw new FormatException("The last row is odd.");
        }
    }
}
