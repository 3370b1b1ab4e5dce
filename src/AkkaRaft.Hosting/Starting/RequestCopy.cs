using System.Runtime.CompilerServices;
using Akka.Util;
using AkkaRaft.Serialization;

namespace AkkaRaft.Hosting.Starting;

/// <summary>Copies a command or query that must wait for its group to start.</summary>
/// <remarks>
/// A call normally serializes its request before it returns, so the caller may reuse a list at once. Before the start
/// there is no serializer, because the ActorSystem has the converters and bindings. The copy is only ever serialized.
/// </remarks>
internal sealed class RequestCopy
{
    readonly Dictionary<object, object> _copies = new(ReferenceEqualityComparer.Instance);
    readonly Dictionary<Type, object?[]> _staticInstances = [];

    public static object? Of(object? request) => new RequestCopy().Copy(request);

    // The other classes of .NET are values such as Uri, or resources that no request can contain.
    static bool IsData(Type type) => type.IsValueType ? !type.IsPrimitive && !type.IsEnum
        : type.IsArray || type.IsAssignableTo(typeof(ITuple))
        || type.Namespace?.Split('.') is ["System", "Collections", ..] or not ["System" or "Microsoft", ..];

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = nameof(MemberwiseClone))]
    static extern object ShallowCopy(object value);

    object? Copy(object? value)
    {
        // Serializers recognize comparers by their identity, and refuse a graph that is as deep as the stack.
        if (value is null or Delegate or IDisposable or ISurrogated or IEqualityComparer<string>
            || !IsData(value.GetType()) || !RuntimeHelpers.TryEnsureSufficientExecutionStack()) return value;
        if (_copies.TryGetValue(value, out var known)) return known;
        if (IsStaticInstance(value)) return value;
        var copy = _copies[value] = ShallowCopy(value);
        if (copy is Array array) CopyElements(array);
        // An immutable object stays itself, since its converter may compare it with a static instance.
        else if (!CopyFields(copy)) copy = _copies[value] = value;
        return copy;
    }

    // A converter may recognize such an object by its identity, even if the object has a setter.
    bool IsStaticInstance(object value)
    {
        if (!_staticInstances.TryGetValue(value.GetType(), out var instances))
        {
            var fields = value.GetType().AndBaseTypes().SelectMany(type => type.StaticInstances());
            _staticInstances[value.GetType()] = instances = [.. fields.Select(field => field.GetValue(null))];
        }

        return instances.Contains(value, ReferenceEqualityComparer.Instance);
    }

    void CopyElements(Array array)
    {
        if (array.GetType().GetElementType()!.IsPrimitive) return;
        var indices = new int[array.Rank];
        for (var position = 0; position < array.Length; position++)
        {
            for (int rank = 0, rest = position; rank < indices.Length; rest /= array.GetLength(rank++))
                indices[rank] = array.GetLowerBound(rank) + (rest % array.GetLength(rank));
            array.SetValue(Copy(array.GetValue(indices)), indices);
        }
    }

    /// <returns>Whether the object or a part of it is mutable.</returns>
    bool CopyFields(object copy)
    {
        var isMutable = false;
        foreach (var field in copy.GetType().AllFields())
        {
            var part = field.GetValue(copy);
            var own = Copy(part);
            if (own != part) field.SetValue(copy, own);
            isMutable |= own != part || !field.IsInitOnly;
        }

        return isMutable;
    }
}
