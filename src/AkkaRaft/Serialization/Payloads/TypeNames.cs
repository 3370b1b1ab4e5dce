using System.Reflection;
using System.Reflection.Metadata;
using System.Runtime.CompilerServices;

namespace AkkaRaft.Serialization;

/// <summary>Formats and parses type names without versions, "Ns.Type, Assembly", which survive upgrades.</summary>
/// <remarks>.NET moves types between its own assemblies, so comparable names treat those assemblies as one.</remarks>
internal static class TypeNames
{
    /// <summary>Separates a type's name from its former ones, which older nodes know.</summary>
    public const char Former = '|';

    const int MaxParts = 64;
    const string Framework = "%core%";

    static readonly TypeNameParseOptions Options = new() { MaxNodes = MaxParts };

    static readonly ConditionalWeakTable<Type, string> Written = [];

    public static string Of(Type type) =>
        Written.GetValue(type, static type => Format(type, t => t.Assembly.GetName().Name!));

    /// <summary>Appends the type's former names, for readers with an older version of the application.</summary>
    public static string WithFormer(Type type, TypeChanges changes) => type.IsConstructedGenericType
        ? Of(type) : string.Join(Former, changes.FormerNames(type).Prepend(Of(type)));

    public static string CurrentIn(string names) => names.IndexOf(Former) is var end and > 0 ? names[..end] : names;

    /// <summary>The name for error messages.</summary>
    public static string Readable(Type type) => type.IsGenericParameter ? type.Name : type.ToString();

    public static string Comparable(Type type) => Format(type, t => ComparableAssembly(t.Assembly.GetName().Name));

    /// <summary>Parses names of .NET and Hyperion, with or without versions.</summary>
    public static TypeName? Parse(string name)
    {
        // Hyperion writes ",%core%" instead of the core assembly's version.
        var plain = name.Replace("," + Framework, "", StringComparison.Ordinal);
        return TypeName.TryParse(plain, out var parsed, Options) ? parsed : null;
    }

    public static string Comparable(TypeName type) =>
        $"{WithoutAssembly(type)}, {ComparableAssembly(type.AssemblyName?.Name)}";

    /// <summary>Normalizes a name for comparison. A name without an assembly gets the given one.</summary>
    public static string Comparable(string written, Assembly assembly)
    {
        if (Parse(written) is not { } parsed) return written;
        var complete = parsed.AssemblyName is null ? Parse($"{written}, {assembly.GetName().Name}") : null;
        return Comparable(complete ?? parsed);
    }

    static string Format(Type type, Func<Type, string> assemblyOf) =>
        $"{WithoutAssembly(type, assemblyOf)}, {assemblyOf(type)}";

    static string? WithoutAssembly(Type type, Func<Type, string> assemblyOf)
    {
        if (type.IsArray) return ArrayOf(WithoutAssembly(type.GetElementType()!, assemblyOf), type.GetArrayRank());
        if (!type.IsConstructedGenericType) return type.FullName;
        var arguments = type.GetGenericArguments().Select(argument => Format(argument, assemblyOf));
        return GenericOf(type.GetGenericTypeDefinition().FullName, arguments);
    }

    static string WithoutAssembly(TypeName type)
    {
        if (type.IsArray) return ArrayOf(WithoutAssembly(type.GetElementType()), type.GetArrayRank());
        if (!type.IsConstructedGenericType) return type.FullName;
        return GenericOf(type.GetGenericTypeDefinition().FullName, type.GetGenericArguments().Select(Comparable));
    }

    static string ArrayOf(string? element, int rank) => $"{element}[{new string(',', rank - 1)}]";

    static string GenericOf(string? definition, IEnumerable<string> arguments) =>
        $"{definition}[[{string.Join("],[", arguments)}]]";

    // Type.GetType looks for a name without an assembly in the core assembly.
    static string ComparableAssembly(string? name) =>
        name is null or "System" or "mscorlib" or "netstandard" || name.StartsWith("System.", StringComparison.Ordinal)
        ? Framework
        : name;
}
