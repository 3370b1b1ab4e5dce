using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Runtime.InteropServices;

namespace AkkaRaft.Serialization;

/// <summary>Creates the readers of collections in data that Hyperion, the old serializer, wrote.</summary>
internal static class HyperionContainers
{
    // Hyperion writes these by their elements, other containers by their fields.
    static readonly FrozenDictionary<Type, string> Factories = new Dictionary<Type, string>
    {
        [typeof(List<>)] = nameof(List),
        [typeof(Collection<>)] = nameof(Collection),
        [typeof(HashSet<>)] = nameof(HashSet),
        [typeof(SortedSet<>)] = nameof(SortedSet),
        [typeof(Queue<>)] = nameof(Queue),
        [typeof(LinkedList<>)] = nameof(LinkedList),
        [typeof(Dictionary<,>)] = nameof(Dictionary),
        [typeof(SortedDictionary<,>)] = nameof(SortedDictionary),
        [typeof(ImmutableArray<>)] = nameof(ImmutableArray),
        [typeof(ImmutableList<>)] = nameof(ImmutableList),
        [typeof(ImmutableHashSet<>)] = nameof(ImmutableHashSet),
        [typeof(ImmutableSortedSet<>)] = nameof(ImmutableSortedSet),
        [typeof(ImmutableQueue<>)] = nameof(ImmutableQueue),
        [typeof(ImmutableStack<>)] = nameof(ImmutableStack),
        [typeof(ImmutableDictionary<,>)] = nameof(ImmutableDictionary),
        [typeof(ImmutableSortedDictionary<,>)] = nameof(ImmutableSortedDictionary),
    }.ToFrozenDictionary();

    static readonly FrozenSet<string> Names = Factories.Keys.Select(TypeNames.Comparable).ToFrozenSet();

    static readonly ConcurrentDictionary<Type, HyperionContainer> Made = new();

    /// <summary>Whether Hyperion writes this generic definition as elements, and not as fields.</summary>
    public static bool AreElementsWritten(string? definition) => definition is not null && Names.Contains(definition);

    public static bool CanMake(Type type, int rank) => type.IsArray
        ? type.GetArrayRank() == rank
        : rank == 1 && type.IsConstructedGenericType && Factories.ContainsKey(type.GetGenericTypeDefinition());

    public static HyperionContainer For(Type type) => Made.GetOrAdd(type, static type =>
    {
        if (type.IsArray && !type.IsSZArray) return new HyperionGrid(type);
        var name = type.IsArray ? nameof(Array) : Factories[type.GetGenericTypeDefinition()];
        Type[] arguments = type.IsArray ? [type.GetElementType()!] : type.GetGenericArguments();
        var factory = typeof(HyperionContainers).GetMethod(name, BindingFlags.NonPublic | BindingFlags.Static)!;
        return (HyperionContainer)factory.MakeGenericMethod(arguments).Invoke(null, null)!;
    });

    static HyperionContainer Array<T>() => new HyperionElements<T>(items => items);

    static HyperionContainer List<T>() => new HyperionElements<T>(items => new List<T>(items));

    static HyperionContainer Collection<T>() => new HyperionElements<T>(items => new Collection<T>(new List<T>(items)));

    static HyperionContainer HashSet<T>() => new HyperionElements<T>(items => new HashSet<T>(items));

    static HyperionContainer SortedSet<T>() => new HyperionElements<T>(items => new SortedSet<T>(items));

    static HyperionContainer Queue<T>() => new HyperionElements<T>(items => new Queue<T>(items));

    static HyperionContainer LinkedList<T>() => new HyperionElements<T>(items => new LinkedList<T>(items));

    static HyperionContainer ImmutableArray<T>() => new HyperionElements<T>(items => items.ToImmutableArray());

    static HyperionContainer ImmutableList<T>() => new HyperionElements<T>(items => items.ToImmutableList());

    static HyperionContainer ImmutableHashSet<T>() => new HyperionElements<T>(items => items.ToImmutableHashSet());

    static HyperionContainer ImmutableSortedSet<T>() => new HyperionElements<T>(items => items.ToImmutableSortedSet());

