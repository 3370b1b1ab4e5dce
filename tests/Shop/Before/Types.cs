namespace Shop;

public sealed record Reordered(int Amount, int Fee);

public sealed record Added(string Id);

public sealed record Extended(string Id);

public sealed record AddedWithoutDefault(string Id);

public sealed record Shortened(string Id, decimal Fee);

public sealed record PerhapsRenamed(string Id, decimal Fee);

public sealed record RemovedAndAdded(string Id, decimal Fee);

public sealed record Renamed(int Amount, string Id);

public sealed record Widened(int Count, int Price, int Weight, List<int> Numbers);

public sealed record Listed(List<int> Codes);

public sealed record Narrowed(long Count);

public sealed record Whole(decimal Price);

public enum Colour
{
    Red,
    Green,
    Grey,
    Pink,
}

public sealed record Painted(Colour Colour);

public interface IItem;

public sealed record OldItem(string Name) : IItem;

public sealed record Basket(IItem First, IReadOnlyList<OldItem> Others, Dictionary<OldItem, int> Counts);

public sealed record Moved(string Name);

public sealed record Order(string Article, int Amount, decimal Fee);

/// <summary>Objects of all the types, by a name for each.</summary>
public static class Samples
{
    public static IReadOnlyDictionary<string, object> All { get; } = new Dictionary<string, object>
    {
        ["reordered"] = new Reordered(Amount: 100, Fee: 1),
        ["added"] = new Added("a"),
        ["extended"] = new Extended("a"),
        ["added without default"] = new AddedWithoutDefault("a"),
        ["removed"] = new Shortened("a", 1.5m),
        ["perhaps renamed"] = new PerhapsRenamed("a", 1.5m),
        ["removed and added"] = new RemovedAndAdded("a", 1.5m),
        ["renamed"] = new Renamed(100, "a"),
        ["widened"] = new Widened(int.MaxValue, -5, 7, [1, 2]),
        ["narrowed"] = new Narrowed(5),
        ["narrowed too much"] = new Narrowed(int.MaxValue + 1L),
        ["listed"] = new Listed([72, 105]),
        ["whole"] = new Whole(2.00m),
        ["not whole"] = new Whole(2.01m),
        ["green"] = new Painted(Colour.Green),
        ["grey"] = new Painted(Colour.Grey),
        ["pink"] = new Painted(Colour.Pink),
        ["without name"] = new Painted((Colour)77),
        ["type renamed"] = new OldItem("i"),
        ["renamed inside"] = new Basket(new OldItem("a"), [new OldItem("b")], new() { [new("c")] = 3 }),
        ["moved"] = new Moved("m"),
        ["order"] = new Order("pen", 2, 1.5m),
    };
}
