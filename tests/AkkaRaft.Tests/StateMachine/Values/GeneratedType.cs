using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;

namespace AkkaRaft.Tests.StateMachine.Values;

/// <summary>The randomness of one value.</summary>
internal sealed class Dice(int seed) : Random(seed)
{
    /// <summary>Whether the value has a part that the manual does not promise to store.</summary>
    public bool MayBeRefused { get; private set; }

    public T Pick<T>(params T[] values) => values[Next(values.Length)];

    public bool Unsupported() => Next(3) == 0 && (MayBeRefused = true);
}

internal interface ITypeProperty
{
    void Check<T>(GeneratedType<T> type, int seed) where T : notnull;
}

/// <summary>A type that is made at run time, by nesting generic classes, structs and collections.</summary>
internal abstract class GeneratedType
{
    protected const int Wrappers = 20;

    static readonly GeneratedType[] Leaves =
    [
        Of(dice => dice.Pick("", "é\0\"\\😀", "cut \ud83d", "\ude00"),
            text => string.Join(' ', text.Select(unit => (int)unit))),
        Of(dice => (Rights)dice.Next(5), rights => $"{(int)rights}"),
        Of(dice => dice.Pick(long.MinValue, 0, dice.NextInt64()), number => $"{number}"),
        Of(dice => dice.Pick(-0.0, double.NaN, double.Epsilon, dice.NextDouble()), number => $"{number:R}"),
        Of(dice => dice.Pick(1.50m, decimal.MinValue, 1e-28m), number => $"{number}"),
        Of(dice => BigInteger.Pow(-7, dice.Next(60)), number => $"{number}"),
        Of(dice => new DateTime(dice.NextInt64(DateTime.MaxValue.Ticks), (DateTimeKind)dice.Next(2)),
            time => $"{time:O}"),
        Of(dice => dice.GetItems<byte>([0, 34, 255], dice.Next(4)), bytes => Convert.ToHexString(bytes)),
        Of(dice => new Uri(dice.Pick("a/b", "http://localhost/%41"), UriKind.RelativeOrAbsolute),
            uri => uri.OriginalString),
    ];

    /// <summary>The first seeds are the leaves; the others take each wrapper in turn as the outermost.</summary>
    public static GeneratedType OfSeed(int seed)
    {
        if (seed < Leaves.Length) return Leaves[seed];
        var dice = new Dice(seed);
        var type = dice.Pick(Leaves);
        for (var depth = dice.Next(3); depth > 0; depth--) type = type.Wrap(dice.Next(Wrappers));
        return type.Wrap(seed % Wrappers);
    }

    public abstract void Check(ITypeProperty property, int seed);

    protected abstract GeneratedType Wrap(int wrapper);

    protected static GeneratedType Of<T>(Func<Dice, T> make, Func<T, string> show) where T : notnull =>
        new GeneratedType<T>(make, show);
}

internal sealed class GeneratedType<T>(Func<Dice, T> make, Func<T, string> show) : GeneratedType where T : notnull
{
    public T Make(Dice dice) => make(dice);

    /// <summary>All that must come back. Only behind a collection interface may the run-time type change.</summary>
    public string Show(T value) => $"{(typeof(T).IsInterface ? "" : value.GetType().Name)}({show(value)})";

    public override void Check(ITypeProperty property, int seed) => property.Check(this, seed);

    protected override GeneratedType Wrap(int wrapper) => wrapper switch
    {
        0 => Of(dice => dice.Unsupported() ? new LabeledBox<T>(make(dice), 1) : new Box<T>(make(dice)),
            box => Show(box.Value)),
        1 => Of<Node<T>>(dice => dice.Unsupported() ? new Branch<T>(make(dice)) : new Leaf<T>(make(dice)),
            node => Show(node.Value)),
        2 => Of(dice => new Twins<T>(make(dice), make(dice)), twins => All([twins.Left, twins.Right])),
        3 => Of(dice => new Validated<T>(make(dice), !dice.Unsupported()), valid => Show(valid.Value)),
        4 => Of(dice => (make(dice), dice.Pick<int?>(null, 1)), pair => $"{Show(pair.Item1)}{pair.Item2}"),
        5 => Of(dice => Some(dice).ToArray(), All),
        6 => Of(Some, All),
        7 => Of(dice => dice.Unsupported() ? new ObservableCollection<T>(Some(dice)) : new Collection<T>(Some(dice)),
            All),
        8 => Of(dice => dice.Unsupported() ? new ReadOnlyObservableCollection<T>(new(Some(dice)))
            : Some(dice).AsReadOnly(), All),
        9 => Of(dice => dice.Unsupported() ? new OwnStack(Some(dice)) : new Stack<T>(Some(dice)), All),
        10 => Of(dice => dice.Unsupported() ? new Branch<T>(make(dice))
            : dice.Pick(Some(dice).Skip(1), new Queue<T>(Some(dice))), All),
        11 => Of(dice => dice.Pick<IReadOnlyList<T>>([.. Some(dice)], Some(dice).ToImmutableArray(),
            new ArraySegment<T>([.. Some(dice)])), All),
        12 => Of(dice => ImmutableStack.CreateRange(Some(dice)), All),
        13 => Of(dice => new ConcurrentQueue<T>(Some(dice)), All),
        14 => Of(dice => new Dictionary<string, T>(Comparer(dice)) { ["a"] = make(dice) }, Entries),
        15 => Of<IReadOnlyDictionary<string, T>>(dice => dice.Unsupported()
            ? new OrderedDictionary<string, T> { ["a"] = make(dice) }
            : new SortedList<string, T>(Comparer(dice)) { ["a"] = make(dice) }, Entries),
        16 => Of(dice => new Dictionary<LossyKey, T>
            { [new(0)] = make(dice), [new(dice.Unsupported() ? 1 : 0)] = make(dice) }, all => All(all.Values)),
        17 => Of(dice => new[,] { { make(dice) }, { make(dice) } }, grid => All([grid[0, 0], grid[1, 0]])),
        18 => Of(dice => new ReadOnlyMemory<T>([.. Some(dice)]), memory => All(memory.ToArray())),
        _ => Of(dice => new HashSet<T> { make(dice) }, All),
    };

    static StringComparer Comparer(Dice dice) => dice.Unsupported()
        ? StringComparer.Create(CultureInfo.InvariantCulture, CompareOptions.IgnoreSymbols)
        : dice.Pick(StringComparer.Ordinal, StringComparer.OrdinalIgnoreCase);

    List<T> Some(Dice dice) => [.. Enumerable.Range(0, dice.Next(3)).Select(_ => make(dice))];

    string All(IEnumerable<T> values) => string.Join(',', values.Select(Show));

    string Entries(IReadOnlyDictionary<string, T> entries) => $"{entries.ContainsKey("A")} {Show(entries["a"])}";

    sealed class OwnStack(IEnumerable<T> values) : Stack<T>(values);
}
