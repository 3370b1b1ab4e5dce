using System.Collections.Frozen;
using System.Reflection;
using System.Text.Json.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>Finds members that can be stored, but would not come back as their author expects.</summary>
/// <remarks>They keep a state machine from starting. They do not keep a type from being registered, so its stored data
/// stays readable.</remarks>
internal static class TypeFaults
{
    const string Timestamp = "System.ComponentModel.DataAnnotations.TimestampAttribute";

    // By name, because they belong to libraries that AkkaRaft does not reference.
    static readonly FrozenSet<string> Ignoring =
    [
        "JsonIgnoreAttribute", "NotMappedAttribute", "IgnoreDataMemberAttribute", "XmlIgnoreAttribute",
        "BsonIgnoreAttribute", "ProtoIgnoreAttribute", "IgnoreMemberAttribute", "MemoryPackIgnoreAttribute",
    ];

    /// <summary>Each fault with its remedies.</summary>
    public static IEnumerable<string> Of(TypeContract contract, TypeChanges changes)
    {
        var type = contract.Type;
        foreach (var member in contract.Members)
        {
            if (FaultOf(member, type) is { } fault && !changes.IsMarkedStored(member.Field))
                yield return $"{MemberAdvice.NameOf(member.Field)} {fault}";
        }

        foreach (var field in type.AllFields().Except(contract.Members.Select(member => member.Field)))
        {
            if (!FieldUse.CachesHashInAdvance(field, type) || SerializationCallbacks.Of(type)?.Deserialized is not null)
                continue;
            yield return $"{MemberAdvice.NameOf(field)} holds a hash code and is not stored, so it is 0 after reading, "
                + "and a set or dictionary would not find its key. Compute it on demand in GetHashCode.";
        }

        if (type.IsClass && !type.IsOfFSharp() && type.StaticInstances().FirstOrDefault() is { } instance
            && !ComparesByValue(type) && !changes.IsMarkedStored(type))
        {
            yield return $"{MemberAdvice.NameOf(instance)} is a static instance of a class that == compares by "
                + "reference, so it would differ from the object that is read. "
                + $"{HowToCompare(contract)}If nothing compares with the instance, mark the class [Stored].";
        }
    }

    /// <summary>Sentences on how to leave out a member, for a type that may already have data.</summary>
    public static string HowToLeaveOut(ContractMember member) =>
        (member.Field.Name.StartsWith('<') ? "mark it [field: NonSerialized]" : "mark it [NonSerialized]")
        + $". If stored data has it, also write [Removed(\"{member.Name}\")] before the type. The build that "
        + "runs now can read the new rows only if the member is nullable or has a default there, so otherwise keep it "
        + "[Stored] for one more release, and give it a default.";

    static string? FaultOf(ContractMember member, Type type)
    {
        const string Keep = "To store it anyway, mark it [Stored].";
        var attributes = member.Field.CustomAttributes
            .Concat(ContractMember.AccessorOf(member.Field)?.CustomAttributes ?? []).ToList();
        if (attributes.Find(Ignores) is { } ignoring)
            return $"has [{ignoring.AttributeType.Name[..^nameof(Attribute).Length]}], but AkkaRaft would store and "
                + "send it. If that is intended, as for a password hash, mark it [Stored]. If not, "
                + HowToLeaveOut(member);
        if (attributes.Exists(attribute => attribute.AttributeType.FullName == Timestamp))
            return "has [Timestamp], but AkkaRaft never changes it, so it would reveal no conflict. Increment a number "
                + "in the handlers that change the row, and remove the attribute or mark the member [Stored].";
        if (FieldUse.CachesHashOnDemand(member.Field, type) || FieldUse.CachesHashInAdvance(member.Field, type))
            return "caches a hash code. Hash codes differ between processes, so a set or dictionary would not find its "
                + $"key after a restart. Compute it on demand in GetHashCode, and {HowToLeaveOut(member)} {Keep}";
        return FieldUse.IsCachedByGetter(member.Field)
            ? "is assigned only by a getter. It would keep its first value for good, even after the members that it "
                + $"was computed from have changed. To compute it again after reading, {HowToLeaveOut(member)} {Keep}"
            : null;
    }

    // System.Text.Json's other conditions leave out only default values, or only apply to reading.
    static bool Ignores(CustomAttributeData attribute) => Ignoring.Contains(attribute.AttributeType.Name)
        && attribute.NamedArguments.All(condition => condition.TypedValue.Value
            is (int)JsonIgnoreCondition.Always or (int)JsonIgnoreCondition.WhenWriting);

    static bool ComparesByValue(Type type) => (type.IsAbstract || !Mutability.ComparesByReference(type))
        && type.GetMember("op_Equality", BindingFlags.Public | BindingFlags.Static | BindingFlags.FlattenHierarchy)
            .Length > 0;

    // Unlike a converter, these lines change no stored byte, so older builds read the same rows.
    static string HowToCompare(TypeContract contract)
    {
        // The compiler wants the operators in the class that overrides Equals.
        var type = Mutability.ComparesByReference(contract.Type) ? contract.Type
            : contract.Type.GetMethod(nameof(Equals), [typeof(object)])!.DeclaringType!;
        var name = type.Name.Split('`')[0] + (type.IsGenericType
            ? $"<{string.Join(", ", type.Definition().GetGenericArguments().Select(argument => argument.Name))}>"
            : "");
        List<string> lines =
        [
            $"public static bool operator ==({name}? a, {name}? b) => Equals(a, b);",
            $"public static bool operator !=({name}? a, {name}? b) => !Equals(a, b);",
        ];
        if (Mutability.ComparesByReference(type))
        {
            if (type.IsAbstract || contract.Members.Count == 0)
                return "Declare it as a record whose members or subtypes tell the instances apart, or register an "
                    + "IPayloadConverter for it. ";
            var members = contract.Members.Select(member => ContractMember.NameOf(member.Field.Name)).ToList();
            lines.Add($"public override bool Equals(object? obj) => obj is {name} other && "
                + $"{string.Join(" && ", members.Select(member => $"Equals({member}, other.{member})"))};");
            lines.Add($"public override int GetHashCode() => HashCode.Combine({members[0]});");
        }

        return $"Add these lines to {name}:\n{string.Concat(lines.Select(line => $"    {line}\n"))}";
    }
}
