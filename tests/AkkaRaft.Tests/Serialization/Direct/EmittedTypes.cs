using System.Collections.Immutable;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace AkkaRaft.Tests.Serialization.Direct;

/// <summary>A type, and a source of its random values.</summary>
internal sealed record Sampled(Type Type, Func<object?> Next);

public enum Shade : sbyte
{
    Dark = -1,
    Light,
    [Formerly("Grey")] Gray,
}

[Flags]
public enum Sides : ulong
{
    Left = 1,
    Right = 2,
    Top = 1UL << 63,
}

/// <summary>Emits classes, structs and keys with random fields. The seed determines all types and values.</summary>
internal sealed class EmittedTypes(int seed)
{
    readonly Random _random = new(seed);

    readonly ModuleBuilder _module = AssemblyBuilder
        .DefineDynamicAssembly(new AssemblyName($"Emitted{seed}"), AssemblyBuilderAccess.Run)
        .DefineDynamicModule("Emitted");

    int _count;

    /// <summary>Whether values may have parts that the direct path declines.</summary>
    public bool AllowsUnusual { get; set; }

    Sampled[] KeyLeaves => field ??=
    [
        Of(() => (sbyte)Bits()), Of(() => (byte)Bits()), Of(() => (short)Bits()), Of(() => (ushort)Bits()),
        Of(() => (int)Bits()), Of(() => (uint)Bits()), Of(Bits), Of(() => (ulong)Bits()), Of(() => Bits() > 0),
        Of(() => Pick('a', '"', '\0', 'é')), Of(Text), Of(() => new Guid(Bytes(16))), Of(() => Bytes(_random.Next(6))),
        Of(() => new decimal((int)Bits(), Pick(0, (int)Bits()), Pick(0, 0, (int)Bits()), Bits() < 0,
            (byte)Pick(0, 2, _random.Next(29)))),
        Of(() => IsUnusual() ? double.NaN : Pick(-0d, 1e-7, 1e300, _random.NextDouble(), Bits())),
        Of(() => new DateTime(Ticks(), Pick(DateTimeKind.Utc, DateTimeKind.Unspecified))),
        Of(() => new DateTimeOffset(Ticks(), TimeSpan.FromMinutes(Pick(0, _random.Next(-840, 841))))),
        Of(() => DateOnly.FromDateTime(new DateTime(Ticks()))), Of(() => TimeOnly.FromDateTime(new DateTime(Ticks()))),
        Of(() => new TimeSpan(Bits())), Of(() => IsUnusual() ? (Shade)9 : (Shade)_random.Next(-1, 2)),
        Of(() => IsUnusual() ? Pick<Sides>(0, (Sides)8) : Pick(Sides.Left, Sides.Top, Sides.Right | Sides.Top)),
    ];

    Sampled[] Leaves => field ??=
    [
        .. KeyLeaves, Of(() => (float)_random.NextDouble()), Of(() => (Half)_random.NextDouble()),
        Of(() => new Version(1, _random.Next(20))),
    ];

    /// <summary>An object that has each kind of single value once.</summary>
    public Sampled OfAllLeaves() => Emit(Leaves, isKey: false);

    public Sampled Object(int depth) =>
        Emit([.. Enumerable.Range(0, _random.Next(6)).Select(_ => Member(depth))], isKey: false);

    public Sampled KeyOfAllLeaves() => Emit(KeyLeaves, isKey: true);

    public Sampled Key(int depth) => _random.Next(depth == 0 ? 1 : 3) switch
    {
        0 => Pick(KeyLeaves),
        1 => Pair(Key(depth - 1), OrNull(Pick(KeyLeaves))),
        _ => Emit([Key(depth - 1), Key(depth - 1), OrNull(Pick(KeyLeaves))], isKey: true),
    };

    Sampled Member(int depth) => _random.Next(depth == 0 ? 2 : 7) switch
    {
        0 => Pick(Leaves),
        1 => OrNull(Pick(Leaves)),
        2 => Object(depth - 1),
        3 => OrNull(Object(depth - 1)),
        4 => Pair(Member(depth - 1), Pick(Leaves)),
        _ => CollectionOf(Member(depth - 1)),
    };

