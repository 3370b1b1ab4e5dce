using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.ObjectModel;

namespace AkkaRaft.Serialization;

/// <summary>
/// Knows which objects a value must not hold twice, because two copies would behave otherwise than one object, and
/// which types can hold such an object twice at all. Only those types pay for <see cref="SeenObjects"/>.
/// </summary>
/// <remarks>Each object is judged by itself. If an immutable one is repeated, so are all objects inside it.</remarks>
internal sealed class RepeatedObjects(RegisteredTypes types)
{
    static readonly FrozenSet<Type> MutableCollections =
    [
        typeof(List<>), typeof(Dictionary<,>), typeof(HashSet<>), typeof(SortedSet<>), typeof(SortedDictionary<,>),
        typeof(SortedList<,>), typeof(Queue<>), typeof(PriorityQueue<,>), typeof(Stack<>), typeof(LinkedList<>),
        typeof(Collection<>), typeof(ConcurrentDictionary<,>), typeof(ConcurrentQueue<>),
    ];

    static readonly FrozenSet<Type> Views =
    [
        typeof(IEnumerable<>), typeof(IReadOnlyCollection<>), typeof(IReadOnlyList<>), typeof(IReadOnlySet<>),
        typeof(IReadOnlyDictionary<,>), typeof(ReadOnlyCollection<>), typeof(ReadOnlySet<>),
        typeof(ReadOnlyDictionary<,>),
    ];

    readonly ConcurrentDictionary<Type, bool> _identity = new();
    readonly ConcurrentDictionary<Type, bool> _possible = new();

    /// <summary>Whether a member of this type can show a mutable collection, but cannot change it.</summary>
    public static bool IsView(Type declared) => Views.Contains(declared.Definition());

    /// <summary>Whether the object can change, or is compared by reference.</summary>
    public bool HasIdentity(object value) => value is not Array { Length: 0 } && HasIdentity(value.GetType());

    /// <summary>Whether a value of exactly this type can hold an object with an identity twice.</summary>
    public bool ArePossibleIn(Type type) =>
        _possible.GetOrAdd(type, static (type, self) => new Search(self).FindsIn(type, isRepeated: false), this);

    bool HasIdentity(Type type) => _identity.GetOrAdd(type, static (type, self) => self.Judge(type), this);

    bool Judge(Type type)
    {
        if (type.IsValueType || types.Contracts.Changes.IsMarkedStored(type)) return false;
        // Bytes count as a value, like a string.
        if (type.IsArray) return type != typeof(byte[]);
        if (type.AndBaseTypes().FirstOrDefault(PlainTypes.IsPlain) is { } plain)
            return MutableCollections.Contains(plain.Definition());
        if (type.AndBaseTypes().FirstOrDefault(one => ConverterOf(one) is not null) is not { } converted)
            return !type.IsAssignableTo(typeof(IEnumerable))
                && (Mutability.ComparesByReference(type) || FieldUse.CanChange(type));

        // A converter can return the same instance each time. The fields of .NET's classes are mostly caches.
        return !converted.StaticInstances().Any() && (PayloadTypeClosure.IsOfFramework(converted)
            ? Mutability.ComparesByReference(converted) : FieldUse.CanChange(converted));
    }

    Converter? ConverterOf(Type type) => types.Contracts.Converters.Find(type);

    IEnumerable<Type> CasesOf(Type declared) =>
        ConverterOf(declared) is null ? types.Data.Types.Where(declared.IsAssignableFrom) : [declared];

    IEnumerable<Type> StoredIn(Type type) => ConverterOf(type) is { } converter
        ? [converter.Stored]
        : types.Contracts.Of(type).Members.Select(member => member.Type);

    /// <summary>Walks the places in one type. A place in a collection, or in a repeated place, is repeated.</summary>
    sealed class Search(RepeatedObjects objects)
    {
        readonly HashSet<Type> _met = [];
        readonly HashSet<Type> _repeated = [];
        readonly List<(Type Element, bool IsView)> _collections = [];

        public bool FindsIn(Type type, bool isRepeated)
        {
            if (type.IsEnum || type == typeof(byte[]) || PlainTypes.Values.Contains(type)) return false;
            if (PlainTypes.IsPlain(type)) return FindsInPlain(type, isRepeated);
            if (type.IsAbstract && objects.ConverterOf(type) is null) return false;
            isRepeated |= !_met.Add(type);
            if (isRepeated && !_repeated.Add(type)) return false;
            return (isRepeated && objects.HasIdentity(type))
                || objects.StoredIn(type).Any(part => FindsInPlace(part, isRepeated));
        }

        bool FindsInPlace(Type declared, bool isRepeated) => PlainTypes.IsPlain(declared)
            ? FindsIn(declared, isRepeated)
            : objects.CasesOf(declared).Any(type => FindsIn(type, isRepeated));

        bool FindsInPlain(Type type, bool isRepeated)
        {
            var parts = PayloadTypeClosure.PartsOf(type);
            var isCollection = type.IsAssignableTo(typeof(IEnumerable)) || StandardConverters.Has(type);
            var mayChange = IsView(type) || objects.HasIdentity(type)
                || (type.IsInterface && type.Namespace != typeof(ImmutableList).Namespace);
            return (mayChange && MayBeMetTwice(ElementOf(type), IsView(type), isRepeated))
                || parts.Any(part => FindsInPlace(part, isRepeated || isCollection));
        }

        bool MayBeMetTwice(Type element, bool isView, bool isRepeated)
        {
            var mayBe = (isRepeated && !isView) || _collections.Exists(other => !(isView && other.IsView)
                && (other.Element.IsAssignableFrom(element) || element.IsAssignableFrom(other.Element)));
            _collections.Add((element, isView));
            return mayBe;
        }

        static Type ElementOf(Type collection) => PayloadTypeClosure.PartsOf(collection) is [var only]
            ? only
            : typeof(KeyValuePair<,>).MakeGenericType(collection.GenericTypeArguments);
    }
}
