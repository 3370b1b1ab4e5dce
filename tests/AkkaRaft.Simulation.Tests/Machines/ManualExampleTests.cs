namespace AkkaRaft.Simulation.Tests.Machines.Manual;

public sealed record Deliver(string Article, int Pieces) : IRaftCommand<int>;

public sealed record Take(string Article, int Pieces) : IRaftCommand<int>;

public sealed record Count(string Article) : IRaftQuery<int>;

public sealed class Stock : TransactionalStateMachine
{
    public Stock()
    {
        var pieces = Table<string, int>("pieces");
        Command((Deliver c) => pieces[c.Article] = pieces.GetValueOrDefault(c.Article) + c.Pieces);
        Command((Take c) =>
        {
            if (pieces.GetValueOrDefault(c.Article) < c.Pieces) throw new RequestRefusedException("Out of stock.");
            return pieces[c.Article] -= c.Pieces;
        });
        Query((Count q) => pieces.GetValueOrDefault(q.Article));
    }
}

public sealed class StockInFields : RaftStateMachine
{
    Dictionary<string, int> _pieces = [];

    public StockInFields()
    {
        Command((Deliver c) => _pieces[c.Article] = _pieces.GetValueOrDefault(c.Article) + c.Pieces);
        Query((Count q) => _pieces.GetValueOrDefault(q.Article));
        Snapshot(() => _pieces, pieces => _pieces = pieces);
    }
}

public sealed record TotalPieces : IRaftQuery<int>;

public sealed class MigratedStock : TransactionalStateMachine
{
    public MigratedStock()
    {
        var pieces = Table<string, int>("pieces");
        var total = Cell("total", 0);   // new; the handlers keep it up to date
        Migration(2, () => total.Value = pieces.Values.Sum());
        Command((Deliver c) => Add(c.Article, c.Pieces));
        Command((Take c) => Add(c.Article, -c.Pieces));
        Query((TotalPieces _) => total.Value);

        int Add(string article, int change)
        {
            var left = pieces.GetValueOrDefault(article) + change;
            if (left < 0) throw new RequestRefusedException("Out of stock.");
            total.Value += change;
            return pieces[article] = left;
        }
    }
}

public sealed class OldDeliveries : TableStateMachine
{
    public OldDeliveries()
    {
        var pieces = Table<string, int>("pieces");
        Command((Deliver c) => pieces[c.Article] = pieces.GetValueOrDefault(c.Article) + c.Pieces);
    }
}

public sealed class Deliveries : TransactionalStateMachine   // was TableStateMachine
{
    public Deliveries() : base(since: 2)
    {
        Version(2);
        var pieces = Table<string, int>("pieces");
        Command((Deliver c) => pieces[c.Article] = pieces.GetValueOrDefault(c.Article) + c.Pieces);
    }
}

/// <summary>Runs the examples of docs/state-machines.md, upgrades.md and deterministic-machines.md.</summary>
public sealed class ManualExampleTests
{
    [Fact]
    public void With_tables()
    {
        using var stock = new MachineTester<Stock>();
        stock.Apply(new Deliver("pen", 3)).ShouldBe(3);
        Should.Throw<RequestRefusedException>(() => stock.Apply(new Take("pen", 4)));
        stock.Restore(stock.Snapshot());   // as at a restart
        stock.Query(new Count("pen")).ShouldBe(3);
    }

    [Fact]
    public void A_Migration_runs_before_the_handlers_of_its_build()
    {
        using var old = new MachineTester<Stock>();
        old.Apply(new Deliver("pen", 2));
        using var stock = new MachineTester<MigratedStock>();
        stock.Restore(old.Snapshot());

        stock.Upgrade();

        stock.Query(new TotalPieces()).ShouldBe(2);
    }

    [Fact, Slow]
    public void The_migration_keeps_all_invariants_in_rolling_upgrades() =>
        Simulate.Seeds(10, cluster => cluster
            .StateMachine(() => new Stock()).NextStateMachine(() => new MigratedStock())
            .Clients(4, random => random.Pick<object>(new Deliver("ink", 2), new Take("ink", 1)))
            .Faults(Faults.Upgrades));

    [Fact]
    public void A_table_machine_switches_with_its_data()
    {
        using var old = new MachineTester<OldDeliveries>();
        old.Apply(new Deliver("pen", 3));
        using var next = new MachineTester<Deliveries>(version: 1);
        next.Restore(old.Snapshot());
        next.Apply(new Deliver("pen", 1)).ShouldBe(4);

        next.Upgrade();

        var once = new Deliver("pen", 1).WithIdempotencyKey("only a transactional machine takes a key");
        next.Apply(once).ShouldBe(5);
        next.Apply(once).ShouldBe(5);
    }

    [Fact]
    public void With_fields()
    {
        using var stock = new MachineTester<StockInFields>();
        stock.Apply(new Deliver("pen", 3)).ShouldBe(3);
        stock.Restore(stock.Snapshot());
        stock.Query(new Count("pen")).ShouldBe(3);
    }
}
