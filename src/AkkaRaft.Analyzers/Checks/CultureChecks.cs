using AkkaRaft.Analyzers.Flow;

namespace AkkaRaft.Analyzers.Checks;

/// <summary>Reports formatting, parsing, casing and ordering that use the current culture implicitly.</summary>
internal sealed class CultureChecks(Logging logging, Findings findings)
{
    const string Invariant = "global::System.Globalization.CultureInfo.InvariantCulture";
    const string Ordinal = "global::System.StringComparer.Ordinal";
    const string UseInvariant = "Use the invariant culture";
    const string UseOrdinal = "Use an ordinal comparison";

    static readonly HashSet<string> Numbers = ["System.Single", "System.Double", "System.Decimal", "System.Half"];

    static readonly HashSet<string> Times =
        ["System.DateTime", "System.DateTimeOffset", "System.DateOnly", "System.TimeOnly"];

    // The other methods of string compare ordinally by default.
    static readonly HashSet<string> Linguistic = ["StartsWith", "EndsWith", "IndexOf", "LastIndexOf", "Compare"];

    public void Check(Site site)
    {
        var (depends, fix) = Classify(site.Operation);
        if (depends && !logging.IsOnlyLogged(site.Operation)) findings.Add(Rules.Culture, site, fix: fix);
    }

    static (bool Depends, Fix? Fix) Classify(IOperation operation) => operation switch
    {
        IInterpolatedStringOperation text when FormatsByCulture(text) => (true,
            text.Parent is IInterpolatedStringHandlerCreationOperation or IInterpolatedStringAdditionOperation
                ? null
                : new Fix(UseInvariant, $"string.Create({Invariant}, {text.Syntax})")),
        _ when IsJoinedToText(operation) && IsSensitive(operation.Type) => (true, null),
        IInvocationOperation { TargetMethod.Name: "CompareTo", Instance: { } left, Arguments.Length: 1 } call
            when left.Type.IsString() => (true, call.Arguments[0].Value.Type.IsString() && call.StandsAlone()
                ? new Fix(UseOrdinal, $"string.CompareOrdinal({left.Syntax}, {call.Arguments[0].Value.Syntax})")
                : null),
        IFieldReferenceOperation { Field.Name: "Empty" } when SortsStrings(operation.Type) =>
            (operation.Parent.Member()?.Name is not ("WithComparer" or "WithComparers"), null),
        ICollectionExpressionOperation collection when SortsStrings(collection.Type) => (true,
            collection is { Elements.IsEmpty: true, ConstructMethod.MethodKind: MethodKind.Constructor }
                ? new Fix(UseOrdinal, $"new({Ordinal})")
                : null),
        IInvocationOperation or IObjectCreationOperation when operation.Member() is IMethodSymbol method
            && method.ContainingType.IsIn("System") =>
            OmittedParameters(method).Select(omitted => Classify(operation, method, omitted))
                .FirstOrDefault(verdict => verdict.Depends),
        _ => default,
    };

    // A call may use the current culture if another overload takes an extra culture, comparison or comparer.
    static (bool Depends, Fix? Fix) Classify(IOperation call, IMethodSymbol method, IParameterSymbol omitted) =>
        omitted.Type.FullName() switch
        {
            "System.Globalization.CultureInfo" when method.Name is "ToUpper" or "ToLower" =>
                (true, Pass(call, omitted, UseInvariant, Invariant)),
            "System.IFormatProvider" when ConvertsSensitiveValue(call, method) =>
                (true, Pass(call, omitted, UseInvariant, Invariant)),
            "System.StringComparison" when Linguistic.Contains(method.Name) && method.ContainingType.IsString()
                && method.Parameters[0].Type.IsString() =>
                (true, Pass(call, omitted, UseOrdinal, "global::System.StringComparison.Ordinal")),
            "System.Collections.Generic.IComparer" when ((INamedTypeSymbol)omitted.Type).TypeArguments[0] is var key
                && HasString(key) && !call.Arguments().Any(argument => argument.Value.Type.Is(omitted.Type)) =>
                (true, key.IsString() ? Pass(call, omitted, UseOrdinal, Ordinal) : null),
            _ => default,
        };

    static IEnumerable<IParameterSymbol> OmittedParameters(IMethodSymbol method) =>
        from candidate in method.ContainingType.GetMembers(method.Name).OfType<IMethodSymbol>()
        where candidate.Arity == method.Arity && candidate.Parameters.Length == method.Parameters.Length + 1
        let overload = method.Arity == 0 ? candidate : candidate.Construct([.. method.TypeArguments])
        from extra in overload.Parameters
        where overload.Parameters.RemoveAt(extra.Ordinal).Zip(method.Parameters, (a, b) => a.Type.Is(b.Type))
            .All(same => same)
        select extra;

