using System.Collections;
using System.Collections.Immutable;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace AkkaRaft.Simulation.Tests.Deployments;

/// <summary>Generates the type of a member, an edit of that type, and values of it.</summary>
public sealed class TypePairs(Random random)
{
    /// <summary>Awkward values of each type without arguments. An edit mostly stays within one family.</summary>
    static readonly object[][] Families =
    [
        [
            byte.MaxValue, short.MinValue, 0, int.MaxValue, (1 << 24) + 1, long.MinValue, (1L << 53) + 1,
            ulong.MaxValue, BigInteger.Pow(10, 40), 0.1f, float.NaN, 0.1, 1e-300, double.PositiveInfinity, (Half)0.5,
            Half.NaN, 1.50m, decimal.One / 3, true,
        ],
        [
            "", "ab", "a\u00adb", "AQI=", 'x', new Guid(1, 2, 3, new byte[8]), new byte[] { 1, 2 }, TimeSpan.MinValue,
            new TimeOnly(1, 2), new DateOnly(2020, 1, 2), new DateTime(2020, 1, 2, 3, 4, 5, DateTimeKind.Utc),
            new DateTime(2020, 1, 2), new DateTimeOffset(2020, 1, 2, 3, 4, 5, TimeSpan.FromHours(2)),
        ],
        [Color.Red, Color.Grey, Shade.Red, Shade.Gray, Shade.Blue, Mix.Red, Mix.Red | Mix.Grey, "Red", 1],
        [
            new Animal { Name = "a" }, new Dog { Name = "a", Breed = "pug" }, new Dog { Name = "a", Breed = "chow" },
            new Pet("a", "pug"), new Pet("a", "chow"), new Named("a"), new Named("b"), new Label("a"),
        ],
    ];

    static readonly Type[] Sequences =
    [
        typeof(List<>), typeof(Array), typeof(IReadOnlyList<>), typeof(Queue<>), typeof(Stack<>),
        typeof(ImmutableArray<>), typeof(HashSet<>), typeof(SortedSet<>), typeof(ISet<>), typeof(Slot<>),
    ];

    static readonly Type[] Maps = [typeof(Dictionary<,>), typeof(SortedDictionary<,>), typeof(ValueTuple<,>)];

    public enum Color { Red, Grey }

    public enum Shade { Blue, Red, [Formerly("Grey")] Gray }

    [Flags]
    public enum Mix { Red = 1, Grey = 2 }

    public (Type Old, Type Next) Pair(int depth)
    {
        var kind = depth == 0 ? 0 : random.Next(5);
        if (kind == 0) return Leaves();
        var (old, next) = Pair(depth - 1);
        if (kind < 4) return Containers(Sequences, [old], [next]);
        return Containers(Maps, [old, typeof(int)], [next, typeof(long)]);
    }

    /// <exception cref="Exception">The type cannot have such a value, as a sorted set of records cannot.</exception>
    public object? ValueOf(Type type)
    {
        if (Nullable.GetUnderlyingType(type) is { } underlying) return random.Next(3) == 0 ? null : ValueOf(underlying);
        if (Families.SelectMany(family => family).Where(one => one.GetType() == type).ToArray() is [_, ..] known)
            return Pick(known);
        var parts = type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments;
        if (type.Name is "Slot`1" or "ValueTuple`2")
            return Activator.CreateInstance(type, Array.ConvertAll(parts, ValueOf));
        return parts is [var element] ? SequenceOf(type, element) : MapOf(type, parts[0], parts[1]);
    }

