namespace AkkaRaft.Analyzers.Flow;

/// <summary>Indexes the values assigned to each variable, and its reads, regardless of control flow.</summary>
internal sealed class VariableIndex
{
    readonly Dictionary<ISymbol, ImmutableList<IOperation>> _values = new(SymbolEqualityComparer.Default);
    readonly Dictionary<ISymbol, ImmutableList<IOperation>> _uses = new(SymbolEqualityComparer.Default);

    /// <summary>The values assigned to it: for a loop variable the loop, for an out argument the call.</summary>
    public IReadOnlyList<IOperation> ValuesOf(ISymbol variable) => Get(_values, variable);

    public IReadOnlyList<IOperation> UsesOf(ISymbol variable) => Get(_uses, variable);

    public void Add(IOperation operation)
    {
        if (operation.Variable() is { } used && !operation.IsOnlyWritten()) Add(_uses, used, operation);
        foreach (var (variable, value) in Assignments(operation))
        {
            if (variable is not null && value is not null) Add(_values, variable, value);
        }
    }

    static IEnumerable<(ISymbol?, IOperation?)> Assignments(IOperation operation) => operation switch
    {
        IVariableDeclaratorOperation local => [(local.Symbol, local.Initializer?.Value)],
        IFieldInitializerOperation field => [(field.InitializedFields.FirstOrDefault(), field.Value)],
        IPropertyInitializerOperation property => [(property.InitializedProperties.FirstOrDefault(), property.Value)],
        ISimpleAssignmentOperation assignment => [(assignment.Target.Variable(), assignment.Value)],
        ICoalesceAssignmentOperation assignment => [(assignment.Target.Variable(), assignment.Value)],
        IArgumentOperation { Parameter.RefKind: RefKind.Out } output => [(output.Value.Variable(), output.Parent)],
        IArgumentOperation argument => [(argument.Parameter?.OriginalDefinition, argument.Value)],
        IForEachLoopOperation loop => loop.Locals.Select(local => ((ISymbol?)local, (IOperation?)loop)),
        IDeclarationPatternOperation pattern => [(pattern.DeclaredSymbol, InputOf(pattern))],
        IRecursivePatternOperation pattern => [(pattern.DeclaredSymbol, InputOf(pattern))],
        _ => [],
    };

    static IOperation? InputOf(IPatternOperation pattern) => pattern.Ancestors().Select(ancestor => ancestor switch
    {
        IIsPatternOperation test => test.Value,
        ISwitchExpressionOperation choice => choice.Value,
        ISwitchOperation choice => choice.Value,
        _ => null,
    }).FirstOrDefault(input => input is not null);

    static ImmutableList<IOperation> Get(Dictionary<ISymbol, ImmutableList<IOperation>> index, ISymbol variable) =>
        index.TryGetValue(variable, out var known) ? known : [];

    static void Add(Dictionary<ISymbol, ImmutableList<IOperation>> index, ISymbol variable, IOperation operation) =>
        index[variable] = Get(index, variable).Add(operation);
}