    static Fix? Pass(IOperation call, IParameterSymbol parameter, string title, string value)
    {
        if (call.Syntax.ChildNodes().OfType<ArgumentListSyntax>().FirstOrDefault() is not { } list
            || list.Arguments.Any(argument => argument.NameColon is not null)) return null;
        var isExtension = call.Arguments().FirstOrDefault() is { IsImplicit: true, Parameter.Ordinal: 0 }
            && call.Member() is IMethodSymbol { IsExtensionMethod: true };
        var position = parameter.Ordinal - (isExtension ? 1 : 0);
        if (position < 0 || position > list.Arguments.Count) return null;

        var arguments = list.Arguments.Select(argument => argument.ToString()).ToList();
        arguments.Insert(position, value);
        var changed = SyntaxFactory.ParseArgumentList($"({string.Join(", ", arguments)})").WithTriviaFrom(list);
        return new Fix(title, call.Syntax.ReplaceNode(list, changed).ToString());
    }

    static bool ConvertsSensitiveValue(IOperation call, IMethodSymbol method)
    {
        var format = call.Arguments().FirstOrDefault(argument => argument.Parameter?.Name == "format")?.Value;
        return method.Name == nameof(ToString) && !method.IsStatic
            ? IsSensitive(method.ContainingType, format)
            : IsSensitive(method.ContainingType) || IsSensitive(method.ReturnType)
                || call.Arguments().SelectMany(argument => Elements(argument.Value)).Any(e => IsSensitive(e.Type));
    }

    static IEnumerable<IOperation> Elements(IOperation argument) => (argument.Unconverted() switch
    {
        IArrayCreationOperation { Initializer: { } array } => array.ElementValues,
        ICollectionExpressionOperation collection => collection.Elements,
        var single => [single],
    }).Select(element => element.Unconverted());

    static bool FormatsByCulture(IInterpolatedStringOperation text)
    {
        var hasProvider = text.Parent is IConversionOperation { Type.Name: "FormattableString" or "IFormattable" }
            || text.Ancestors().OfType<IArgumentOperation>().FirstOrDefault()?.Parent?.Arguments()
                .Any(argument => argument.Parameter?.Type.Name == nameof(IFormatProvider)) == true;
        return !hasProvider && text.Parts.Any(part => part switch
        {
            IInterpolationOperation hole => IsSensitive(hole.Expression.Unconverted().Type, hole.FormatString),
            IInterpolatedStringAppendOperation { AppendCall: IInvocationOperation { Arguments.Length: > 0 } append } =>
                IsSensitive(append.Arguments[0].Value.Unconverted().Type,
                    append.Arguments.FirstOrDefault(argument => argument.Parameter?.Name == "format")?.Value),
            _ => false,
        });
    }

    // Whether the value is concatenated or appended to a string, which formats it with the current culture.
    static bool IsJoinedToText(IOperation value) =>
        (value.Parent is IConversionOperation boxing ? boxing.Parent : value.Parent) switch
        {
            IBinaryOperation sum => sum.Type.IsString(),
            ICompoundAssignmentOperation sum => sum.Type.IsString(),
            IArgumentOperation argument =>
                argument.Parent.Member().FullName() is "System.Text.StringBuilder.Append" or "System.String.Concat",
            _ => false,
        };

    // Integers without a format are not reported: only their minus sign varies by culture, and they are common in keys.
    static bool IsSensitive(ITypeSymbol? type, IOperation? format = null)
    {
        type = type.WithoutNullable();
        var text = format?.ConstantValue.Value as string;
        return type.IsInteger() ? text is { Length: > 0 } && "CEFNP".Contains(char.ToUpperInvariant(text[0]))
            : Times.Contains(type.FullName()) ? text is not ("O" or "o" or "R" or "r" or "s" or "u")
            : Numbers.Contains(type.FullName());
    }

    static bool SortsStrings(ITypeSymbol? type) =>
        type is INamedTypeSymbol { Arity: > 0 } collection && type.IsIn("System.Collections")
        && type.Name.Contains("Sorted") && collection.TypeArguments[0].IsString();

    static bool HasString(ITypeSymbol type) => type.IsString()
        || type is INamedTypeSymbol { IsTupleType: true } tuple && tuple.TupleElements.Any(e => HasString(e.Type));
}
