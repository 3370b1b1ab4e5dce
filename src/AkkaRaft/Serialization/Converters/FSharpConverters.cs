namespace AkkaRaft.Serialization;

/// <summary>F#'s list, Set and Map, found by name: the library does not reference FSharp.Core.</summary>
internal static class FSharpConverters
{
    const string Namespace = "Microsoft.FSharp.Collections";

    public static Converter? Find(Type type) => type.Namespace != Namespace ? null : type.Name switch
    {
        "FSharpList`1" or "FSharpSet`1" => Converter.Of(typeof(OfItems<,>), [type, .. type.GenericTypeArguments]),
        "FSharpMap`2" => Converter.Of(typeof(OfEntries<,,>), [type, .. type.GenericTypeArguments]),
        _ => null,
    };

    // List.ofSeq, Set.ofSeq or Map.ofSeq.
    static Func<IEnumerable<TItem>, T> OfSeq<T, TItem>() => typeof(T).Assembly
        .GetType($"{Namespace}.{typeof(T).Name["FSharp".Length..^"`1".Length]}Module", throwOnError: true)!
        .GetMethod("OfSeq")!.MakeGenericMethod(typeof(T).GenericTypeArguments)
        .CreateDelegate<Func<IEnumerable<TItem>, T>>();

    sealed class OfItems<T, TItem> : IPayloadConverter<T, List<TItem>> where T : IEnumerable<TItem>
    {
        readonly Func<IEnumerable<TItem>, T> _ofSeq = OfSeq<T, TItem>();

        public List<TItem> ToStored(T value) => [.. value];

        public T FromStored(List<TItem> stored) => _ofSeq(stored);
    }

    sealed class OfEntries<T, TKey, TValue> : IPayloadConverter<T, List<KeyValuePair<TKey, TValue>>>
        where T : IEnumerable<KeyValuePair<TKey, TValue>>
    {
        readonly Func<IEnumerable<Tuple<TKey, TValue>>, T> _ofSeq = OfSeq<T, Tuple<TKey, TValue>>();

        public List<KeyValuePair<TKey, TValue>> ToStored(T value) => [.. value];

        public T FromStored(List<KeyValuePair<TKey, TValue>> stored) =>
            _ofSeq(stored.Select(entry => Tuple.Create(entry.Key, entry.Value)));
    }
}