    static HyperionContainer ImmutableQueue<T>() => new HyperionElements<T>(items =>
        items.Aggregate(System.Collections.Immutable.ImmutableQueue<T>.Empty, (queue, item) => queue.Enqueue(item)));

    // The data begins at the top, which was pushed last.
    static HyperionContainer ImmutableStack<T>() => new HyperionElements<T>(items => Enumerable.Reverse(items)
        .Aggregate(System.Collections.Immutable.ImmutableStack<T>.Empty, (stack, item) => stack.Push(item)));

    static HyperionContainer Dictionary<TKey, TValue>() where TKey : notnull =>
        new HyperionEntries<TKey, TValue>(items => new Dictionary<TKey, TValue>(items));

    static HyperionContainer SortedDictionary<TKey, TValue>() where TKey : notnull =>
        new HyperionEntries<TKey, TValue>(items =>
        {
            var made = new SortedDictionary<TKey, TValue>();
            foreach (var (key, value) in items) made.Add(key, value);
            return made;
        });

    static HyperionContainer ImmutableDictionary<TKey, TValue>() where TKey : notnull =>
        new HyperionEntries<TKey, TValue>(items => items.ToImmutableDictionary());

    static HyperionContainer ImmutableSortedDictionary<TKey, TValue>() where TKey : notnull =>
        new HyperionEntries<TKey, TValue>(items => items.ToImmutableSortedDictionary());
}

/// <summary>Reads the elements of one collection type, and builds the collection.</summary>
internal abstract class HyperionContainer : HyperionTarget
{
    public override object Read(ref HyperionReader reader, HyperionManifest manifest) =>
        Read(ref reader, reader.Count(manifest.Rank, HyperionTag.None), HyperionTag.None);

    /// <summary>Reads the elements. All have this tag, unless it is <see cref="HyperionTag.None"/>.</summary>
    public abstract object Read(ref HyperionReader reader, int count, byte tag);
}

internal sealed class HyperionElements<T>(Func<T[], object> make) : HyperionContainer
{
    public override object Read(ref HyperionReader reader, int count, byte tag)
    {
        var items = new T[count];
        if (HyperionTag.IsNumber(tag) && HyperionTag.TypeOf(tag) == typeof(T))
        {
            var size = count * HyperionTag.MinBytes(tag);
            ref var first = ref MemoryMarshal.GetArrayDataReference((Array)items);
            reader.Take(size).CopyTo(MemoryMarshal.CreateSpan(ref first, size));
        }
        else
        {
            for (var i = 0; i < count; i++) items[i] = (T)reader.Element(typeof(T), tag)!;
        }

        return make(items);
    }
}

internal sealed class HyperionEntries<TKey, TValue>(Func<KeyValuePair<TKey, TValue>[], object> make) : HyperionContainer
{
    public override object Read(ref HyperionReader reader, int count, byte tag)
    {
        var items = new KeyValuePair<TKey, TValue>[count];
        for (var i = 0; i < count; i++)
        {
            var (key, value) = reader.Entry(typeof(TKey), typeof(TValue));
            items[i] = new((TKey)key!, (TValue)value!);
        }

        return make(items);
    }
}

internal sealed class HyperionGrid(Type type) : HyperionContainer
{
    public override object Read(ref HyperionReader reader, HyperionManifest manifest)
    {
        var lengths = new int[manifest.Rank];
        for (var i = 0; i < lengths.Length; i++) lengths[i] = reader.Length();
        var made = Array.CreateInstance(type.GetElementType()!, lengths);
        var indices = new int[lengths.Length];
        for (var i = 0; i < made.Length; i++)
        {
            made.SetValue(reader.Read(type.GetElementType()!), indices);

            // The last index changes first.
            var dimension = lengths.Length - 1;
            while (dimension >= 0 && ++indices[dimension] == lengths[dimension]) indices[dimension--] = 0;
        }

        return made;
    }

    public override object Read(ref HyperionReader reader, int count, byte tag) =>
        throw new NotSupportedException("Only arrays of one dimension have one type tag for all elements.");
}
