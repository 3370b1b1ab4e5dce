using AkkaRaft.TestKit;

namespace AkkaRaft.Simulator.Purging;

/// <summary>Stores a secret in a row and in a feed, and returns it, so that a session and a key have it too.</summary>
public sealed record Deposit(int Id, string Secret) : IRaftCommand<string>;

/// <summary>Removes the row of a <see cref="Deposit"/>.</summary>
public sealed record Erase(int Id);

/// <summary>The load beside the purges. It has no result that a purge could take.</summary>
public sealed record Visit(int Door);

/// <summary>A machine whose secrets must leave every file when they are erased and purged.</summary>
public sealed class Vault : TransactionalStateMachine
{
    /// <summary>Declares the tables and the handlers.</summary>
    public Vault()
    {
        var (secrets, visits) = (Table<int, string>("secrets"), Table<int, long>("visits"));
        var deposits = ChangeFeed<string>("deposits");
        Command((Deposit deposit) =>
        {
            secrets[deposit.Id] = deposit.Secret;
            deposits.Publish(deposit.Secret);
            return deposit.Secret;
        });
        Command((Erase erase) => { secrets.Remove(erase.Id); });
        Command((Visit visit) => { visits[visit.Door] = visits.GetValueOrDefault(visit.Door) + 1; });
    }

    /// <summary>A client's next operation.</summary>
    public static object Input(SimulationRandom random) => new Visit(random.Between(1, 50));
}
