using System.Reflection;

namespace AkkaRaft.Serialization;

/// <summary>Reflection over generic types and base types.</summary>
internal static class TypeExtensions
{
    /// <summary>The generic type definition, or the type itself if it has no type arguments.</summary>
    public static Type Definition(this Type type) =>
        type.IsConstructedGenericType ? type.GetGenericTypeDefinition() : type;

    /// <summary>The type, then its base types, nearest first.</summary>
    public static IEnumerable<Type> AndBaseTypes(this Type type)
    {
        for (var next = type; next is not null; next = next.BaseType) yield return next;
    }

    /// <summary>The instance fields, including the private ones of base classes.</summary>
    public static IEnumerable<FieldInfo> AllFields(this Type type) =>
        type.AndBaseTypes().SelectMany(owner => owner.GetFields(ContractMember.Own));

    /// <summary>The static fields in which a class keeps instances of itself, as in <c>Currency.Euro</c>.</summary>
    public static IEnumerable<FieldInfo> StaticInstances(this Type type) =>
        type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(field => field.FieldType.IsAssignableTo(type));

    /// <summary>Whether F# has compiled the type. It compares by value, whatever its fields look like.</summary>
    public static bool IsOfFSharp(this Type type) => type.AndBaseTypes().SelectMany(owner => owner.CustomAttributes)
        .Any(attribute => attribute.AttributeType.FullName == "Microsoft.FSharp.Core.CompilationMappingAttribute");

    /// <summary>Closes a generic type; null if the arguments' number is wrong or a constraint is violated.</summary>
    public static Type? ClosedOrNull(this Type definition, Type[] arguments)
    {
        try
        {
            return definition.MakeGenericType(arguments);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}
