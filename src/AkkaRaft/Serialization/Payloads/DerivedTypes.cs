using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>
/// Finds the subtypes that are registered implicitly with a declared type, such as the cases of a union.
/// </summary>
internal static class DerivedTypes
{
    // Nodes describe all their types to each other in a single message, whose size is limited.
    const int MaxCases = 100;

    static readonly ConditionalWeakTable<Type, Type[]> Found = [];
    static readonly ConditionalWeakTable<Type, Type[]> Subtypes = [];

    /// <summary>
    /// The concrete types in the assembly of an abstract class or interface that derive from it; those nested in any
    /// other class, as in F# unions; and those that [JsonDerivedType] names.
    /// </summary>
    public static IReadOnlyList<Type> Of(Type type) => type.IsSealed ? [] : Found.GetValue(type, Search);

    /// <summary>Whether a type in its assembly derives from it and is a sequence of such elements.</summary>
    public static bool HasSequence(Type type, Type element)
    {
        var sequence = typeof(IEnumerable<>).MakeGenericType(element);
        return Subtypes.GetValue(type, SearchSubtypes)
            .SelectMany(subtype => new[] { Closed(subtype, type), Closed(subtype, sequence) })
            .Any(closed => closed != type && type.IsAssignableFrom(closed) && sequence.IsAssignableFrom(closed));
    }

    static Type[] SearchSubtypes(Type type) => [.. TypesIn(type.Assembly).Where(other => DerivesFrom(other, type))];

    static Type[] Search(Type type)
    {
        var candidates = type.IsAbstract
            ? TypesIn(type.Assembly) : type.GetNestedTypes(BindingFlags.Public | BindingFlags.NonPublic);
        var cases = candidates.Where(candidate => !candidate.IsAbstract && DerivesFrom(candidate, type))
            .Select(candidate => Closed(candidate, type)).OfType<Type>().ToList();
        var named = type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false).Select(one => one.DerivedType);
        return
        [
            .. named.Union(cases.Count <= MaxCases ? cases : [])
                .Where(derived => derived != type && derived.IsAssignableTo(type))
                .OrderBy(derived => derived.FullName, StringComparer.Ordinal),
        ];
    }

    // Ignores type arguments.
    static bool DerivesFrom(Type candidate, Type type) =>
        (type.IsInterface ? candidate.GetInterfaces() : candidate.AndBaseTypes()).Any(type.HasSameMetadataDefinitionAs);

    static Type? Closed(Type candidate, Type type) =>
        candidate.IsGenericTypeDefinition ? candidate.ClosedOrNull(type.GenericTypeArguments) : candidate;

    static IEnumerable<Type> TypesIn(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException partly)
        {
            return partly.Types.OfType<Type>();
        }
    }
}
