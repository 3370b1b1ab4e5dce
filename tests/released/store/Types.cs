// The types of an application at release 0.1. What became of each of them is in tests/fixtures/Store/Types.cs.
using System.Collections.Immutable;

namespace Store
{
    public sealed record Same(int Amount, int Fee);
    public sealed record Swapped(int Amount, int Fee);
    public sealed record Renamed(int Amount, int Fee);
    public sealed record RenamedUnsaid(int Amount, int Fee);
    public sealed record Added(int Amount);
    public sealed record AddedDemanding(int Amount);
    public sealed record Removed(int Amount, int Fee);
    public sealed record Replaced(int Amount, int Fee);
    public sealed record Wider(int Amount, int Fee, int Weight, float Size);
    public sealed record Narrower(long Amount);
    public sealed record Elements(
        List<int> Listed, int[] Array, Dictionary<string, int> ByName, HashSet<Colour> Colours);

    public enum Colour { Red, Green }
    public sealed record Coloured(Colour Colour, Colour? Maybe);
    public enum Shade { Red, Green }
    public sealed record Shaded(Shade Shade);

    public sealed record Article(string Name, Money Price);
    public sealed record Page<T>(T Item, Page<T>? Next);
    public readonly record struct Money(decimal Amount);
    public sealed record PlaceOrder(
        string Id, Article First, List<Article> More, Article[] Others, Page<Article> Page,
        Dictionary<string, Article> ByName, Article? None, Money? Tip);

    public sealed record Discount(int Percent);
    public sealed record Discounted(
        int Amount, Discount Discount, List<Discount> Others, ImmutableDictionary<string, Discount> ByName);

    public abstract class Animal(string name, int legs)
    {
        readonly string _name = name;
        protected int Legs = legs;

        public string Name => _name;
    }

    public sealed class Dog(string name, string nick, int legs) : Animal(name, legs)
    {
        readonly string _name = nick;

        public string Nick => _name;
    }

    public abstract record Shape(string Name);
    public sealed record Circle(string Name, double Radius) : Shape(Name);
    public sealed record Everyday(
        decimal Price, DateTimeOffset At, Page<Page<int>> Nested, Shape Shape, IReadOnlyList<Shape> Shapes,
        Dictionary<(int, string), decimal> ByTuple, Stack<int> Stack, Queue<string> Queue, ImmutableStack<int> Pile,
        SortedDictionary<string, Money> Sorted, DateOnly Day, TimeSpan Span, Int128 Big, byte[] Bytes, int[,] Grid,
        Tuple<int, string> Pair, Guid Id, Version Version, string? Nothing);

    public sealed class Counter
    {
        int _count;

        public void Increment() => _count++;
    }

    public sealed record Pay(int Amount, int Fee);
    public sealed record Read;
    public sealed record State(long Amounts, long Fees, ImmutableDictionary<string, Article> Articles);
}

namespace Store.Old
{
    public sealed record Moved(string Text);
    public sealed record Holder(Moved One, List<Moved> Many, Page<Moved> Page);
}
