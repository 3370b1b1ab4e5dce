namespace AkkaRaft.Analyzers.Flow;

/// <summary>How a handler gets to an operation, from the most to the least certain.</summary>
internal enum Reach
{
    Direct,

    /// <summary>Through a virtual call, which may have another target at run time.</summary>
    Virtual,

    /// <summary>The operation runs before the handler, and initializes a variable that the handler reads.</summary>
    Setup,
}

/// <summary>A Roslyn operation that a state machine's handler depends on; the checks inspect each one.</summary>
/// <param name="Methods">The methods that run as part of the handler.</param>
internal sealed record Site(Handler Handler, IOperation Operation, Reach Reach, ISet<ISymbol> Methods)
{
    /// <summary>Whether the operation names the state machine or a variable that outlives a handler call.</summary>
    public bool Outlives(IOperation operation) => operation switch
    {
        IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance } =>
            operation.Type.IsMachine(),
        _ => operation.Variable() switch
        {
            { } parameter when parameter.IsPrimaryConstructorParameter() => parameter.ContainingType.IsMachine(),
            { Kind: SymbolKind.Local or SymbolKind.Parameter } variable =>
                !variable.AndEnclosingMethods().Any(Methods.Contains),
            { IsStatic: true } member => member.ContainingAssembly.Is(Handler.Machine.ContainingAssembly),
            _ => false,
        },
    };
}
