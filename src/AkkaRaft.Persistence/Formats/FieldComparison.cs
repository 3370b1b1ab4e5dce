using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using Akka.Util;

namespace AkkaRaft.Persistence.Formats;

/// <summary>Compares objects by their fields, and so sees what their serializer leaves out.</summary>
/// <remarks>Fields with <see cref="NonSerializedAttribute"/> do not count.</remarks>
internal static class FieldComparison
{
    const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Bounds the comparison, since a field may hold an endless sequence.</summary>
    const int MaxLazyItems = 1_000_000;

    static readonly ConcurrentDictionary<Type, Shape> Shapes = [];

    /// <returns>The name of a field that differs, or null.</returns>
    public static string? Difference(object one, object other)
    {
        Stack<(object?, object?, FieldInfo?)> open = new([(one, other, null)]);
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
        while (open.TryPop(out var next))
        {
            var (left, right, field) = (ContentOf(next.Item1), ContentOf(next.Item2), next.Item3);
            // A reference to an actor that has stopped is read as another class.
            if (ReferenceEquals(left, right) || (left is ISurrogated && right is ISurrogated)) continue;
            if (left is null || right is null) return NameOf(field);
            if (left is byte[] bytes && right is byte[] otherBytes)
            {
                if (!bytes.AsSpan().SequenceEqual(otherBytes)) return NameOf(field);
            }
            else if (ShapeOf(left) is { IsScalar: true })
            {
                if (!left.Equals(right)) return NameOf(field);
            }
            else if (seen.Add(left))
            {
                if (PartsOf(left, right, field) is not { } parts) return NameOf(field);
                foreach (var part in parts) open.Push(part);
            }
        }

        return null;
    }

    static string NameOf(FieldInfo? field) => field is null
        ? "the value"
        : $"{field.DeclaringType!.Name}.{BareNameOf(field)}";

    static string BareNameOf(FieldInfo field) => field.Name.TrimStart('<').Split('>')[0];

    // The fields of these types tell how a value was made, and differ between a value and its faithful copy.
    static object? ContentOf(object? value) => value switch
    {
        null => null,
        JsonElement json => json.ValueKind == JsonValueKind.Undefined ? null : JsonSerializer.Serialize(json),
        Delegate code => code.Method,
        Regex pattern => (pattern.ToString(), pattern.Options),
        _ => ShapeOf(value).ToArray?.Invoke(value, null) ?? value,
    };

    static bool IsOfRuntime(Type type) => $"{type.Namespace}.".StartsWith("System.", StringComparison.Ordinal);

    static Shape ShapeOf(object value) => Shapes.GetOrAdd(value.GetType(), static type => new Shape(type));

    /// <returns>The pairs of fields and items to compare; null if the objects differ anyway.</returns>
    static IEnumerable<(object?, object?, FieldInfo?)>? PartsOf(object left, object right, FieldInfo? field)
    {
        var (shape, otherShape) = (ShapeOf(left), ShapeOf(right));
        // An error names the application's field, since only that one can be changed.
        var fields = shape.Fields.Select(one =>
            (one.GetValue(left), one.GetValue(right), IsOfRuntime(one.DeclaringType!) ? field : one));
        if (left is not IEnumerable sequence || right is not IEnumerable copy)
            return shape == otherShape ? fields : null;

        // A collection may come back as another kind, unless it has more than its items.
        if ((shape != otherShape && shape.Fields.Length > 0)
            || !Equals(shape.ComparerOf(left), otherShape.ComparerOf(right))) return null;
        var (ours, theirs) = (ItemsOf(sequence), ItemsOf(copy));
        if (ours.Count != theirs.Count) return null;
        if (shape.IsUnordered && otherShape.IsUnordered) theirs = InOrderOf(ours, theirs);
        return fields.Concat(ours.Zip(theirs, (our, their) => (our, their, field)));
    }

    static List<object?> ItemsOf(IEnumerable items)
    {
        try
        {
            return [.. items.Cast<object?>().Take(items is ICollection all ? all.Count : MaxLazyItems)];
        }
        catch (Exception)
        {
            // Such as a default ImmutableArray.
            return [];
        }
    }

