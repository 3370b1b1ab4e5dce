namespace AkkaRaft.Simulation.Tests.Machines.Manual;

public sealed record Deliver(string Article, int Pieces) : IRaftCommand<int>;

public sealed record Take(string Article, int Pieces) : IRaftCommand<bool>;

public sealed record Count(string Article) : IRaftQuery<int>;

public sealed class Stock : TableStateMachine
{
    public Stock()
    {
        var pieces = Table<string, int>("pieces");
        Command((Deliver c) => pieces[c.Article] = pieces.GetValueOrDefault(c.Article) + c.Pieces);
        Command((Take c) =>
        {
            if (pieces.GetValueOrDefault(c.Article) < c.Pieces) return false;   // a refusal is a result
            pieces[c.Article] -= c.Pieces;
            return true;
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

/// <summary>Runs the examples of docs/state-machines.md.</summary>
public sealed class ManualExampleTests
{
    [Fact]
    public void With_tables()
    {
        using var stock = new MachineTester<Stock>();
        stock.Apply(new Deliver("pen", 3)).ShouldBe(3);
        stock.Apply(new Take("pen", 4)).ShouldBeFalse();
        stock.Restore(stock.Snapshot());   // as at a restart
        stock.Query(new Count("pen")).ShouldBe(3);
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