    /// <summary>Whether a value has kept its meaning. It uses nothing of the library.</summary>
    public static bool AreSame(object? old, object? next) => (old, next) switch
    {
        (null, _) or (_, null) => old == next,
        (Enum, Enum) => $"{old}".Replace("Grey", "Gray") == $"{next}".Replace("Grey", "Gray"),
        (Enum, string name) => $"{old}" == name,
        (_, Enum) => NumberOf(old) == Convert.ToInt64(next, null).ToString(CultureInfo.InvariantCulture),
        _ when NumberOf(old) is { } number => number == NumberOf(next),
        (byte[], string) or (string, byte[]) => false,
        (Animal, Animal) when old.GetType() != next.GetType() => false,
        (INamed one, INamed other) => one.Name == other.Name,
        (ITuple one, ITuple other) => Enumerable.Range(0, one.Length).All(at => AreSame(one[at], other[at])),
        (_, string text) => old.Equals(JsonSerializer.Deserialize(JsonSerializer.Serialize(text), old.GetType())),
        (IEnumerable one, IEnumerable other) => HaveSameItems(one, other),
        _ when old.GetType().IsGenericType => old.GetType().GetProperties().All(
            part => AreSame(part.GetValue(old), next.GetType().GetProperty(part.Name)?.GetValue(next))),
        _ => next.Equals(JsonSerializer.Deserialize(JsonSerializer.Serialize(old), next.GetType())),
    };

    static bool HaveSameItems(IEnumerable old, IEnumerable next)
    {
        var (before, after) = (old.Cast<object?>().ToList(), next.Cast<object?>().ToList());
        // The order of a set or a dictionary is the new type's own.
        var hasOwnOrder = next is IDictionary || next.GetType().Name.EndsWith("Set`1", StringComparison.Ordinal);
        return before.Count == after.Count && (hasOwnOrder
            ? before.TrueForAll(item => after.Exists(other => AreSame(item, other)))
            : before.Zip(after, AreSame).All(isSame => isSame));
    }

    // A binary fraction stands for the shortest decimal that gives it, as it does in source code.
    static string? NumberOf(object value) => value switch
    {
        byte or short or int or long or ulong or BigInteger => Convert.ToString(value, CultureInfo.InvariantCulture),
        decimal number => number.ToString("G29", CultureInfo.InvariantCulture),
        Half or float or double => Convert.ToString(value, CultureInfo.InvariantCulture),
        _ => null,
    };

    static Type Close(Type definition, Type[] arguments) =>
        definition == typeof(Array) ? arguments[0].MakeArrayType() : definition.MakeGenericType(arguments);

    (Type, Type) Containers(Type[] definitions, Type[] old, Type[] next)
    {
        var definition = Pick(definitions);
        return (Close(definition, old), Close(random.Next(3) == 0 ? definition : Pick(definitions), next));
    }

    (Type, Type) Leaves()
    {
        var family = Pick(Families);
        var old = Pick(family).GetType();
        var next = random.Next(4) == 0 ? old : Pick(random.Next(8) == 0 ? Pick(Families) : family).GetType();
        return (MaybeOptional(old), MaybeOptional(next));
    }

    Type MaybeOptional(Type type) =>
        type.IsValueType && random.Next(8) == 0 ? typeof(Nullable<>).MakeGenericType(type) : type;

    object? SequenceOf(Type type, Type element)
    {
        var items = Array.CreateInstance(element, random.Next(4));
        for (var at = 0; at < items.Length; at++) items.SetValue(ValueOf(element), at);
        if (type.IsInstanceOfType(items)) return items;
        if (type.IsValueType)
        {
            return typeof(System.Runtime.InteropServices.ImmutableCollectionsMarshal).GetMethod("AsImmutableArray")!
                .MakeGenericMethod(element).Invoke(null, [items]);
        }

        return Activator.CreateInstance(type.IsInterface ? Close(typeof(HashSet<>), [element]) : type, [items]);
    }

    IDictionary MapOf(Type type, Type key, Type value)
    {
        var map = (IDictionary)Activator.CreateInstance(type)!;
        for (var left = random.Next(4); left > 0; left--)
        {
            if (ValueOf(key) is { } present) map[present] = ValueOf(value);
        }

        return map;
    }

    T Pick<T>(T[] all) => all[random.Next(all.Length)];

    interface INamed
    {
        string Name { get; }
    }

    public class Animal : INamed
    {
        public string Name { get; init; } = "";
    }

    public sealed class Dog : Animal
    {
        public string Breed { get; init; } = "";
    }

    public sealed record Pet(string Name, string Breed) : INamed;

    public sealed record Named(string Name) : INamed;

    public readonly record struct Label(string Name) : INamed;

    public sealed record Slot<T>(T Content);
}
