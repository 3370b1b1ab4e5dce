using System.Runtime.CompilerServices;

namespace AkkaRaft.Serialization;

/// <summary>Sample arguments, for testing whether a constructor can be called.</summary>
internal static class SampleValues
{
    /// <summary>A value of the type, such as "1", 1 or an empty list; null for abstract types.</summary>
    public static object? Of(Type type, int number = 1)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type == typeof(string)) return "1";
        if (type == typeof(char)) return '1';
        if (type.IsEnum)
            return Enum.GetValues(type) is { Length: > 0 } members
                ? members.GetValue(0)
                : Activator.CreateInstance(type);
        if (type.IsPrimitive || type == typeof(decimal)) return Convert.ChangeType(number, type, null);
        if (type.IsArray) return Array.CreateInstance(type.GetElementType()!, new int[type.GetArrayRank()]);
        if (type.IsAbstract) return null;
        return type.IsValueType || type.GetConstructor([]) is not null
            ? Activator.CreateInstance(type) : RuntimeHelpers.GetUninitializedObject(type);
    }
}
