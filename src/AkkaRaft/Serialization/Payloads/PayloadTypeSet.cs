using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Reflection.Metadata;
using System.Runtime.Serialization;
using AkkaRaft.Collections;

namespace AkkaRaft.Serialization;

/// <summary>An immutable set of the types admitted in payloads, with lookup by current or former name.</summary>
internal sealed class PayloadTypeSet
{
    const int MaxCached = 1000;

    // The types by name. Includes former names, and the definitions of generic types.
    readonly FrozenDictionary<string, Type> _named;

    // Caches Find, only for the spelling that this library writes, because there are infinitely many others.
    readonly ConcurrentDictionary<string, Type> _found = new();

    // The same types by their names without an assembly, and the results of Find that may depend on those.
    readonly Lazy<ILookup<string, Type>> _byBareName;
    readonly ConcurrentDictionary<string, Type?> _moved = new();

    readonly TypeCache<bool> _admits;
    readonly bool _hasStandardConverters;

    public PayloadTypeSet(IEnumerable<Type> types) : this(types, TypeChanges.InSourceOnly, false)
    {
    }

    public PayloadTypeSet(IEnumerable<Type> types, TypeChanges changes, bool hasStandardConverters)
    {
        _hasStandardConverters = hasStandardConverters;
        _admits = new(IsAdmitted);
        Types = types.ToFrozenSet();
        Mutability = new Mutability(Types);
        var named = new Dictionary<string, Type>();
        foreach (var type in Types)
        {
            named.TryAdd(TypeNames.Comparable(type), type);
            named.TryAdd(TypeNames.Comparable(type.Definition()), type.Definition());
        }

        foreach (var type in Types)
        {
            foreach (var former in changes.FormerNames(type))
            {
                if (named.TryAdd(former, type.Definition()) || named[former] == type.Definition()) continue;
                Contradiction = $"{type} was formerly \"{former}\", and so is or was another registered type";
            }
        }

        _named = named.ToFrozenDictionary();
        _byBareName = new(() => _named.ToLookup(one => MovedTypes.BareName(one.Key), one => one.Value));
        foreach (var type in Types.Where(type => changes.FormerNames(type).Any()))
            _found.TryAdd(TypeNames.WithFormer(type, changes), type);
    }

    /// <summary>The registered types, without <see cref="PlainTypes"/>.</summary>
    public FrozenSet<Type> Types { get; }

    public Mutability Mutability { get; }

    /// <summary>Why a former name is ambiguous; null if none is.</summary>
    public string? Contradiction { get; }

    public bool Admits(Type type) => _admits[type];

    /// <summary>Whether a field may be declared as this type, such as IReadOnlyList{Order}.</summary>
    public bool AdmitsAsDeclared(Type type) =>
        Admits(type) || (PlainTypes.IsContainerInterface(type) && type.GetGenericArguments().All(AdmitsAsDeclared));

    public bool AdmitsName(string name) => Find(name) is not null;

    /// <summary>The admitted type with this current or former name, or null. Never loads a type.</summary>
    /// <remarks>If no type has the name, the only one that differs just in its assembly is taken.</remarks>
    public Type? Find(string name)
    {
        if (_found.TryGetValue(name, out var known)) return known;
        if (LegacyReading.HasNoFallbacks) return Find(name, Named);
        if (_moved.TryGetValue(name, out known)) return known;
        known = Find(name, Named) ?? Find(name, NamedInAnyAssembly);
        if (_moved.Count < MaxCached) _moved.TryAdd(name, known);
        return known;
    }

    bool IsAdmitted(Type type) =>
        Types.Contains(type) || PlainTypes.Values.Contains(type)
        || (type.IsArray && AdmitsAsDeclared(type.GetElementType()!))
        || ((PlainTypes.IsContainer(type) || (_hasStandardConverters && StandardConverters.Has(type)))
            && type.GetGenericArguments().All(AdmitsAsDeclared));

    Type? Find(string name, Func<string, Type?> named)
    {
        if (name.Contains(TypeNames.Former, StringComparison.Ordinal))
            return name.Split(TypeNames.Former).Select(one => Find(one, named)).OfType<Type>().FirstOrDefault();
        var type = TypeNames.Parse(name) is { } parsed ? Resolve(parsed, named) : null;
        if (type is null || !Admits(type)) return null;
        if (_found.Count < MaxCached && TypeNames.Of(type) == name) _found.TryAdd(name, type);
        return type;
    }

    /// <summary>
    /// The error for a name that <see cref="Find(string)"/> does not know. The location reads like " of Order.Lines".
    /// </summary>
    public SerializationException Unknown(string name, string location = "")
    {
        name = TypeNames.CurrentIn(name);
        if (TypeNames.Parse(name) is not { } parsed) return new($"\"{name}\" is not the name of a type");
        var part = PartUnknown(parsed);
        var missing = part == parsed ? name : TypeNames.Comparable(part);
        return new(
            $"the type \"{missing}\"{location} is not registered. {PayloadTypes.HowToRegister("it")}; if it has "
            + $"another name now, write [Formerly(\"{missing}\")] before the type");
    }

    // The innermost unknown part of a name, such as the element type of a list.
    TypeName PartUnknown(TypeName name)
    {
        if (name.IsArray) return PartUnknown(name.GetElementType());
        if (!name.IsConstructedGenericType) return name;
        return name.GetGenericArguments().FirstOrDefault(part => Resolve(part, NamedInAnyAssembly) is null)
            is { } unknown ? PartUnknown(unknown) : name;
    }

    Type? Resolve(TypeName name, Func<string, Type?> named)
    {
        if (name.IsPointer || name.IsByRef || name.IsVariableBoundArrayType && name.GetArrayRank() == 1) return null;
        var comparable = TypeNames.Comparable(name);
        if (named(comparable) is { } known) return known;
        if (name.IsArray)
        {
            var element = Resolve(name.GetElementType(), named);
            return name.IsSZArray ? element?.MakeArrayType() : element?.MakeArrayType(name.GetArrayRank());
        }

        if (!name.IsConstructedGenericType) return null;
        var definition = named(TypeNames.Comparable(name.GetGenericTypeDefinition()));
        var arguments = name.GetGenericArguments().Select(argument => Resolve(argument, named)).ToArray();
        return definition is not { IsGenericTypeDefinition: true } || arguments.Contains(null)
            ? null
            : definition.ClosedOrNull(arguments!);
    }

    Type? Named(string comparable) =>
        _named.GetValueOrDefault(comparable) ?? PlainTypes.Named(comparable) ?? StandardConverters.Named(comparable);

    Type? NamedInAnyAssembly(string comparable) => Named(comparable)
        ?? (_byBareName.Value[MovedTypes.BareName(comparable)].Distinct().ToList() is [var only] ? only : null);
}
