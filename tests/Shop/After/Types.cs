using AkkaRaft;

namespace Shop
{
    public sealed record Reordered(int Fee, int Amount);

    public sealed record Added(string Id, string? Note, int Priority = 3);

    public sealed record Extended(
        string Id, int? Limit = null, bool Fast = false, string Note = "", decimal Price = 0, Colour Colour = Colour.Red);

    public sealed record AddedWithoutDefault(string Id, int Count);

    public sealed record Shortened(string Id);

    public sealed record PerhapsRenamed(string Id, decimal? Charge);

    [Removed("Fee")]
    public sealed record RemovedAndAdded(string Id, decimal? Charge);

    public sealed record Renamed([Formerly("Amount")] int Total, string Id);

    public sealed record Widened(long Count, decimal Price, int? Weight, List<double> Numbers);

    public sealed record Listed(string Codes);

    public sealed record Narrowed(int Count);

    public sealed record Whole(int Price);

    public enum Colour
    {
        Red,
        Blue,
        Green,
        [Formerly("Grey")] Gray,
    }

    public sealed record Painted(Colour Colour);

    public sealed record Order(string Article, int Pieces, string? Note);
}

namespace Shop.Items
{
    [Formerly("Shop.IItem, Shop")]
    public interface IItem;

    [Formerly("Shop.OldItem, Shop")]
    public sealed record Item(string Name) : IItem;

    [Formerly("Shop.Basket, Shop")]
    public sealed record Basket(IItem First, IReadOnlyList<Item> Others, Dictionary<Item, int> Counts);
}
