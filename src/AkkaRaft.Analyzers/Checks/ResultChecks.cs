using AkkaRaft.Analyzers.Flow;
using Microsoft.CodeAnalysis.Diagnostics;

namespace AkkaRaft.Analyzers.Checks;

/// <summary>Reports handler results that are tasks, the whole state, or not of the declared type.</summary>
internal sealed class ResultChecks(SourceCode code, Findings findings)
{
    /// <summary>Checks <c>Propose&lt;T&gt;</c>, <c>Query&lt;T&gt;</c> and their variants.</summary>
    public static void CheckCaller(OperationAnalysisContext context)
    {
        var call = (IInvocationOperation)context.Operation;
        var method = call.TargetMethod;
        var marker = method.Name.StartsWith("Propose", StringComparison.Ordinal) ? Library.TypedCommand
            : method.Name.StartsWith("Query", StringComparison.Ordinal) ? Library.TypedQuery
            : null;
        var isExtension = method.ContainingType.FullName() == Library.ClientExtensions;
        if (marker is null || method.Arity != 1 || !(isExtension || method.ContainingType.IsIn("AkkaRaft"))
            || method.ContainingType.IsMachine()
            || call.Arguments.FirstOrDefault(argument => argument.Parameter?.Ordinal == (isExtension ? 1 : 0))
                ?.Value.Unconverted().Type is not { } message) return;

        var (asked, declared) = (method.TypeArguments[0], message.DeclaredResults(marker));
        if (declared.Count == 0 || declared.Any(result => MayBe(result, asked, context.Compilation))) return;
        var name = call.Syntax.DescendantNodes().OfType<GenericNameSyntax>()
            .LastOrDefault(generic => generic.Identifier.Text == method.Name);
        var right = declared[0].ToMinimalDisplayString(call.SemanticModel!, call.Syntax.SpanStart);
        context.ReportDiagnostic(WrongType(name?.TypeArgumentList.Arguments[0] ?? call.Syntax, message, declared[0],
            $"the call asks for '{Display(asked)}'", name is null ? null : new Fix($"Use {right}", right)));
    }

    public void Check(Handler handler)
    {
        if (handler.Argument is not { } argument) return;
        var results = handler.Targets.SelectMany(code.ReturnsOf).SelectMany(value => value.Alternatives()).ToList();
        if (handler.Targets.Any(target => target.IsAsynchronous()) || results.Any(value => value.Type.IsTask()))
        {
            var task = handler.Targets.Any(target => target.IsAsync) ? null : results.Find(v => v.Type.IsTask());
            findings.Add(Rules.Concurrency, handler, (task ?? argument.Value).Syntax);
        }
        else if (handler.DeclaredResults.Count > 0)
        {
            CheckType(handler, argument, results);
        }
        else if (handler.Kind == HandlerKind.Command && !NamesResultType(handler.Registration!))
        {
            CheckAssignment(handler, argument);
        }
    }

    void CheckType(Handler handler, IArgumentOperation argument, List<IOperation> results)
    {
        var declared = handler.DeclaredResults;
        var returned = ((INamedTypeSymbol)argument.Parameter!.Type).DelegateInvokeMethod?.ReturnType
            ?? handler.Targets[0].ReturnType;   // a handler with services is passed as a Delegate
        bool Fits(ITypeSymbol type, IOperation? value = null) =>
            declared.Any(result => MayBe(type, result, code.Compilation) || Widens(type, value, result));
        void Report(SyntaxNode at, string problem) =>
            findings.Add(WrongType(at, handler.Message!, declared[0], problem));

        if (returned.SpecialType == SpecialType.System_Void)
        {
            Report(argument.Value.Syntax, "its handler returns nothing");
        }
        else if (!Fits(returned))
        {
            Report(argument.Value.Syntax, $"its handler is registered with '{Display(returned)}'");
        }
        else if (returned.SpecialType == SpecialType.System_Object)
        {
            // The compiler has accepted any result.
            foreach (var result in results)
            {
                if (result.Type is { } type && !Fits(type, result))
                    Report(result.Syntax, $"its handler returns '{Display(type)}'");
                else if (result.ConstantValue is { HasValue: true, Value: null } && declared.All(IsNeverNull))
                    Report(result.Syntax, "its handler returns null");
            }

            // A method of another assembly has no body to look at.
            foreach (var target in handler.Targets.Where(target => !code.HasBody(target) && !Fits(target.ReturnType)))
                Report(argument.Value.Syntax, $"its handler returns '{Display(target.ReturnType)}'");
        }
    }

    // The library converts a numeric result if that is lossless, which C#'s implicit conversions guarantee.
    bool Widens(ITypeSymbol actual, IOperation? value, ITypeSymbol declared) =>
        actual.IsNumber() && declared.IsNumber()
        && (code.Compilation.ClassifyConversion(actual, declared).IsImplicit
            || value?.Syntax is ExpressionSyntax expression
            && value.SemanticModel.ClassifyConversion(expression, declared).IsImplicit);

    // Reports a lambda that returns the state it assigns. Numbers, strings and single rows are plausible results.
    void CheckAssignment(Handler handler, IArgumentOperation argument)
    {
        if (argument.Value is not IDelegateCreationOperation { Target: IAnonymousFunctionOperation lambda }
            || lambda.Syntax is not LambdaExpressionSyntax { ExpressionBody: { } body } syntax
            || code.ReturnsOf(lambda.Symbol).FirstOrDefault()?.Unconverted()
                is not IAssignmentOperation { Target: { Type: { } type } target }
            || target.Variable() is null || type.IsString()
            || type.IsValueType && type.Name != nameof(ImmutableArray)) return;

        var head = syntax.ToString().Substring(0, body.SpanStart - syntax.SpanStart);
        findings.Add(Rules.StateReturned, handler, syntax, target.Syntax.ToString(),
            new Fix("Return no result", $"{head}{{ {body}; }}"));
    }

    static bool NamesResultType(IInvocationOperation registration) =>
        registration is { TargetMethod.Arity: 2, Syntax: InvocationExpressionSyntax { Expression: var name } }
        && name.DescendantNodesAndSelf().OfType<GenericNameSyntax>().Any();

    // Whether a result may be of the wanted type. The client does not convert it: an int is not a long.
    static bool MayBe(ITypeSymbol actual, ITypeSymbol wanted, Compilation compilation) =>
        IsOpen(actual) || IsOpen(wanted)
        || compilation.ClassifyConversion(actual.WithoutNullable()!, wanted.WithoutNullable()!)
            is { IsIdentity: true } or { IsReference: true } or { IsBoxing: true } or { IsUnboxing: true };

    static bool IsOpen(ITypeSymbol type) => type switch
    {
        { TypeKind: TypeKind.TypeParameter or TypeKind.Error or TypeKind.Dynamic } => true,
        IArrayTypeSymbol array => IsOpen(array.ElementType),
        _ => type is INamedTypeSymbol named && named.TypeArguments.Any(IsOpen),
    };

    static bool IsNeverNull(ITypeSymbol type) => type.IsValueType && type.Is(type.WithoutNullable());

    static Diagnostic WrongType(SyntaxNode at, ITypeSymbol message, ITypeSymbol declared, string problem,
        Fix? fix = null) =>
        Diagnostic.Create(Rules.ResultType, at.GetLocation(), fix?.Properties, Display(message), Display(declared),
            problem);

    static string Display(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat);
}
