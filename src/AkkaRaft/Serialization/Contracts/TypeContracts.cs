using System.Collections.Concurrent;
using System.Reflection;

namespace AkkaRaft.Serialization;

/// <summary>Caches each type's <see cref="TypeContract"/>, for one set of renames and converters.</summary>
internal sealed class TypeContracts(TypeChanges changes, PayloadConverters converters)
{
    public static readonly TypeContracts Shared = new(TypeChanges.InSourceOnly, PayloadConverters.BuiltIn);

    readonly ConcurrentDictionary<Type, TypeContract> _contracts = new();
    readonly ConcurrentDictionary<Type, string> _names = new();
    readonly ConcurrentDictionary<Type, ImmutableSortedSet<string>> _shapes = new();

    public TypeChanges Changes { get; } = changes;

    public PayloadConverters Converters { get; } = converters;

    public TypeContract Of(Type type) =>
        _contracts.GetOrAdd(type, static (type, changes) => new TypeContract(type, changes), Changes);

    public string NameOf(Type type) =>
        _names.GetOrAdd(type, static (type, changes) => TypeNames.WithFormer(type, changes), Changes);

    /// <summary>The type's <see cref="TypeShape"/>. Cached: it calls constructors, and is needed often.</summary>
    public ImmutableSortedSet<string> ShapeOf(Type type) => _shapes.GetOrAdd(type, TypeShape.Of, this);

    public TypeContracts With(Type type, string? member, Attribute[] changes)
    {
        foreach (var change in changes)
        {
            if (change is not (FormerlyAttribute or StoredAttribute)
                && (change is not RemovedAttribute || member is not null))
                throw new ArgumentException(
                    $"{change} says nothing about {type}{(member is null ? "" : "." + member)}. Use Formerly or "
                    + "Stored, or Removed for the type itself.");
        }

        if (member is not null && !HasMember(type, member))
            throw new ArgumentException(
                $"{type} has no member \"{member}\" of its own. Name a property, field or enum member that it has "
                + "now.", nameof(member));
        return new TypeContracts(Changes.With(type, member, changes), Converters);
    }

    public TypeContracts With(Converter converter) => new(Changes, Converters.With(converter));

    static bool HasMember(Type type, string member) => type.IsEnum
        ? type.GetField(member, BindingFlags.Public | BindingFlags.Static) is not null
        : type.GetFields(ContractMember.Own).Any(field => ContractMember.NameOf(field.Name) == member);
}
