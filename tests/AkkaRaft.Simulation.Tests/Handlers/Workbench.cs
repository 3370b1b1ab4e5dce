namespace AkkaRaft.Simulation.Tests.Handlers;

public sealed record Do;

public sealed record Ask;

public sealed record Item(int Id)
{
    public int Group { get; set; }

    public int? Rank { get; set; }

    public List<string> Notes { get; init; } = [];
}

public sealed record Shift(int Id, DateTime Day);

public sealed record Archived([Stored] Item Item);

public record BusEvent;

public sealed record UnregisteredEvent : BusEvent;

/// <summary>A machine whose handlers are those of the running test.</summary>
internal sealed class Workbench : TransactionalStateMachine
{
    public Workbench()
    {
        Items = Table("items", (Item item) => item.Id);
        ByRank = Items.Index("rank", item => (item.Group, item.Rank));
        Words = Table<string, int>("words");
        Pairs = Table<(string Owner, string Name), int>("pairs");
        History = Table<int, Archived>("history");
        Shifts = Table("shifts", (Shift shift) => shift.Id);
        // The kind stands for a date, which a conversion changes only outside of UTC.
        Shifts.Index("day", shift => shift.Day.Kind);
        Events = Outbox<BusEvent>();
        Command((Do _, CancellationToken token) => Handler(token));
        Query((Ask _, CancellationToken token) => Handler(token));
    }

    public TrackedTable<int, Item> Items { get; }

    public TableIndex<(int Group, int? Rank), Item> ByRank { get; }

    public Table<string, int> Words { get; }

    public Table<(string Owner, string Name), int> Pairs { get; }

    public Table<int, Archived> History { get; }

    public TrackedTable<int, Shift> Shifts { get; }

    public Outbox<BusEvent> Events { get; }

    public Func<CancellationToken, object?> Handler { get; set; } = _ => null;
}

/// <summary>Runs lambdas as the commands and queries of a <see cref="Workbench"/>.</summary>
public abstract class WorkbenchTest : IDisposable
{
    readonly MachineTester<Workbench> _tester;

    protected WorkbenchTest(RaftSettings? limits = null) => _tester = new() { Limits = limits ?? RaftSettings.Default };

    private protected Workbench Machine => _tester.Machine;

    private protected TrackedTable<int, Item> Items => Machine.Items;

    private protected TableIndex<(int Group, int? Rank), Item> ByRank => Machine.ByRank;

    public void Dispose()
    {
        _tester.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static string Ids(IEnumerable<Item> items) => string.Join(' ', items.Select(item => item.Id));

    protected object? Run(Func<CancellationToken, object?> handler, bool isQuery = false)
    {
        Machine.Handler = handler;
        return isQuery ? _tester.Query(new Ask()) : _tester.Apply(new Do());
    }

    protected object? Query(Func<object?> handler) => Run(_ => handler(), isQuery: true);

    protected void Command(Action handler) => Run(_ =>
    {
        handler();
        return null;
    });

    /// <summary>Adds items to group 0, with ids from 1.</summary>
    protected void AddRanks(params int?[] ranks) =>
        Command(() => Items.AddRange(ranks.Select((rank, i) => new Item(i + 1) { Rank = rank })));
}
