using System.Collections.Concurrent;

namespace AkkaRaft.Serialization;

/// <summary>The types that an application has registered, and all that follow from them. Immutable.</summary>
/// <remarks>The order of registrations does not matter, because each one recomputes the sets.</remarks>
internal sealed class RegisteredTypes
{
    public static readonly RegisteredTypes None = new(TypeContracts.Shared, [], [], []);

    // In order: all types registered by name, those that AkkaRaft's serializers write, and those with an application
    // serializer.
    readonly ImmutableHashSet<Type> _named;
    readonly ImmutableList<Type> _roots;
    readonly ImmutableList<Type> _bound;

    readonly ConcurrentDictionary<Type, bool> _proven = new();

    RegisteredTypes(
        TypeContracts contracts, ImmutableHashSet<Type> named, ImmutableList<Type> roots, ImmutableList<Type> bound)
    {
        (Contracts, _named, _roots, _bound) = (contracts, named, roots, bound);
        (Data, All) = SetsOf(Closure(TypeReach.DerivedTypes));

        // A derived type that was not registered explicitly must not make the registration fail.
        if (All.Contradiction is not null) (Data, All) = SetsOf(Closure(TypeReach.Converters));
        if (All.Contradiction is { } reason) throw new ArgumentException($"{reason}. Nothing was registered.");
        Compatible = new PayloadTypeSet(Closure(TypeReach.Fields), contracts.Changes, hasStandardConverters: false);
    }

    RegisteredTypes(RegisteredTypes original, HashSet<Type> data, ImmutableList<Type> bound)
    {
        (Contracts, _named, _roots, _bound) = (original.Contracts, original._named, original._roots, bound);
        (Data, All) = SetsOf(data);
        Compatible = new PayloadTypeSet(
            original.Compatible.Types.Where(data.Contains), Contracts.Changes, hasStandardConverters: false);
    }

    public TypeContracts Contracts { get; }

    /// <summary>The subset of <see cref="Data"/> that payloads can hold without <see cref="ExtendedJson"/>.</summary>
    public PayloadTypeSet Compatible { get; }

    /// <summary>The types that AkkaRaft's own serializers may write and read.</summary>
    public PayloadTypeSet Data { get; }

    /// <summary>The types that have a serializer of the application.</summary>
    public ImmutableList<Type> Bound => _bound;

    /// <summary>The union of <see cref="Data"/> and <see cref="Bound"/>.</summary>
    public PayloadTypeSet All { get; }

    /// <summary>The types that were registered by name, and that AkkaRaft's serializers write.</summary>
    public IEnumerable<Type> Roots => _roots;

    public SharedValues Shared => field ??= new SharedValues(this);

    public RepeatedObjects Repeats => field ??= new RepeatedObjects(this);

    /// <inheritdoc cref="RoundTripProof" path="/summary" />
    public bool AlwaysReadsBack(Type type) =>
        _proven.GetOrAdd(type, static (type, self) => new RoundTripProof(self).HoldsFor(type), this);

    /// <summary>
    /// Whether registering the type would change nothing. False for one that is admitted only as a subtype, because
    /// older formats need it registered explicitly.
    /// </summary>
    public bool Has(Type type) =>
        Compatible.Admits(type) || _named.Contains(type) || (All.Admits(type) && !Data.Admits(type));

    /// <exception cref="ArgumentException">A type cannot be stored.</exception>
    public RegisteredTypes With(IEnumerable<Type> types, Func<Type, bool> isBound)
    {
        var added = types.Distinct().Where(type => !_named.Contains(type)).ToList();
        if (added.Count == 0) return this;
        var contracts = added.SelectMany(Converter.In).Aggregate(Contracts, (all, converter) => all.With(converter));
        var (roots, bound) = (_roots, _bound);
        foreach (var type in added.Where(type => !Converter.In(type).Any()))
        {
            // The fields of a type with an application serializer are not examined. If it also has a converter, it can
            // be nested in other types.
            var hasSerializer = isBound(type);
            if (hasSerializer) bound = bound.Add(type);
            if (!hasSerializer || contracts.Converters.Find(type) is not null) roots = roots.Add(type);
        }

        return new RegisteredTypes(contracts, _named.Union(added), roots, bound);
    }

    /// <exception cref="ArgumentException">The changes contradict each other.</exception>
    public RegisteredTypes With(TypeContracts contracts) => new(contracts, _named, _roots, _bound);

    /// <summary>A registry of only these types, with all converters and changes.</summary>
    public RegisteredTypes Only(ImmutableHashSet<Type> named) => named.SetEquals(_named)
        ? this : new(Contracts, named, _roots.FindAll(named.Contains), _bound.FindAll(named.Contains));

    /// <summary>A registry of exactly these types, without those that follow from them.</summary>
    public RegisteredTypes Exactly(HashSet<Type> data, ImmutableList<Type> bound) => new(this, data, bound);

    (PayloadTypeSet Data, PayloadTypeSet All) SetsOf(IEnumerable<Type> types)
    {
        var data = new PayloadTypeSet(types, Contracts.Changes, hasStandardConverters: true);
        return (data, _bound.IsEmpty
            ? data : new PayloadTypeSet(data.Types.Concat(_bound), Contracts.Changes, hasStandardConverters: true));
    }

    IEnumerable<Type> Closure(TypeReach reach) => new PayloadTypeClosure(Contracts, reach).Add(_roots).Found;
}
