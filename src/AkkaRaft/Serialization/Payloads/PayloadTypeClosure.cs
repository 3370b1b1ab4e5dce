using System.Collections;
using System.Runtime.Serialization;
using AkkaRaft.Serialization.Contracts;
using Akka.Actor;
using Akka.Util;

namespace AkkaRaft.Serialization;

/// <summary>Collects a type and the declared types of its fields, and theirs.</summary>
/// <remarks>It refuses all that may hold more than data: bytes can create any admitted type.</remarks>
internal sealed class PayloadTypeClosure(IReadOnlySet<Type> known)
{
    public HashSet<Type> Found { get; } = [];

    public void Add(Type type) => Walk(type, TypeNames.Readable(type));

    void Walk(Type type, string path)
    {
        if (PlainTypes.Values.Contains(type) || known.Contains(type) || Found.Contains(type)) return;
        if (type.IsArray)
        {
            Walk(type.GetElementType()!, path);
            return;
        }

        if (PlainTypes.IsContainer(type) || PlainTypes.IsContainerInterface(type))
        {
            foreach (var argument in type.GetGenericArguments()) Walk(argument, path);
            return;
        }

        if (WhyNotData(type) is { } reason) throw Refused(path, type, reason);
        Found.Add(type);
        if (type.IsEnum) return;
        foreach (var argument in type.GetGenericArguments()) Walk(argument, path);
        foreach (var field in ContractMember.FieldsOf(type))
            Walk(field.FieldType, $"{path}.{ContractMember.NameOf(field.Name)}");
    }

    static string? WhyNotData(Type type)
    {
        if (type == typeof(object)) return "any type could hide in it. Declare the type that it holds";
        if (type.ContainsGenericParameters)
            return "it is an open generic type. Register the closed types that are used, as in Register<Page<Order>>()";
        if (type.IsPointer || type.IsByRef || type.IsByRefLike || type.IsFunctionPointer)
            return "it is a pointer or a reference";
        if (typeof(Delegate).IsAssignableFrom(type)) return "it is a delegate. Leave it out of the payload";
        if (typeof(IActorRef).IsAssignableFrom(type) || typeof(ISurrogated).IsAssignableFrom(type)
            || typeof(ActorBase).IsAssignableFrom(type))
            return "it belongs to one actor system. Put a name into the payload instead";
        if (typeof(ISerializable).IsAssignableFrom(type))
            return "it runs code of its own when it is read (ISerializable). Register a record that holds the data";
        for (var ancestor = type; ancestor is not null; ancestor = ancestor.BaseType)
        {
            if (IsOfFramework(ancestor) && !type.IsEnum && ancestor != typeof(object) && ancestor != typeof(ValueType))
            {
                return $"{TypeNames.Readable(ancestor)} is a type of .NET that is not known to be plain data. "
                    + "Declare a type of your own, or one that PayloadTypes lists";
            }
        }

        // Hyperion would write its elements without its fields.
        return typeof(IEnumerable).IsAssignableFrom(type)
            ? "it is a collection of its own kind. Hold one that PayloadTypes lists in a field instead"
            : null;
    }

    public static bool IsOfFramework(Type type) =>
        type.Assembly == typeof(object).Assembly || type.Namespace is "System"
        || (type.Namespace?.StartsWith("System.", StringComparison.Ordinal) ?? false);

    static ArgumentException Refused(string path, Type type, string reason) => new(
        $"{path} cannot be a payload type: {TypeNames.Readable(type)} is not admitted, because {reason}. Nothing was "
        + "registered.");
}
