using System.Collections.Concurrent;
using System.Numerics;
using System.Reflection;

namespace AkkaRaft.Serialization;

/// <summary>Finds the objects that a caller in the same process can get in place of a serialized copy.</summary>
/// <remarks>
/// Such an object is immutable, so that nobody can change the state or another caller's answer through it. Its copy
/// must also be equal to it, and within the size limit. Otherwise a query would work while the caller's node answers,
/// and change its result on the day that the leader does. So only scalars, strings, and read-only objects of these
/// qualify, without converters, callbacks or fields that are not stored.
/// </remarks>
internal sealed class SharedValues(RegisteredTypes types)
{
    /// <summary>It also ends the walk through a cycle.</summary>
    const int MaxDepth = 4;

    // Upper bounds in JSON: of a character that is escaped, and of a scalar or a name with its punctuation.
    const int CharBytes = 6;
    const int ItemBytes = 512;

    readonly ConcurrentDictionary<Type, Layout?> _layouts = new();

    /// <summary>An upper bound of the object's serialized size; null if it must be serialized.</summary>
    public long? SizeBound(object? value, int depth = 0)
    {
        if (value is null or string) return ItemBytes + ((long)CharBytes * ((value as string)?.Length ?? 0));
        // The copy of a local time is in UTC.
        if (value is DateTime time) return time.Kind == DateTimeKind.Local ? null : ItemBytes;
        if (depth > MaxDepth || _layouts.GetOrAdd(value.GetType(), static (type, self) => self.LayoutOf(type), this)
            is not { } layout) return null;

        long? bytes = layout.FixedBytes;
        for (var i = 0; i < layout.Variable.Length && bytes is not null; i++)
            bytes += SizeBound(layout.Variable[i].GetValue(value), depth + 1);
        return bytes;
    }

    static bool IsScalar(Type type) => type.IsEnum
        || (type.IsValueType && PlainTypes.Values.Contains(type) && type != typeof(BigInteger)
            && type != typeof(DateTime));

    Layout? LayoutOf(Type type)
    {
        if (!types.Data.Admits(type) || IsConverted(type)) return null;
        if (IsScalar(type)) return new Layout(ItemBytes, []);
        if (PlainTypes.IsPlain(type) || types.Bound.Exists(type.IsAssignableTo) || !types.AlwaysReadsBack(type)
            || types.Contracts.Of(type) is not { StoresAllFields: true, Members: var members }
            || !members.All(member => member.Field.IsInitOnly)) return null;
        return new Layout(2 * ItemBytes * (members.Count + 1),
            [.. members.Where(one => !IsScalar(one.Type) || IsConverted(one.Type)).Select(one => one.Field)]);
    }

    bool IsConverted(Type type) => types.Contracts.Converters.Find(type) is not null;

    /// <param name="FixedBytes">For the names and the scalars.</param>
    /// <param name="Variable">The fields whose values must be examined.</param>
    sealed record Layout(int FixedBytes, FieldInfo[] Variable);
}