    Sampled CollectionOf(Sampled element) => element.Type == typeof(byte) ? element : (Sampled)typeof(EmittedTypes)
        .GetMethod(nameof(Collection), BindingFlags.Instance | BindingFlags.NonPublic)!.MakeGenericMethod(element.Type)
        .Invoke(this, [element])!;

    Sampled Collection<T>(Sampled element)
    {
        return _random.Next(6) switch
        {
            0 => Of(() => Some().ToArray()),
            1 => Of(Some),
            2 => Of(() => IsUnusual() ? default : Some().ToImmutableArray()),
            3 => Of(() => new Stack<T>(Some())),
            4 => Of(() => Pick<IReadOnlyList<T>>(Some(), Some().ToArray(), Some().AsReadOnly(), [.. Some()])),
            _ => Of(() => Some().Index().ToDictionary(one => $"{one.Index}", one => one.Item,
                IsUnusual() ? StringComparer.OrdinalIgnoreCase : null)),
        };

        List<T> Some() => [.. Enumerable.Range(0, _random.Next(4)).Select(_ => (T)element.Next()!)];
    }

    Sampled Pair(Sampled first, Sampled second)
    {
        var type = Pick(typeof(ValueTuple<,>), typeof(Tuple<,>)).MakeGenericType(first.Type, second.Type);
        return new(type, () => Activator.CreateInstance(type, first.Next(), second.Next()));
    }

    Sampled OrNull(Sampled value) => new(
        value.Type.IsValueType ? typeof(Nullable<>).MakeGenericType(value.Type) : value.Type,
        () => _random.Next(3) == 0 ? null : value.Next());

    Sampled Emit(Sampled[] members, bool isKey)
    {
        var isStruct = _random.Next(3) == 0;
        var attributes = TypeAttributes.Public | (isStruct || _random.Next(2) == 0 ? TypeAttributes.Sealed : 0);
        // As C# declares an empty struct. Without the size, the JIT of .NET 11.0.0 crashes on its Nullable.
        var isEmptyStruct = isStruct && members.Length == 0;
        var builder = _module.DefineType($"Emitted.Type{_count++}",
            isEmptyStruct ? attributes | TypeAttributes.SequentialLayout : attributes,
            isStruct ? typeof(ValueType) : typeof(object), typesize: isEmptyStruct ? 1 : 0);
        string[] names = [.. members.Select((_, i) => Pick($"Field{i}", $"_größe{i}", $"<Item{i}>k__BackingField"))];
        foreach (var (member, name) in members.Zip(names))
        {
            builder.DefineField(name, member.Type,
                Pick(FieldAttributes.Public, FieldAttributes.Private) | Pick(default, FieldAttributes.InitOnly));
        }

        // A key must be a record, and this method is what identifies one.
        if (isKey) builder.DefineMethod("PrintMembers", MethodAttributes.Private).GetILGenerator().Emit(OpCodes.Ret);
        var type = builder.CreateType();
        return new(type, () =>
        {
            var value = RuntimeHelpers.GetUninitializedObject(type);
            foreach (var (member, name) in members.Zip(names))
            {
                type.GetField(name, BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)!
                    .SetValue(value, member.Next());
            }

            return value;
        });
    }

    static Sampled Of<T>(Func<T> next) => new(typeof(T), () => next());

    T Pick<T>(params T[] values) => values[_random.Next(values.Length)];

    bool IsUnusual() => AllowsUnusual && _random.Next(8) == 0;

    long Bits() => Pick(0, -1, long.MinValue, long.MaxValue, _random.NextInt64(long.MinValue, long.MaxValue),
        _random.NextInt64(long.MinValue, long.MaxValue) >> _random.Next(64));

    long Ticks() => _random.NextInt64(TimeSpan.TicksPerDay * 2, DateTime.MaxValue.Ticks - TimeSpan.TicksPerDay)
        is var ticks ? ticks - (ticks % Pick(1, 1000, TimeSpan.TicksPerSecond, TimeSpan.TicksPerDay)) : 0;

    byte[] Bytes(int count) => _random.GetItems<byte>([0, 1, 62, 251, 255], count);

    string Text() => IsUnusual() ? "cut \ud83d" : string.Concat(_random.GetItems(
        Pick<string[]>(["a", " ", "~", "]", ","], ["a", "é", "\"", "\\", "\n", "\0", "\u007f", "\u2028", "𝄞", "<"]),
        Pick(0, 1, 3, 40)));
}
