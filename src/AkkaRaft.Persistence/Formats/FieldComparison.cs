using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Util;

namespace AkkaRaft.Persistence.Formats;

/// <summary>Compares objects by their fields, and so sees what their serializer leaves out.</summary>
internal static class FieldComparison
{
    const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Bounds the comparison, since a field may hold an endless sequence.</summary>
    const int MaxValues = 1_000_000;

    /// <returns>The name of a field that differs, or null.</returns>
    public static string? Difference(object one, object other)
    {
        Stack<(object?, object?, FieldInfo?)> open = new([(one, other, null)]);
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
        while (seen.Count < MaxValues && open.TryPop(out var next))
        {
            var (left, right, field) = next;
            if (ReferenceEquals(left, right)) continue;
            if (left is null || right is null) return NameOf(field);
            if (left is byte[] bytes && right is byte[] otherBytes)
            {
                if (!bytes.AsSpan().SequenceEqual(otherBytes)) return NameOf(field);
            }
            else if (IsScalar(left))
            {
                if (!left.Equals(right)) return NameOf(field);
            }
            else if (seen.Add(left))
            {
                if (left.GetType() != right.GetType() && !(left is IEnumerable && right is IEnumerable))
                    return NameOf(field);
                var (ours, theirs) = (PartsOf(left), PartsOf(right));
                if (ours.Count != theirs.Count) return NameOf(field);
                foreach (var (our, their) in ours.Zip(theirs)) open.Push((our.Value, their.Value, our.Field ?? field));
            }
        }

        return null;
    }

    static string NameOf(FieldInfo? field) => field is null
        ? "the value"
        : $"{field.DeclaringType!.Name}.{field.Name.TrimStart('<').Split('>')[0]}";

    static bool IsScalar(object value) =>
        value is Enum or Uri || (value is IComparable and not ITuple && IsOfRuntime(value.GetType()));

    static bool IsOfRuntime(Type type) => $"{type.Namespace}.".StartsWith("System.", StringComparison.Ordinal);

    /// <summary>An object's items or fields, without the internals of actor references and runtime classes.</summary>
    static List<(FieldInfo? Field, object? Value)> PartsOf(object value)
    {
        if (value is IEnumerable items) return ItemsOf(items);
        List<(FieldInfo?, object?)> parts = [];
        if (value is ISurrogated) return parts;
        for (var type = value.GetType(); type is not null; type = type.BaseType)
        {
            if (!IsOfRuntime(type) || value is ITuple || type.Name == typeof(KeyValuePair<,>).Name)
                parts.AddRange(type.GetFields(Declared).Select(field => ((FieldInfo?)field, field.GetValue(value))));
        }

        return parts;
    }

    static List<(FieldInfo?, object?)> ItemsOf(IEnumerable items)
    {
        try
        {
            return [.. items.Cast<object?>().Take(MaxValues).Select(item => ((FieldInfo?)null, item))];
        }
        catch (Exception)
        {
            // Such as a default ImmutableArray.
            return [];
        }
    }
}
