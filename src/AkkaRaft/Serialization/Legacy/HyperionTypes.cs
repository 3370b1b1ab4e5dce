using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.IO.Hashing;
using System.Numerics;

namespace AkkaRaft.Serialization;

/// <summary>Resolves the type names in Hyperion's data to registered types, and caches their readers.</summary>
internal sealed class HyperionTypes(PayloadTypeSet registered, PayloadTypeSet compatible, TypeContracts contracts)
{
    // An application has hundreds of manifests. Malicious ones must not exhaust the memory.
    const int MaxCached = 10_000;

    readonly ConcurrentDictionary<byte[], HyperionManifest> _manifests = new(Bytes.Comparer);

    public PayloadTypeSet Registered => registered;

    public bool IsOf(PayloadTypeSet types, TypeContracts theirs) =>
        ReferenceEquals(registered, types) && ReferenceEquals(contracts, theirs);

    public HyperionManifest Manifest(ReadOnlySpan<byte> bytes)
    {
        if (_manifests.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(bytes, out var known)) return known;
        var read = HyperionManifest.Read(bytes);
        if (_manifests.Count < MaxCached) _manifests.TryAdd(bytes.ToArray(), read);
        return read;
    }

    /// <summary>The reader for values of this manifest; null if they cannot be read as the wanted type.</summary>
    public HyperionTarget? TargetOf(HyperionManifest manifest, Type wanted, Type? former)
    {
        if (manifest.Targets.TryGetValue(wanted, out var known)) return known;
        var target = NewTarget(manifest, Nullable.GetUnderlyingType(wanted) ?? wanted, former);

        // Not cached with a former enum, because that attribute applies to one member only.
        return target is null || former is not null ? target : manifest.Targets.GetOrAdd(wanted, target);
    }

    public static Type? PlainArrayFor(Type element, Type wanted) =>
        TypeFor(element.MakeArrayType(), container: null, rank: 1, wanted);

    HyperionTarget? NewTarget(HyperionManifest manifest, Type wanted, Type? former)
    {
        var stored = registered.Find(manifest.TypeName);
        if (manifest.IsEnum)
        {
            var isFormer = former is not null && TypeNames.Comparable(former) == manifest.Comparable;
            var its = stored ?? (isFormer ? former : null);
            return its is { IsEnum: true } ? new HyperionEnum(its, wanted) : null;
        }

        var container = manifest.Definition is { } name ? PlainTypes.Named(name) : null;
        var type = TypeFor(stored, container, manifest.Rank, wanted);
        if (type is null && IsOfDefinition(manifest, wanted)) type = wanted;
        if (type is null) return null;

        // The fields of a type that only its converter can create were never validated.
        if (contracts.Converters.Find(type) is not null && !compatible.Admits(type)) return null;
        if (manifest.Rank > 0) return HyperionContainers.For(type);
        if (type == typeof(BigInteger)) return new HyperionBigInteger();
        var contract = contracts.Of(type);
        var fields = HyperionField.Of(manifest.Fields, contract);
        return new HyperionObject(fields, contract, isApplicationType: registered.Types.Contains(type));
    }

    // The stored type if it fits; else the same container with other elements, or the wanted one.
    static Type? TypeFor(Type? stored, Type? container, int rank, Type wanted)
    {
        if (wanted.IsAssignableFrom(stored)) return stored;
        if (!PlainTypes.IsContainerInterface(wanted))
            return rank > 0 && HyperionContainers.CanMake(wanted, rank) ? wanted : null;

        var arguments = wanted.GetGenericArguments();
        Type? same = null;
        if (container is null && rank == 1) same = arguments[0].MakeArrayType();
        if (container?.GetGenericArguments().Length == arguments.Length) same = container.MakeGenericType(arguments);
        return wanted.IsAssignableFrom(same) ? same : null;
    }

    // A Page<int> may have become a Page<long>.
    bool IsOfDefinition(HyperionManifest manifest, Type wanted)
    {
        if (manifest.Definition is null || !wanted.IsConstructedGenericType) return false;
        var definition = wanted.GetGenericTypeDefinition();
        return contracts.Changes.FormerNames(definition).Select(name => TypeNames.Comparable(name, definition.Assembly))
            .Prepend(TypeNames.Comparable(definition)).Contains(manifest.Definition);
    }

    sealed class Bytes : IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
    {
        public static readonly Bytes Comparer = new();

        public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

        public int GetHashCode([DisallowNull] byte[] obj) => GetHashCode(obj.AsSpan());

        public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();

        public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) => alternate.SequenceEqual(other);

        public int GetHashCode(ReadOnlySpan<byte> alternate) => (int)XxHash3.HashToUInt64(alternate);
    }
}
