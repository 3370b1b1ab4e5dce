using System.Collections.Concurrent;

namespace AkkaRaft.Tests.Groups.Builds;

internal sealed record Deposit(string Id) : IRaftCommand<long>;

internal sealed record Total(string First, string Second) : IRaftCommand<long>;

internal sealed record Show(string Id) : IRaftQuery<string>;

/// <summary>An application before a deployment. The types of its next build name these as their former ones.</summary>
internal sealed class OldLedger : TransactionalStateMachine
{
    public const string Types = "AkkaRaft.Tests.Groups.Builds.OldLedger+";

    public OldLedger()
    {
        var accounts = Table<string, Account>("accounts");
        Outbox<Letter>();
        Command((Deposit c) => (long)(accounts[c.Id] = Of(c.Id) with { Balance = Of(c.Id).Balance + 1 }).Balance);
        Command((Total c) => (long)accounts[c.First].Balance + accounts[c.Second].Balance);
        Command((Open c) => { accounts[c.Id] = Of(c.Id); });
        Command((MakeLegacy c) => { accounts[c.Id] = Of(c.Id) with { Tier = Tier.Legacy }; });
        Query((Show q) => $"{Of(q.Id)}");

        Account Of(string id) => accounts.GetValueOrDefault(id) ?? new Account(0, Tier.Basic, null);
    }

    public enum Tier { Basic, Legacy }

    public abstract record Card;

    public sealed record Debit : Card;

    public sealed record Account(int Balance, Tier Tier, Card? Card);

    public sealed record Letter(string To);

    public sealed record Open(string Id);

    public sealed record MakeLegacy(string Id);
}

/// <summary>It has a new member, subtype, enum member, number type, command and query, and lacks Tier.Legacy.</summary>
internal sealed class NewLedger : TransactionalStateMachine
{
    const string Assembly = ", AkkaRaft.Tests";

    public NewLedger()
    {
        var accounts = Table<string, Account>("accounts");
        var (letters, ticks) = (Outbox<Letter>(), Cell<long>("ticks"));
        Command((Deposit c) => (accounts[c.Id] = Of(c.Id) with { Balance = Of(c.Id).Balance + 1 }).Balance);
        Command((Total c) => accounts[c.First].Balance + accounts[c.Second].Balance);
        Command((Open c) => { accounts[c.Id] = Of(c.Id) with { Frozen = c.Frozen }; });
        Command((Change c) =>
        {
            accounts[c.What] = c.What switch
            {
                "member" => Of(c.What) with { Frozen = true },
                "subtype" => Of(c.What) with { Card = new Credit() },
                "enum" => Of(c.What) with { Tier = Tier.Gold },
                _ => Of(c.What) with { Balance = 5_000_000_000 },
            };
        });
        Command((StartActions _) =>
        {
            Every(TimeSpan.FromMilliseconds(100), "tick", new Tick());
            letters.Send(new Letter("Ann", Urgent: true));
        });
        Command((Tick _) => { ticks.Value++; });
        Query((Show q) => $"{Of(q.Id)}");
        Query((Ticks _) => ticks.Value);

        Account Of(string id) => accounts.GetValueOrDefault(id) ?? new Account(0, Tier.Basic, null);
    }

    [Formerly(OldLedger.Types + "Tier" + Assembly)]
    public enum Tier { Basic, Gold }

    [Formerly(OldLedger.Types + "Card" + Assembly)]
    public abstract record Card;

    [Formerly(OldLedger.Types + "Debit" + Assembly)]
    public sealed record Debit : Card;

    public sealed record Credit : Card;

    [Formerly(OldLedger.Types + "Account" + Assembly)]
    public sealed record Account(long Balance, Tier Tier, Card? Card, bool Frozen = false);

    [Formerly(OldLedger.Types + "Letter" + Assembly)]
    public sealed record Letter(string To, bool Urgent = false);

    [Formerly(OldLedger.Types + "Open" + Assembly)]
    public sealed record Open(string Id, bool Frozen = false);

    public sealed record Change(string What);

    public sealed record StartActions;

    public sealed record Tick;

    public sealed record Ticks : IRaftQuery<long>;
}

/// <summary>Records what it delivers. With <c>hangs</c>, it delivers nothing.</summary>
internal sealed class LetterBox<T>(ConcurrentQueue<string> delivered, bool hangs = false) : IOutboxHandler<T>
    where T : notnull
{
    public async Task<object?> Deliver(T message, OutboxContext context, CancellationToken cancellationToken)
    {
        if (hangs) await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        delivered.Enqueue($"{message}");
        return null;
    }
}
