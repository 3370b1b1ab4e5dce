namespace AkkaRaft.Analyzers;

/// <summary>Extension methods that inspect symbols.</summary>
internal static class Symbols
{
    /// <summary>The dotted name without type arguments, as the analyzer's tables spell it.</summary>
    public static string FullName(this ISymbol? symbol) => symbol?.ContainingSymbol switch
    {
        null or INamespaceSymbol { IsGlobalNamespace: true } => symbol?.Name ?? "",
        var container => $"{container.FullName()}.{symbol.Name}",
    };

    public static bool Is(this ISymbol? symbol, ISymbol? other) => SymbolEqualityComparer.Default.Equals(symbol, other);

    /// <summary>The type itself, its base classes, then its interfaces.</summary>
    public static IEnumerable<ITypeSymbol> Supertypes(this ITypeSymbol? type)
    {
        for (var next = type; next is not null; next = next.BaseType) yield return next;
        foreach (var implemented in type?.AllInterfaces ?? []) yield return implemented;
    }

    public static bool Inherits(this ITypeSymbol? type, string name) =>
        type.Supertypes().Any(supertype => supertype.FullName() == name);

    public static bool IsIn(this ITypeSymbol? type, string space) =>
        type.FullName().StartsWith(space + ".", StringComparison.Ordinal);

    public static ITypeSymbol? WithoutNullable(this ITypeSymbol? type) =>
        type is INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable
            ? nullable.TypeArguments[0]
            : type;

    public static bool IsString(this ITypeSymbol? type) => type?.SpecialType == SpecialType.System_String;

    public static bool IsInteger(this ITypeSymbol? type) =>
        type?.SpecialType is >= SpecialType.System_SByte and <= SpecialType.System_UInt64;

    public static bool IsNumber(this ITypeSymbol? type) =>
        type.WithoutNullable()?.SpecialType is >= SpecialType.System_SByte and <= SpecialType.System_Double;

    public static bool IsFloatingPoint(this ITypeSymbol? type) =>
        type.WithoutNullable()?.SpecialType is SpecialType.System_Single or SpecialType.System_Double;

    public static bool IsTask(this ITypeSymbol? type) =>
        type.FullName() is "System.Threading.Tasks.Task" or "System.Threading.Tasks.ValueTask";

    public static bool IsAsynchronous(this IMethodSymbol method) => method.IsAsync || method.ReturnType.IsTask();

    /// <summary>Whether it is a primary constructor's parameter, which acts as a field.</summary>
    public static bool IsPrimaryConstructorParameter(this ISymbol symbol) =>
        symbol is IParameterSymbol { ContainingSymbol: IMethodSymbol { MethodKind: MethodKind.Constructor } owner }
        && owner.DeclaringSyntaxReferences.Any(reference => reference.GetSyntax() is TypeDeclarationSyntax);

    /// <summary>The symbol itself, then the methods and lambdas that it is nested in.</summary>
    public static IEnumerable<ISymbol> AndEnclosingMethods(this ISymbol? symbol)
    {
        for (var next = symbol; next is not (null or ITypeSymbol); next = next.ContainingSymbol) yield return next;
    }
}
