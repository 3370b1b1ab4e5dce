using System.Collections.Frozen;
using System.Collections.ObjectModel;
using System.Numerics;

namespace AkkaRaft.Serialization;

/// <summary>.NET's types that hold only data and need no registration.</summary>
internal static class PlainTypes
{
    public static readonly FrozenSet<Type> Values = new[]
    {
        typeof(bool), typeof(char), typeof(sbyte), typeof(byte), typeof(short), typeof(ushort), typeof(int),
        typeof(uint), typeof(long), typeof(ulong),
        typeof(Int128), typeof(UInt128), typeof(Half), typeof(float), typeof(double), typeof(decimal),
        typeof(BigInteger), typeof(string), typeof(Guid),
        typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan), typeof(Version),
    }.ToFrozenSet();

    /// <summary>Plain data if their type arguments are. Hyperion, the old serializer, drops their comparers.</summary>
    public static readonly FrozenSet<Type> Containers = new[]
    {
        typeof(Nullable<>), typeof(KeyValuePair<,>),
        typeof(ValueTuple<>), typeof(ValueTuple<,>), typeof(ValueTuple<,,>), typeof(ValueTuple<,,,>),
        typeof(ValueTuple<,,,,>), typeof(ValueTuple<,,,,,>),
        typeof(ValueTuple<,,,,,,>),
        typeof(Tuple<>), typeof(Tuple<,>), typeof(Tuple<,,>), typeof(Tuple<,,,>), typeof(Tuple<,,,,>),
        typeof(Tuple<,,,,,>), typeof(Tuple<,,,,,,>),
        typeof(List<>), typeof(Dictionary<,>), typeof(HashSet<>), typeof(SortedSet<>), typeof(SortedDictionary<,>),
        typeof(Queue<>), typeof(Stack<>),
        typeof(LinkedList<>), typeof(Collection<>), typeof(ReadOnlyCollection<>),
        typeof(ImmutableArray<>), typeof(ImmutableList<>), typeof(ImmutableDictionary<,>),
        typeof(ImmutableSortedDictionary<,>), typeof(ImmutableHashSet<>),
        typeof(ImmutableSortedSet<>), typeof(ImmutableQueue<>), typeof(ImmutableStack<>),
    }.ToFrozenSet();

    static readonly FrozenSet<Type> ContainerInterfaces = new[]
    {
        typeof(IEnumerable<>), typeof(ICollection<>), typeof(IReadOnlyCollection<>), typeof(IList<>),
        typeof(IReadOnlyList<>), typeof(ISet<>),
        typeof(IReadOnlySet<>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>), typeof(IImmutableList<>),
        typeof(IImmutableDictionary<,>),
        typeof(IImmutableSet<>), typeof(IImmutableQueue<>), typeof(IImmutableStack<>),
    }.ToFrozenSet();

    static readonly FrozenDictionary<string, Type> ByName =
        Values.Concat(Containers).Concat(ContainerInterfaces).ToFrozenDictionary(TypeNames.Comparable);

    public static bool IsContainer(Type type) =>
        type.IsConstructedGenericType && Containers.Contains(type.GetGenericTypeDefinition());

    public static bool IsContainerInterface(Type type) =>
        type.IsConstructedGenericType && ContainerInterfaces.Contains(type.GetGenericTypeDefinition());

    /// <summary>Checks only the type itself, not its type arguments or element type.</summary>
    public static bool IsPlain(Type type) =>
        type.IsArray || Values.Contains(type) || IsContainer(type) || IsContainerInterface(type)
        || StandardConverters.Has(type);

    public static Type? Named(string comparableName) => ByName.GetValueOrDefault(comparableName);
}
