using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace AkkaRaft.Serialization;

/// <summary>Determines which types are immutable, given the registered types that may derive from them.</summary>
internal sealed class Mutability(IReadOnlySet<Type> registered)
{
    static readonly FrozenSet<string> ImmutableElsewhere =
    [
        "System.Uri", "System.Collections.Frozen.FrozenSet`1", "System.Collections.Frozen.FrozenDictionary`2",
        "Google.Protobuf.ByteString", "Microsoft.FSharp.Collections.FSharpList`1",
        "Microsoft.FSharp.Collections.FSharpSet`1", "Microsoft.FSharp.Collections.FSharpMap`2",
    ];

    readonly ConcurrentDictionary<Type, bool> _immutable = new();
    readonly ConcurrentDictionary<Type, bool> _identity = new();

    /// <summary>Whether everything reachable from a value of this declared type is immutable.</summary>
    public bool IsImmutable(Type type) =>
        _immutable.GetOrAdd(type, static (type, self) => self.IsImmutable(type, []), this);

    /// <summary>
    /// Whether the object is distinguishable from a copy, because it is mutable or compared by reference.
    /// </summary>
    public bool HasIdentity(object value) => value is Array array
        ? array.Length > 0
        : _identity.GetOrAdd(value.GetType(), static (type, self) => self.HasIdentity(type), this);

    public static bool ComparesByReference(Type type) =>
        type.GetMethod(nameof(Equals), [typeof(object)])?.DeclaringType == typeof(object);

    bool HasIdentity(Type type) =>
        !type.IsValueType && !IsFixed(type) && (ComparesByReference(type) || !IsImmutable(type));

    // A type that was already visited counts as immutable. If it is not, the overall result is false anyway.
    bool IsImmutable(Type type, HashSet<Type> visited)
    {
        if (type.IsEnum || !visited.Add(type)) return true;
        if (IsFixed(type)) return type.GetGenericArguments().All(argument => IsImmutable(argument, visited));
        if (type.HasElementType || type.IsFunctionPointer || type.ContainsGenericParameters) return false;

        // The fields of a struct in a readonly field cannot be assigned. Those of a boxed struct can.
        if (type.IsValueType) return HasOnlyImmutableFields(type, mustBeReadOnly: false, visited);
        var concrete = registered.Where(type.IsAssignableFrom).Append(type).Where(one => !one.IsAbstract).ToList();
        return !PayloadTypeClosure.IsOfFramework(type) && concrete.Count > 0
            && concrete.TrueForAll(one => HasOnlyImmutableFields(one, mustBeReadOnly: true, visited));
    }

    bool HasOnlyImmutableFields(Type type, bool mustBeReadOnly, HashSet<Type> visited)
    {
        if (type.IsEnum) return true;
        for (var owner = type; owner != typeof(object) && owner != typeof(ValueType); owner = owner.BaseType!)
        {
            if (PayloadTypeClosure.IsOfFramework(owner) || !owner.GetFields(ContractMember.Own).All(IsConstant))
                return false;
        }

        return true;

        bool IsConstant(FieldInfo field) =>
            (field.IsInitOnly || !mustBeReadOnly) && IsImmutable(field.FieldType, visited);
    }

    // The object itself never changes; its elements may.
    static bool IsFixed(Type type)
    {
        if (PlainTypes.Values.Contains(type) || ImmutableElsewhere.Contains(type.Definition().FullName ?? ""))
            return true;
        return (PlainTypes.IsContainer(type) || PlainTypes.IsContainerInterface(type))
            && (type.IsValueType || type.IsAssignableTo(typeof(ITuple))
                || type.Namespace == typeof(ImmutableList).Namespace);
    }
}