    // Keys without an equality of their own can only be paired by their positions.
    static List<object?> InOrderOf(List<object?> ours, List<object?> theirs)
    {
        var byKey = theirs.ToLookup(KeyOf);
        return ours.TrueForAll(item => byKey[KeyOf(item)].Count() == 1)
            ? ours.ConvertAll(item => byKey[KeyOf(item)].First())
            : theirs;

        static object? KeyOf(object? item) =>
            item is not null && ShapeOf(item).Key is { } key ? key.GetValue(item) : item;
    }

    /// <summary>What is compared of a type. That excludes the internals of collections and exceptions.</summary>
    sealed class Shape
    {
        readonly PropertyInfo? _comparer;

        public Shape(Type type)
        {
            var isSequence = type.IsAssignableTo(typeof(IEnumerable));
            IsScalar = type.IsEnum || (IsOfRuntime(type) && !type.IsAssignableTo(typeof(ITuple))
                && (type.IsAssignableTo(typeof(IComparable)) || (!isSequence && IsClassWithEquality(type))));
            ToArray = IsOfRuntime(type) && type.Name is "Memory`1" or "ReadOnlyMemory`1"
                ? type.GetMethod(nameof(Memory<>.ToArray))
                : null;
            IsUnordered = type.IsAssignableTo(typeof(IDictionary))
                || Array.Exists(type.GetInterfaces(), one => one.Name == typeof(ISet<>).Name);
            Key = type.Name == typeof(KeyValuePair<,>).Name ? type.GetProperty("Key") : null;
            _comparer = !IsUnordered ? null
                : Array.Find(type.GetProperties(), property => property.Name is "Comparer" or "KeyComparer");
            var showsRuntimeFields = IsOfRuntime(type) && !isSequence && !type.IsAssignableTo(typeof(Exception));
            var storesItems = isSequence
                && !Lineage(type).Any(owner => IsOfRuntime(owner) && owner.IsAssignableTo(typeof(IEnumerable)));
            Fields =
            [
                .. from owner in Lineage(type)
                where !IsOfRuntime(owner) || showsRuntimeFields
                from field in owner.GetFields(Declared)
                where !field.IsDefined(typeof(NonSerializedAttribute)) && (!storesItems || IsExposed(field))
                select field,
            ];
        }

        public bool IsScalar { get; }

        public bool IsUnordered { get; }

        /// <summary>Null unless it is an item of a dictionary.</summary>
        public PropertyInfo? Key { get; }

        /// <summary>Null unless it is a slice of memory.</summary>
        public MethodInfo? ToArray { get; }

        public FieldInfo[] Fields { get; }

        /// <summary>What identifies the comparer of a set or a dictionary; null for the default.</summary>
        public object? ComparerOf(object collection) => _comparer?.GetValue(collection) switch
        {
            StringComparer texts => texts.Equals(StringComparer.Ordinal) ? null : texts,
            { } own when !IsOfRuntime(own.GetType()) => own.GetType(),
            _ => null,
        };

        static bool IsClassWithEquality(Type type) =>
            type.IsClass && type.GetMethod(nameof(Equals), [typeof(object)])!.DeclaringType != typeof(object);

        // The other fields of a collection that stores its items itself may be buffers, links or counters of changes.
        static bool IsExposed(FieldInfo field) =>
            field.IsPublic || field.Name.EndsWith(">k__BackingField", StringComparison.Ordinal)
            || ((field.FieldType.IsValueType || field.FieldType == typeof(string))
                && Array.Exists(field.DeclaringType!.GetProperties(), property =>
                    property.Name is not ("Count" or "Length" or "Capacity")
                    && property.Name.Equals(BareNameOf(field).TrimStart('_'), StringComparison.OrdinalIgnoreCase)));

        static IEnumerable<Type> Lineage(Type? type)
        {
            for (; type is not null; type = type.BaseType) yield return type;
        }
    }
}
