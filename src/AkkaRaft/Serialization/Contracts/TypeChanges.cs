using System.Reflection;

namespace AkkaRaft.Serialization;

/// <summary>
/// The renames, removals and marks that attributes and <see cref="PayloadTypes.Changed"/> declare for types.
/// </summary>
internal sealed class TypeChanges(ImmutableDictionary<(Type, string?), ImmutableArray<Attribute>> registered)
{
    public static readonly TypeChanges InSourceOnly = new([]);

    public TypeChanges With(Type type, string? member, IEnumerable<Attribute> changes)
    {
        var key = (type.Definition(), member);
        return new(registered.SetItem(key, registered.GetValueOrDefault(key, []).AddRange(changes)));
    }

    public IEnumerable<string> FormerNames(Type type) =>
        Of<FormerlyAttribute>(type, type, null).Select(former => TypeNames.Comparable(former.Name, type.Assembly));

    public FormerlyAttribute[] FormerNames(FieldInfo field, string name)
    {
        var declaring = field.DeclaringType!;
        IEnumerable<FormerlyAttribute> former = Of<FormerlyAttribute>(field, declaring, name);
        if (ContractMember.PropertyOf(field) is { } property) former =
            former.Concat(property.GetCustomAttributes<FormerlyAttribute>(inherit: false));

        return
        [
            .. former.Concat(ParametersFor(declaring, name)
                .SelectMany(parameter => parameter.GetCustomAttributes<FormerlyAttribute>(inherit: false)))
                .DistinctBy(attribute => (attribute.Name, attribute.Type)),
        ];
    }

    public IEnumerable<RemovedAttribute> Removed(Type type) =>
        type.AndBaseTypes().SelectMany(declaring => Of<RemovedAttribute>(declaring, declaring, null));

    /// <summary>Whether the field, its property or its parameter has <see cref="StoredAttribute"/>.</summary>
    public bool IsMarkedStored(FieldInfo field)
    {
        var (declaring, name) = (field.DeclaringType!, ContractMember.NameOf(field.Name));
        return Of<StoredAttribute>(field, declaring, name).Any()
            || ContractMember.AccessorOf(field)?.IsDefined(typeof(StoredAttribute)) == true
            || ParametersFor(declaring, name).Any(parameter => parameter.IsDefined(typeof(StoredAttribute)));
    }

    public bool IsMarkedStored(Type type) =>
        type.AndBaseTypes().Any(declaring => Of<StoredAttribute>(declaring, declaring, null).Any());

    // An attribute on a record's parameter is not copied to its property.
    static IEnumerable<ParameterInfo> ParametersFor(Type declaring, string member) => declaring.IsEnum ? []
        : declaring.GetConstructors(ContractMember.Own).SelectMany(constructor => constructor.GetParameters())
            .Where(parameter => ContractConstructor.Fits(parameter, member));

    IEnumerable<T> Of<T>(MemberInfo source, Type type, string? member) where T : Attribute =>
        source.GetCustomAttributes<T>(inherit: false)
            .Concat(registered.GetValueOrDefault((type.Definition(), member), []).OfType<T>());
}
