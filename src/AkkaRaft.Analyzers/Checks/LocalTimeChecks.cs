using AkkaRaft.Analyzers.Flow;

namespace AkkaRaft.Analyzers.Checks;

/// <summary>Reports a local <c>DateTime</c> that a transactional handler puts into a table or an object.</summary>
internal sealed class LocalTimeChecks(SourceCode code, Findings findings)
{
    public void Check(Site site)
    {
        if (site.Operation.Member().FullName() is "System.DateTime.Now" or "System.DateTime.Today"
                or "System.DateTime.ToLocalTime" or "System.DateTimeOffset.LocalDateTime"
            && Graph.Reachable([site.Operation], NextValues).Any(IsStored))
            findings.Add(Rules.LocalTime, site);
    }

    static bool IsTime(ITypeSymbol? type) => type.WithoutNullable()?.SpecialType == SpecialType.System_DateTime;

    static bool IsStored(IOperation time) => time.Parent switch
    {
        IAssignmentOperation { Target: IMemberReferenceOperation or IArrayElementReferenceOperation } => true,
        IFieldInitializerOperation or IPropertyInitializerOperation => true,
        IArgumentOperation { Parent: IObjectCreationOperation creation } => !creation.Type.IsIn("System"),
        IArgumentOperation { Parent: IInvocationOperation call } =>
            call.WrittenTable() is not null || Mutations.ChangesCollection(call),
        _ => false,
    };

    // The expressions that get the value, or one that is computed from it and is still local.
    IEnumerable<IOperation> NextValues(IOperation time) => time.Parent switch
    {
        _ when time.AssignedLocal() is { } local => code.UsesOf(local),
        IArgumentOperation { Parent: IInvocationOperation call, Parameter: { } parameter }
            when code.HasBody(call.TargetMethod) => code.UsesOf(parameter.OriginalDefinition),
        { } parent when IsTime(parent.Type) && parent.Member()?.Name != "ToUniversalTime" => [parent],
        _ => [],
    };
}
