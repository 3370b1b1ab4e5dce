using System.Diagnostics.CodeAnalysis;

namespace AkkaRaft.Analyzers.Flow;

/// <summary>Looks up the analyzed project's code: method bodies, and the values and uses of variables.</summary>
internal sealed class SourceCode(Compilation compilation, CancellationToken stop)
{
    readonly Dictionary<SyntaxTree, SemanticModel> _models = [];
    readonly Dictionary<ISymbol, IReadOnlyList<IOperation>> _operations = new(SymbolEqualityComparer.Default);
    readonly Dictionary<ISymbol, IReadOnlyList<IMethodSymbol>> _overrides = new(SymbolEqualityComparer.Default);
    readonly VariableIndex _variables = new();

    public Compilation Compilation => compilation;

    public IReadOnlyList<INamedTypeSymbol> Types { get; } = [.. TypesIn(compilation.Assembly.GlobalNamespace)];

    public bool Declares(ISymbol symbol) => symbol.ContainingAssembly.Is(compilation.Assembly);

    /// <summary>All operations in the members of a type.</summary>
    public IReadOnlyList<IOperation> OperationsOf(INamedTypeSymbol type)
    {
        type = type.OriginalDefinition;
        if (_operations.TryGetValue(type, out var known)) return known;
        var operations = type.GetMembers().SelectMany(BodiesOf).SelectMany(body => body.DescendantsAndSelf()).ToList();
        foreach (var operation in operations) _variables.Add(operation);
        return _operations[type] = operations;
    }

    /// <summary>All operations in the methods that run as part of the site's handler.</summary>
    public IEnumerable<IOperation> OperationsOf(Site site) =>
        site.Methods.SelectMany(BodiesOf).SelectMany(body => body.Descendants());

    /// <summary>The body of a method or the initializer of a field or property; none for other assemblies.</summary>
    public IEnumerable<IOperation> BodiesOf(ISymbol? member)
    {
        if (member is null or ITypeSymbol || !Declares(member)) return [];
        if (member is IMethodSymbol method)
        {
            method = (method.ReducedFrom ?? method).OriginalDefinition;
            member = method.PartialImplementationPart ?? method;
        }

        return member.OriginalDefinition.DeclaringSyntaxReferences
            .Select(reference => reference.GetSyntax(stop) switch
            {
                VariableDeclaratorSyntax field => field.Initializer,
                PropertyDeclarationSyntax property => property.Initializer,
                var other => other,
            })
            .Select(syntax => syntax is null ? null : ModelOf(syntax.SyntaxTree).GetOperation(syntax, stop))
            .OfType<IOperation>();
    }

    public bool HasBody(IMethodSymbol? method) => BodiesOf(method).Any();

    /// <summary>The values that a method returns, without those of its lambdas.</summary>
    public IEnumerable<IOperation> ReturnsOf(IMethodSymbol? method) =>
        from body in BodiesOf(method)
        from exit in body.Descendants().OfType<IReturnOperation>()
        where exit is { Kind: OperationKind.Return, ReturnedValue: not null }
        where !exit.Ancestors().TakeWhile(ancestor => ancestor != body)
            .Any(ancestor => ancestor is IAnonymousFunctionOperation or ILocalFunctionOperation)
        select exit.ReturnedValue;

    /// <summary>What the variable's own type, or a state machine, assigns or passes to it.</summary>
    public IReadOnlyList<IOperation> ValuesOf(ISymbol variable) => IndexOf(variable).ValuesOf(variable);

    public IReadOnlyList<IOperation> UsesOf(ISymbol variable) => IndexOf(variable).UsesOf(variable);

    /// <summary>The methods and lambdas that an expression of a delegate type may stand for.</summary>
    public IEnumerable<IMethodSymbol> TargetsOf(IOperation expression) =>
        Graph.Reachable([expression], operation => operation switch
        {
            IDelegateCreationOperation creation => [creation.Target],
            IInvocationOperation factory => ReturnsOf(factory.TargetMethod),
            IPropertyReferenceOperation { Property.GetMethod: var getter } when HasBody(getter) => ReturnsOf(getter),
            _ => operation.Variable() is { } variable ? ValuesOf(variable) : operation.Alternatives(),
        })
        .Select(operation =>
            (operation as IAnonymousFunctionOperation)?.Symbol ?? (operation as IMethodReferenceOperation)?.Method)
        .OfType<IMethodSymbol>();

    /// <summary>The methods that the operation runs, as far as its static types tell.</summary>
    public static IEnumerable<IMethodSymbol> CalleesOf(IOperation operation)
    {
        IMethodSymbol?[] callees = operation switch
        {
            IPropertyReferenceOperation { Property: var property } =>
            [
                operation.IsOnlyWritten() ? null : property.GetMethod,
                operation.IsWritten() ? property.SetMethod : null,
            ],
            IBinaryOperation binary => [binary.OperatorMethod],
            IUnaryOperation unary => [unary.OperatorMethod],
            ICompoundAssignmentOperation compound => [compound.OperatorMethod],
            IIncrementOrDecrementOperation step => [step.OperatorMethod],
            IConversionOperation conversion => [conversion.OperatorMethod],
            _ => [operation.Member() as IMethodSymbol],
        };
        return callees.OfType<IMethodSymbol>();
    }

    /// <summary>The operations, and those of all methods of the project that they call.</summary>
    public IEnumerable<IOperation> WithCallees(IOperation start) =>
        Graph.Reachable([start], body => body.DescendantsAndSelf().SelectMany(CalleesOf).SelectMany(BodiesOf))
            .SelectMany(body => body.DescendantsAndSelf());

    /// <summary>The project's overrides or implementations of one of its own virtual or interface methods.</summary>
    public IReadOnlyList<IMethodSymbol> OverridesOf(IMethodSymbol method)
    {
        if (!Declares(method) || !(method.IsVirtual || method.IsAbstract || method.IsOverride)) return [];
        method = method.OriginalDefinition;
        if (_overrides.TryGetValue(method, out var known)) return known;
        var implementations =
            from type in Types
            from implemented in type.AllInterfaces
            where implemented.OriginalDefinition.Is(method.ContainingType)
            from member in implemented.GetMembers(method.Name)
            where member.OriginalDefinition.Is(method)
            select type.FindImplementationForInterfaceMember(member);
        var overrides = Types.SelectMany(type => type.GetMembers(method.Name)).OfType<IMethodSymbol>()
            .Where(other => other.OverriddenMethod?.OriginalDefinition.Is(method) == true);
        return _overrides[method] = [.. implementations.OfType<IMethodSymbol>(), .. overrides];
    }

    VariableIndex IndexOf(ISymbol variable)
    {
        if (variable.ContainingType is { } type && Declares(type)) OperationsOf(type);
        return _variables;
    }

    [SuppressMessage("MicrosoftCodeAnalysisCorrectness", "RS1030",
        Justification = "Calls lead into other files. Only the types that handlers reach are bound, each once.")]
    SemanticModel ModelOf(SyntaxTree tree) =>
        _models.TryGetValue(tree, out var model) ? model : _models[tree] = compilation.GetSemanticModel(tree);

    static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceSymbol root) =>
        Graph.Reachable<INamespaceOrTypeSymbol>([root], container => container is INamespaceSymbol space
            ? space.GetMembers()
            : container.GetTypeMembers()).OfType<INamedTypeSymbol>();
}
