using System.Reflection;
using System.Runtime.CompilerServices;

namespace AkkaRaft.Serialization;

/// <summary>What the code of a type does with its fields.</summary>
internal static class FieldUse
{
    /// <summary>
    /// Whether a stored field can be assigned after the object's construction. A private setter that only constructors
    /// call, as in a value object for EF Core, does not count.
    /// </summary>
    public static bool CanChange(Type type) => ContractMember.FieldsOf(type).Any(field => !field.IsInitOnly
        && (type.IsOfFSharp()
            ? field.IsPublic
            : !field.IsPrivate || WritersOf(field).Any(writer =>
                !RunsOnlyIn(writer, method => method.IsConstructor, ifUncalled: true, []))));

    /// <summary>Whether only getters assign the field. A list or object that is created on demand is state.</summary>
    public static bool IsCachedByGetter(FieldInfo field)
    {
        if (!field.IsPrivate || field.IsInitOnly) return false;
        var type = field.DeclaringType!;
        List<MethodBase> getters =
            [.. type.GetProperties(ContractMember.Own).Select(property => property.GetMethod).OfType<MethodBase>()];
        var isValue = field.FieldType.IsValueType || field.FieldType == typeof(string);
        return getters.Select(getter => MethodCode.Of(getter).AndCallees(type))
                .Any(code => code.Exists(one => one.Assigns(field)) && (isValue || ReadsOtherThan(field, code, type)))
            && WritersOf(field).Where(writer => !CopiesRecord(writer))
                .All(writer => RunsOnlyIn(writer, getters.Contains, ifUncalled: false, []));
    }

    /// <summary>Whether <c>GetHashCode</c> keeps its result in the field.</summary>
    public static bool CachesHashOnDemand(FieldInfo field, Type type) =>
        IsHashSized(field) && HashCodeOf(type).Exists(code => code.Assigns(field));

    /// <summary>Whether <c>GetHashCode</c> only returns the field, in which other code has put a hash code.</summary>
    public static bool CachesHashInAdvance(FieldInfo field, Type type) =>
        IsHashSized(field) && HashCodeOf(type) is var hashCode && !hashCode.Exists(code => code.Assigns(field))
        && hashCode.Exists(code => code.Read.Any(field.HasSameMetadataDefinitionAs))
        && !ReadsOtherThan(field, hashCode, type)
        && MethodCode.Within(field.DeclaringType!).Select(method => method.AndCallees(type)).Any(code =>
            code.Exists(one => one.Assigns(field)) && code.SelectMany(one => one.Called).Any(ComputesHash));

    static bool IsHashSized(FieldInfo field) => (Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType)
        is var number && (number == typeof(int) || number == typeof(uint) || number == typeof(long));

    static bool ComputesHash(MethodBase method) =>
        method.Name == nameof(GetHashCode) || method.DeclaringType == typeof(HashCode);

    // The nearest handwritten GetHashCode with its callees. That of a record calls the one of its base type.
    static List<MethodCode> HashCodeOf(Type type) =>
        type.AndBaseTypes().Where(owner => !PayloadTypeClosure.IsOfFramework(owner))
            .Select(owner => owner.GetMethod(nameof(GetHashCode), ContractMember.Own, []))
            .FirstOrDefault(method => method?.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) == false)
            is { } own ? MethodCode.Of(own).AndCallees(type) : [];

    static bool ReadsOtherThan(FieldInfo field, List<MethodCode> code, Type type) => code.SelectMany(one => one.Read)
        .Any(other => other.DeclaringType!.IsAssignableFrom(type) && !other.HasSameMetadataDefinitionAs(field));

    static IEnumerable<MethodBase> WritersOf(FieldInfo field) =>
        MethodCode.Within(field.DeclaringType!).Where(code => code.MayAssign(field)).Select(code => code.Method);

    static bool CopiesRecord(MethodBase method) =>
        method.IsConstructor && method.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);

    // A lambda is a private method too, but it may run at any time after the method that mentions it.
    static bool RunsOnlyIn(MethodBase method, Func<MethodBase, bool> isEntry, bool ifUncalled, HashSet<MethodBase> seen)
    {
        if (isEntry(method) || !seen.Add(method)) return true;
        if (!method.IsPrivate || method.IsVirtual || method.Name.StartsWith('<')) return false;
        var callers = MethodCode.Within(method.DeclaringType!)
            .Where(code => code.Called.Any(method.HasSameMetadataDefinitionAs)).ToList();
        return callers.Count == 0
            ? ifUncalled
            : callers.TrueForAll(caller => RunsOnlyIn(caller.Method, isEntry, ifUncalled, seen));
    }
}
