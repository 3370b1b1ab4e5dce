using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>Warns of members that can be stored, but probably do not round-trip as their author expects.</summary>
/// <remarks>These are heuristics, and release 0.2 accepted such types, so they are never rejected.</remarks>
internal static class TypeWarnings
{
    const string Converter = "register an IPayloadConverter for the type";

    public static IEnumerable<string> Of(TypeContract contract)
    {
        var type = contract.Type;
        foreach (var member in contract.Members)
        {
            if (CachesHash(type, member))
            {
                yield return $"{type}.{member.Name} seems to cache a hash code, and is stored. Hash codes differ "
                    + "between processes, so sets and dictionaries would not find such a key after a restart or on "
                    + $"another node. Mark the field [NonSerialized] and compute it on demand, or {Converter}.";
            }

            if (IsLazy(member))
            {
                yield return $"{type}.{member.Name} is stored, and only a getter assigns it. It keeps its first value "
                    + "for good, even after the members that it was computed from have changed. Compute the value at "
                    + "each call, or mark the field [NonSerialized], or a property [field: NonSerialized].";
            }

            if (IgnoringAttribute(member) is { } attribute)
            {
                yield return $"{type}.{member.Name} is stored and sent although it has [{attribute}]: AkkaRaft writes "
                    + "fields. To leave it out, mark it [NonSerialized], or a property [field: NonSerialized].";
            }
        }

        if (StaticInstance(type) is { } instance)
        {
            yield return $"{instance.DeclaringType}.{ContractMember.NameOf(instance.Name)} is a static instance of a "
                + "class that compares by reference. It is read as a new object, which is not equal to it. Make the "
                + $"type a record or an enum, or {Converter}.";
        }
    }

    /// <summary>Whether only a getter assigns a value. A list or object that is created on demand is state.</summary>
    public static bool IsLazy(ContractMember member)
    {
        if (member.Field is { IsPrivate: false } or { IsInitOnly: true }
            || (member.Type != typeof(string) && !member.Type.IsValueType)) return false;
        var type = member.Field.DeclaringType!;
        var getters = type.GetProperties(ContractMember.Own).Select(property => property.GetMethod);
        var writers = type.GetMembers(ContractMember.Own | BindingFlags.Static).OfType<MethodBase>()
            .Where(method => Assigns(method, member.Field)).ToList();
        return writers.Count > 0 && writers.TrueForAll(getters.Contains);
    }

    static bool CachesHash(Type type, ContractMember member)
    {
        var number = Nullable.GetUnderlyingType(member.Type) ?? member.Type;
        if (number != typeof(int) && number != typeof(uint) && number != typeof(long)) return false;
        var method = type.GetMethod(nameof(GetHashCode), []);
        if (method is null || PayloadTypeClosure.IsOfFramework(method.DeclaringType!)
            || method.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false)) return false;
        return member.Name.Contains("hash", StringComparison.OrdinalIgnoreCase) || Assigns(method, member.Field);
    }

    static bool Assigns(MethodBase method, FieldInfo field)
    {
        Span<byte> store = [(byte)OpCodes.Stfld.Value, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32LittleEndian(store[1..], field.MetadataToken);
        return method.Module == field.Module && method.GetMethodBody()?.GetILAsByteArray().AsSpan().IndexOf(store) >= 0;
    }

    static string? IgnoringAttribute(ContractMember member) =>
        ((MemberInfo?)ContractMember.PropertyOf(member.Field) ?? member.Field).CustomAttributes
        .FirstOrDefault(attribute => attribute.AttributeType.Name
                is nameof(JsonIgnoreAttribute) or nameof(IgnoreDataMemberAttribute)
            && attribute.NamedArguments.All(condition => condition.TypedValue.Value is (int)JsonIgnoreCondition.Always))
        ?.AttributeType.Name[..^nameof(Attribute).Length];

    static FieldInfo? StaticInstance(Type type) => type.IsClass && Mutability.ComparesByReference(type)
        ? type.StaticInstances().FirstOrDefault()
        : null;
}
