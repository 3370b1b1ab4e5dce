namespace AkkaRaft.Analyzers.Flow;

/// <summary>Recognizes values that end in a log, a metric or an exception. They may differ between replicas.</summary>
internal sealed class Logging(SourceCode code)
{
    static readonly string[] Sinks =
    [
        "Akka.Event.ILoggingAdapter", "Akka.Event.LoggingExtensions", "Microsoft.Extensions.Logging", "Serilog", "NLog",
        "log4net", "System.Console.Write", "System.Console.WriteLine", "System.Diagnostics.Debug",
        "System.Diagnostics.Trace", "System.Diagnostics.Metrics", "System.Diagnostics.Activity",
        "System.Diagnostics.ActivitySource", "System.Diagnostics.Tracing",
    ];

    /// <summary>Whether the operation is part of a logging call or of a throw.</summary>
    public static bool IsInLogCall(IOperation operation) => IsSink(operation) || IsSink(Outermost(operation).Parent);

    /// <summary>Whether the value ends only in logging calls or throws, also through locals and parameters.</summary>
    public bool IsOnlyLogged(IOperation operation)
    {
        var uses = Graph.Reachable([operation], use => IsInLogCall(use) ? [] : NextUses(use));
        return uses.All(use => IsInLogCall(use) || NextUses(use).Count > 0) && uses.Any(IsInLogCall);
    }

    IReadOnlyList<IOperation> NextUses(IOperation use)
    {
        var value = Outermost(use);
        ISymbol? variable = value.AssignedLocal()
            ?? (ISymbol?)(value as IArgumentOperation)?.Parameter?.OriginalDefinition;
        return variable is null ? [] : code.UsesOf(variable);
    }

    // The largest expression around the operation that only computes a value from it.
    static IOperation Outermost(IOperation operation)
    {
        while (operation.Parent is { } parent && !IsSink(parent) && OnlyComputes(parent, operation)) operation = parent;
        return operation;
    }

    static bool OnlyComputes(IOperation parent, IOperation child) => parent switch
    {
        IArgumentOperation or IArrayInitializerOperation or IInterpolatedStringContentOperation => true,
        IInterpolatedStringAdditionOperation => true,
        IAssignmentOperation => false,
        IInvocationOperation call => parent.Type?.SpecialType != SpecialType.System_Void
            && !Mutations.ChangesCollection(call)
            && (child is not IArgumentOperation || call.TargetMethod.ContainingType.IsIn("System")),
        _ => parent.Type is not null,
    } || parent.Parent is IInterpolatedStringAppendOperation;

    static bool IsSink(IOperation? operation)
    {
        if (operation is IThrowOperation) return true;
        if (operation is not IInvocationOperation { TargetMethod: var method } call) return false;
        var name = method.FullName() + ".";
        return Sinks.Any(sink => name.StartsWith(sink + ".", StringComparison.Ordinal))
            || call.Instance.Member()?.ContainingType.FullName() == "System.Console"
                && method.Name is "Write" or "WriteLine"
            || method.GetAttributes().Any(attribute => attribute.AttributeClass?.Name == "LoggerMessageAttribute");
    }
}
