using System.Collections.Immutable;

namespace AkkaRaft.Process.Tests.Mistakes;

// Ten table machines with one typical mistake each. This project has no analyzer; its tests read this file.

public sealed record Sell(string Item, decimal Price) : IRaftCommand<bool>;

public sealed class Stock
{
    public int Pieces { get; set; }
}

public abstract class Shop : TableStateMachine
{
    protected Shop() => Sales = Table<string, string>("sales");

    protected Table<string, string> Sales { get; }
}

public sealed class UsesTheClock : Shop
{
    public UsesTheClock() => Command((Sell sell) => Sales.TryAdd(sell.Item, $"{DateTime.UtcNow.Ticks}"));
}

public sealed class MakesAGuid : Shop
{
    public MakesAGuid() => Command((Sell sell) => Sales.TryAdd(sell.Item, $"{Guid.NewGuid()}"));
}

public sealed class ReadsTheEnvironment : Shop
{
    public ReadsTheEnvironment() => Command((Sell sell) => Sales.TryAdd(sell.Item, $"{Environment.ProcessId}"));
}

public sealed class UsesHashOrder : Shop
{
    public UsesHashOrder() => Command((Sell sell) => Sales.TryAdd(sell.Item,
        string.Join(' ', Enumerable.Range(0, 20).Select(seat => $"A{seat}").ToImmutableHashSet())));
}

public sealed class UsesAHashCode : Shop
{
    public UsesAHashCode() => Command((Sell sell) => Sales.TryAdd(sell.Item, $"{sell.Item.GetHashCode()}"));
}

public sealed class UsesTheCulture : Shop
{
    public UsesTheCulture() => Command((Sell sell) => Sales.TryAdd(sell.Item, $"{sell.Price}"));
}

public sealed class CountsInAField : Shop
{
    int _number;

    public CountsInAField() => Command((Sell sell) => Sales.TryAdd(sell.Item, $"{++_number}"));
}

public sealed class DoesNotWriteBack : Shop
{
    public DoesNotWriteBack()
    {
        var stock = Cell("stock", new Stock { Pieces = 10 });
        Command((Sell sell) =>
        {
            stock.Value.Pieces--;
            return Sales.TryAdd(sell.Item, "sold");
        });
    }
}

public sealed class ReturnsATask : Shop
{
    public ReturnsATask() => Command((Sell sell) => SellAsync(sell));

    async Task<bool> SellAsync(Sell sell)
    {
        await Task.Yield();
        return Sales.TryAdd(sell.Item, "sold");
    }
}

public sealed class ThrowsHalfway : Shop
{
    public ThrowsHalfway() => Command((Sell sell) => Sales.TryAdd(sell.Item, "sold") && Sales["mistyped"] == "sold");
}
