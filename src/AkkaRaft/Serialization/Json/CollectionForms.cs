using System.Collections.ObjectModel;

namespace AkkaRaft.Serialization;

/// <summary>Creates the <see cref="JsonForm"/> (converter) of each .NET collection. Called by reflection.</summary>
internal static class CollectionForms
{
    public static JsonForm Array<T>(JsonForms forms) =>
        new SequenceForm<T[], T>(forms.Declared<T>(), static items => [.. items]);

    public static JsonForm? OfItems<T>(Type definition, JsonForms forms)
    {
        var item = forms.Declared<T>();
        if (definition == typeof(List<>)) return new SequenceForm<List<T>, T>(item, static items => items);
        if (definition == typeof(Collection<>))
            return new ListViewForm<Collection<T>, T>(forms, static items => new(items));
        if (definition == typeof(ReadOnlyCollection<>))
            return new ListViewForm<ReadOnlyCollection<T>, T>(forms, static items => new(items));
        if (definition == typeof(Queue<>)) return new SequenceForm<Queue<T>, T>(item, static items => new(items));
        if (definition == typeof(LinkedList<>))
            return new SequenceForm<LinkedList<T>, T>(item, static items => new(items));
        if (definition == typeof(Stack<>))
            return new SequenceForm<Stack<T>, T>(item, static items => new(FromTheBottom(items)));
        if (definition == typeof(ImmutableArray<>))
            return new SequenceForm<ImmutableArray<T>, T>(item, static items => [.. items]);
        if (definition == typeof(ImmutableList<>))
            return new SequenceForm<ImmutableList<T>, T>(item, static items => [.. items]);
        if (definition == typeof(ImmutableQueue<>))
            return new SequenceForm<ImmutableQueue<T>, T>(item, static items => [.. items]);
        if (definition == typeof(ImmutableStack<>))
        {
            return new SequenceForm<ImmutableStack<T>, T>(
                item, static items => ImmutableStack.CreateRange(FromTheBottom(items)));
        }

        return OfSet(definition, item);
    }

    public static JsonForm? OfEntries<TKey, TValue>(Type definition, JsonForms forms) where TKey : notnull
    {
        var entry = new EntryForm<TKey, TValue>(forms.Declared<TKey>(), forms.Declared<TValue>());
        if (definition == typeof(Dictionary<,>))
        {
            return new KeyedForm<Dictionary<TKey, TValue>, KeyValuePair<TKey, TValue>>(
                entry, static value => new(Comparers.Code<TKey>(value.Comparer)),
                static (items, codes) => new(items, Comparers.Equality<TKey>(codes.Keys)));
        }

        if (definition == typeof(SortedDictionary<,>))
        {
            return new KeyedForm<SortedDictionary<TKey, TValue>, KeyValuePair<TKey, TValue>>(
                entry, static value => new(Comparers.Code<TKey>(value.Comparer)), static (items, codes) =>
                {
                    var value = new SortedDictionary<TKey, TValue>(Comparers.Order<TKey>(codes.Keys));
                    foreach (var (key, item) in items) value.Add(key, item);
                    return value;
                });
        }

        if (definition == typeof(ImmutableDictionary<,>))
        {
            return new KeyedForm<ImmutableDictionary<TKey, TValue>, KeyValuePair<TKey, TValue>>(
                entry,
                static value =>
                    new(Comparers.Code<TKey>(value.KeyComparer), Comparers.Code<TValue>(value.ValueComparer)),
                static (items, codes) => ImmutableDictionary.CreateRange(
                    Comparers.Equality<TKey>(codes.Keys), Comparers.Equality<TValue>(codes.Values), items),
                isOrdered: false);
        }

        if (definition != typeof(ImmutableSortedDictionary<,>)) return null;
        return new KeyedForm<ImmutableSortedDictionary<TKey, TValue>, KeyValuePair<TKey, TValue>>(
            entry,
            static value => new(Comparers.Code<TKey>(value.KeyComparer), Comparers.Code<TValue>(value.ValueComparer)),
            static (items, codes) => ImmutableSortedDictionary.CreateRange(
                Comparers.Order<TKey>(codes.Keys), Comparers.Equality<TValue>(codes.Values), items));
    }

    static JsonForm? OfSet<T>(Type definition, JsonForm<T> item)
    {
        if (definition == typeof(HashSet<>))
        {
            return new KeyedForm<HashSet<T>, T>(
                item, static value => new(Comparers.Code<T>(value.Comparer)),
                static (items, codes) => new(items, Comparers.Equality<T>(codes.Keys)));
        }

        if (definition == typeof(SortedSet<>))
        {
            return new KeyedForm<SortedSet<T>, T>(
                item, static value => new(Comparers.Code<T>(value.Comparer)),
                static (items, codes) => new(items, Comparers.Order<T>(codes.Keys)));
        }

        if (definition == typeof(ImmutableHashSet<>))
        {
            return new KeyedForm<ImmutableHashSet<T>, T>(
                item, static value => new(Comparers.Code<T>(value.KeyComparer)),
                static (items, codes) => ImmutableHashSet.CreateRange(Comparers.Equality<T>(codes.Keys), items),
                isOrdered: false);
        }

        if (definition != typeof(ImmutableSortedSet<>)) return null;
        return new KeyedForm<ImmutableSortedSet<T>, T>(
            item, static value => new(Comparers.Code<T>(value.KeyComparer)),
            static (items, codes) => ImmutableSortedSet.CreateRange(Comparers.Order<T>(codes.Keys), items));
    }

    // A stack lists its top first, which was added last.
    static List<T> FromTheBottom<T>(List<T> items)
    {
        items.Reverse();
        return items;
    }
}
