using System.Collections.Frozen;

namespace AkkaRaft.Serialization;

/// <summary>Short names of collection types: "Stack" in an IEnumerable{Order} is a Stack{Order}.</summary>
internal static class CollectionNames
{
    const string ArrayName = "[]";

    static readonly FrozenDictionary<Type, string> Names =
        PlainTypes.Containers.ToFrozenDictionary(type => type, type => type.Name[..type.Name.IndexOf('`')]);

    static readonly FrozenDictionary<(string, int), Type> Definitions =
        PlainTypes.Containers.ToFrozenDictionary(type => (Names[type], type.GetGenericArguments().Length));

    static readonly FrozenDictionary<Type, Type> Defaults = new Dictionary<Type, Type>
    {
        [typeof(IEnumerable<>)] = typeof(List<>), [typeof(ICollection<>)] = typeof(List<>),
        [typeof(IReadOnlyCollection<>)] = typeof(List<>), [typeof(IList<>)] = typeof(List<>),
        [typeof(IReadOnlyList<>)] = typeof(List<>), [typeof(ISet<>)] = typeof(HashSet<>),
        [typeof(IReadOnlySet<>)] = typeof(HashSet<>), [typeof(IDictionary<,>)] = typeof(Dictionary<,>),
        [typeof(IReadOnlyDictionary<,>)] = typeof(Dictionary<,>), [typeof(IImmutableList<>)] = typeof(ImmutableList<>),
        [typeof(IImmutableDictionary<,>)] = typeof(ImmutableDictionary<,>),
        [typeof(IImmutableSet<>)] = typeof(ImmutableHashSet<>), [typeof(IImmutableQueue<>)] = typeof(ImmutableQueue<>),
        [typeof(IImmutableStack<>)] = typeof(ImmutableStack<>),
    }.ToFrozenDictionary();

    /// <summary>
    /// The default run-time type of a declared type, which is written without a name. Null if there is none.
    /// </summary>
    public static Type? DefaultFor(Type declared)
    {
        if (PlainTypes.IsContainerInterface(declared))
            return Defaults[declared.GetGenericTypeDefinition()].MakeGenericType(declared.GetGenericArguments());
        return declared.IsAbstract ? null : declared;
    }

    public static string? Of(Type type, Type declared) =>
        ShortName(type) is { } name && Find(name, declared) == type ? name : null;

    public static Type? Find(string name, Type declared)
    {
        if (!declared.IsConstructedGenericType) return null;
        var arguments = declared.GetGenericArguments();
        if (name == ArrayName && arguments is [var element]) return element.MakeArrayType();
        return Definitions.TryGetValue((name, arguments.Length), out var definition)
            ? definition.MakeGenericType(arguments) : null;
    }

    static string? ShortName(Type type)
    {
        if (type.IsSZArray) return ArrayName;
        return type.IsConstructedGenericType ? Names.GetValueOrDefault(type.GetGenericTypeDefinition()) : null;
    }
}
