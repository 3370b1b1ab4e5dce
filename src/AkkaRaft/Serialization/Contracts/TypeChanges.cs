using System.Reflection;

namespace AkkaRaft.Serialization;

/// <summary>
/// The renames and removals that attributes and <see cref="PayloadTypes.Changed"/> declare for types.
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

        // An attribute on a record's parameter is not copied to its property.
        var parameters = declaring.IsEnum ? [] : declaring.GetConstructors(ContractMember.Own)
            .SelectMany(constructor => constructor.GetParameters());
        return
        [
            .. former.Concat(parameters
                .Where(parameter => ContractConstructor.Fits(parameter, name))
                .SelectMany(parameter => parameter.GetCustomAttributes<FormerlyAttribute>(inherit: false)))
                .DistinctBy(attribute => (attribute.Name, attribute.Type)),
        ];
    }

    public IEnumerable<RemovedAttribute> Removed(Type type) =>
        type.AndBaseTypes().SelectMany(declaring => Of<RemovedAttribute>(declaring, declaring, null));

    IEnumerable<T> Of<T>(MemberInfo source, Type type, string? member) where T : Attribute =>
        source.GetCustomAttributes<T>(inherit: false)
            .Concat(registered.GetValueOrDefault((type.Definition(), member), []).OfType<T>());
}
