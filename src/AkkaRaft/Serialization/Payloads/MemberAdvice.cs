using System.Reflection;

namespace AkkaRaft.Serialization;

/// <summary>Parts of the errors about a member that cannot be stored.</summary>
internal static class MemberAdvice
{
    public static string NameOf(FieldInfo field) =>
        $"{field.DeclaringType!.Name.Split('`')[0]}.{ContractMember.NameOf(field.Name)}";

    /// <summary>A sentence without its period.</summary>
    public static string HowToOmit(FieldInfo field) =>
        $"If {NameOf(field)} need not be stored, mark it [NonSerialized]"
        + (field.IsDefined(typeof(System.Runtime.CompilerServices.CompilerGeneratedAttribute))
            ? ", written as [field: NonSerialized]" : "")
        + (field.FieldType.IsValueType ? "" : "; it is then null after reading");
}
