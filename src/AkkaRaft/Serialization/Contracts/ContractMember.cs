using System.Reflection;
using System.Runtime.CompilerServices;

namespace AkkaRaft.Serialization;

/// <summary>One serialized field of an application's type. A backing field has its property's name.</summary>
internal sealed class ContractMember
{
    public const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    public const string Separators = ",|=!:";

    readonly FormerlyAttribute[] _former;

    ContractMember(FieldInfo field, string name, TypeChanges changes)
    {
        Field = field;
        Name = name;
        _former = changes.FormerNames(field, NameOf(field));
        FormerNames = [.. _former.Select(former => former.Name).Where(former => former != name).Distinct()];
        MayBeNull = CanBeNull(field.FieldType)
            && (Nullability(field) != NullabilityState.NotNull || HasHandwrittenGetter(field));
        IsRequired = ((MemberInfo?)PropertyOf(field) ?? field)
            .IsDefined(typeof(RequiredMemberAttribute), inherit: false);
    }

    public FieldInfo Field { get; }

    public string Name { get; }

    public Type Type => Field.FieldType;

    public IReadOnlyList<string> FormerNames { get; }

    public bool MayBeNull { get; }

    public bool IsRequired { get; }

    /// <summary>The member's type in data that has it under this name.</summary>
    public Type StoredType(string storedName) =>
        _former.FirstOrDefault(former => former.Name == storedName && former.Type is not null)?.Type ?? Type;

    /// <summary>The fields, those of base types first.</summary>
    /// <remarks>If several classes of the hierarchy have a field of the same name, the names include the class. Older
    /// data would be ambiguous otherwise.</remarks>
    public static ContractMember[] Of(Type type, TypeChanges changes)
    {
        var fields = FieldsOf(type).ToList();
        var taken = fields.CountBy(NameOf).Where(name => name.Value > 1).Select(name => name.Key).ToHashSet();
        var named = new HashSet<string>();
        return [.. fields.Select(field => new ContractMember(field, Distinct(field), changes))];

        string Distinct(FieldInfo field)
        {
            var name = NameOf(field);
            if (taken.Contains(name)) name = $"{name}@{field.DeclaringType!.Name}";
            while (!named.Add(name)) name += "'";
            return name;
        }
    }

    /// <summary>
    /// Extracts the property name from that of a backing field: "&lt;Id>k__BackingField" in C#, "Id@" in F#.
    /// </summary>
    /// <remarks>An F# name may contain separators; they are replaced.</remarks>
    public static string NameOf(string fieldName)
    {
        var end = fieldName.StartsWith('<') ? fieldName.IndexOf('>') : 0;
        var name = end > 1 ? fieldName[1..end] : fieldName.TrimEnd('@');
        return name.AsSpan().ContainsAny(Separators) ? string.Join(';', name.Split([.. Separators])) : name;
    }

    public static PropertyInfo? PropertyOf(FieldInfo field) =>
        field.Name != NameOf(field) ? field.DeclaringType!.GetProperties(Own)
            .FirstOrDefault(property => property.Name == NameOf(field)) : null;

    /// <summary>Like <see cref="PropertyOf"/>, and also "Pin" for the handwritten field "_pin".</summary>
    public static PropertyInfo? AccessorOf(FieldInfo field) => PropertyOf(field)
        ?? field.DeclaringType!.GetProperties(Own).FirstOrDefault(property =>
            NameOf(field).AsSpan().TrimStart('_').Equals(property.Name, StringComparison.OrdinalIgnoreCase));

    public static bool CanBeNull(Type type) => !type.IsValueType || Nullable.GetUnderlyingType(type) is not null;

    public static IEnumerable<FieldInfo> FieldsOf(Type type)
    {
        if (type == typeof(object) || type == typeof(ValueType)) return [];
        var inherited = type.BaseType is { } parent ? FieldsOf(parent) : [];
        return inherited.Concat(type.GetFields(Own).Where(IsWritten).OrderBy(field => field.MetadataToken));
    }

    static bool IsWritten(FieldInfo field) =>
        !field.IsDefined(typeof(NonSerializedAttribute)) && !field.IsDefined(typeof(Hyperion.IgnoreAttribute));

    static string NameOf(FieldInfo field) => NameOf(field.Name);

    // As in "Tags => field ??= []", which never returns the null of its field.
    static bool HasHandwrittenGetter(FieldInfo field) => field.Name.StartsWith('<')
        && PropertyOf(field)?.GetMethod?.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) == false;

    static NullabilityState Nullability(FieldInfo field)
    {
        var context = new NullabilityInfoContext();
        return PropertyOf(field) is { } property ? context.Create(property).ReadState : context.Create(field).ReadState;
    }
}
