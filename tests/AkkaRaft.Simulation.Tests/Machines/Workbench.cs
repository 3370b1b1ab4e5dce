using System.Runtime.Serialization;

namespace AkkaRaft.Simulation.Tests.Machines;

public sealed record Run : IRaftCommand<string?>;

public sealed record Look : IRaftQuery<string?>;

public sealed record Rows : IRaftQuery<IEnumerable<KeyValuePair<string, int>>>;

public sealed class Account
{
    public int Balance { get; set; }
}

public sealed record Basket(IEnumerable<string> Items)
{
    [OnDeserialized]
    void Check(StreamingContext context) => ArgumentOutOfRangeException.ThrowIfZero(Items.Count());
}

/// <summary>A table machine whose handlers run what a test gives them.</summary>
public sealed class Workbench : TableStateMachine
{
    public Workbench()
    {
        Words = Table<string, int>("words");
        Sales = Table<(string Buyer, int Year, long Number), Account?>("sales");
        Baskets = Table<string, Basket>("baskets");
        Files = Table<int, ReadOnlyMemory<byte>>("files");
        Key = Cell<ReadOnlyMemory<byte>>("key");
        Main = Cell("main", new Account());
        Command((Run _) => Next(this)?.ToString());
        Query((Rows _) => Words.StartingWith("ab"));
        Query((Look _) => Next(this)?.ToString());
    }

    public Table<string, int> Words { get; }

    public Table<(string Buyer, int Year, long Number), Account?> Sales { get; }

    public Table<string, Basket> Baskets { get; }

    public Table<int, ReadOnlyMemory<byte>> Files { get; }

    public Cell<ReadOnlyMemory<byte>> Key { get; }

    public Cell<Account> Main { get; }

    public EntryContext Now => Entry;

    public Func<Workbench, object?> Next { get; set; } = _ => null;
}

internal static class Workbenches
{
    public static string? Do(this MachineTester<Workbench> tester, Func<Workbench, object?> handler)
    {
        tester.Machine.Next = handler;
        return tester.Apply(new Run());
    }

    public static string? Read(this MachineTester<Workbench> tester, Func<Workbench, object?> handler)
    {
        tester.Machine.Next = handler;
        return tester.Query(new Look());
    }
}
