using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace AkkaRaft.TestKit.Checking;

/// <summary>Compares a model's output with a client's. Collections count by content, also inside records.</summary>
internal static class Alike
{
    static readonly ConcurrentDictionary<Type, PropertyInfo[]> Parts = new();

    public static bool Are(object? left, object? right)
    {
        if (Equals(left, right)) return true;
        if (left is null or string || right is null or string) return false;
        if (left is IDictionary map && right is IDictionary other)
        {
            return map.Count == other.Count
                && map.Keys.Cast<object>().All(key => other.Contains(key) && Are(map[key], other[key]));
        }

        if (left is IEnumerable some && right is IEnumerable others)
            return AreLists([.. some.Cast<object?>()], [.. others.Cast<object?>()], IsSet(left) && IsSet(right));
        if (left.GetType() != right.GetType()) return false;
        if (left is ITuple tuple) return Enumerable.Range(0, tuple.Length).All(i => Are(tuple[i], ((ITuple)right)[i]));
        var parts = Parts.GetOrAdd(left.GetType(), PartsOf);
        return parts.Length > 0 && Array.TrueForAll(parts, part => Are(part.GetValue(left), part.GetValue(right)));
    }

    static bool AreLists(object?[] left, object?[] right, bool inAnyOrder) => left.Length == right.Length
        && (inAnyOrder
            ? Array.TrueForAll(left, item => Array.Exists(right, other => Are(item, other)))
            : left.Zip(right, Are).All(alike => alike));

    static bool IsSet(object value) => value.GetType().GetInterfaces()
        .Any(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ISet<>));

    /// <summary>The properties of a record with generated equality that may hold a collection; else none.</summary>
    static PropertyInfo[] PartsOf(Type type)
    {
        var own = type.GetMethod(nameof(Equals), [type]);
        if (own?.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) != true) return [];
        PropertyInfo[] parts = [.. type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => property.GetIndexParameters().Length == 0)];
        return Array.Exists(parts, part => !IsPlain(part.PropertyType)) ? parts : [];
    }

    static bool IsPlain(Type type) => type == typeof(string) || type.IsPrimitive || type.IsEnum
        || (Nullable.GetUnderlyingType(type) is { } inner && IsPlain(inner));
}
