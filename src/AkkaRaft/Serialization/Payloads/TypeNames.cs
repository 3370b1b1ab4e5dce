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

    public static string Comparable(TypeName type)
    {
        var name = new StringBuilder();
        AppendWithoutAssembly(name, type);
        return name.Append(", ").Append(ComparableAssembly(type.AssemblyName?.Name)).ToString();
    }

    /// <summary>A name without an assembly means the given one.</summary>
    public static string Comparable(string written, Assembly assembly)
    {
        if (Parse(written) is not { } parsed) return written;
        var complete = parsed.AssemblyName is null ? Parse($"{written}, {assembly.GetName().Name}") : null;
        return Comparable(complete ?? parsed);
    }

    static string Format(Type type, Func<Type, string> assemblyOf)
    {
        var name = new StringBuilder();
        AppendWithoutAssembly(name, type, assemblyOf);
        return name.Append(", ").Append(assemblyOf(type)).ToString();
    }

    static void AppendWithoutAssembly(StringBuilder name, Type type, Func<Type, string> assemblyOf)
    {
        if (type.IsArray)
        {
            AppendWithoutAssembly(name, type.GetElementType()!, assemblyOf);
            name.Append('[').Append(',', type.GetArrayRank() - 1).Append(']');
            return;
        }

        if (!type.IsConstructedGenericType)
        {
            name.Append(type.FullName);
            return;
        }

        name.Append(type.GetGenericTypeDefinition().FullName).Append('[');
        var arguments = type.GetGenericArguments();
        for (var i = 0; i < arguments.Length; i++)
            name.Append(i == 0 ? "[" : ",[").Append(Format(arguments[i], assemblyOf)).Append(']');
        name.Append(']');
    }

    static void AppendWithoutAssembly(StringBuilder name, TypeName type)
    {
        if (type.IsArray)
        {
            AppendWithoutAssembly(name, type.GetElementType());
            name.Append('[').Append(',', type.GetArrayRank() - 1).Append(']');
            return;
        }

        if (!type.IsConstructedGenericType)
        {
            name.Append(type.FullName);
            return;
        }

        name.Append(type.GetGenericTypeDefinition().FullName).Append('[');
        var arguments = type.GetGenericArguments();
        for (var i = 0; i < arguments.Length; i++)
            name.Append(i == 0 ? "[" : ",[").Append(Comparable(arguments[i])).Append(']');
        name.Append(']');
    }

    // Type.GetType looks for a name without an assembly in the core assembly.
    static string ComparableAssembly(string? name) =>
        name is null or "System" or "mscorlib" or "netstandard" || name.StartsWith("System.", StringComparison.Ordinal)
        ? Framework
        : name;
}
