using AkkaRaft.Analyzers.Flow;

namespace AkkaRaft.Analyzers.Checks;

/// <summary>
/// Reports the changes of state outside tables. Such a change surely loses data if a handler depends on the changed
/// variable. A statistic, a memoized value and a scratch buffer are harmless, so what looks like one gets a warning.
/// </summary>
internal sealed class FieldChecks(SourceCode code, Logging logging, Findings findings)
{
    readonly List<(Site Site, string Subject, ISymbol? Variable)> _changes = [];

    // The mentions of a variable that only serve to change it, as in the statement "_count++;".
    readonly HashSet<IOperation> _onlyChanged = [];

    /// <summary>Records a change of an object with these <paramref name="origins"/>.</summary>
    public void Add(Site site, Mutation mutation, IReadOnlyList<IOperation> origins)
    {
        List<IOperation> mentions = [mutation.Subject, .. origins];
        var change = site.Operation is IInvocationOperation ? site.Operation : site.Operation.Parent!;
        if (change.Parent is IExpressionStatementOperation) _onlyChanged.UnionWith(mentions);
        var variable = mentions.Select(mention => mention.Variable()).OfType<ISymbol>().Where(code.Declares)
            .OrderBy(found => found is ILocalSymbol).FirstOrDefault();
        var isScratch = mutation.Subject.Type.FullName() == "System.Text.StringBuilder";
        _changes.Add((site, mutation.Subject.Syntax.ToString(),
            isScratch || Memoizes(change, variable) ? null : variable));
    }

    /// <summary>Call it after all changes are known, with the sites of all handlers.</summary>
    public void Report(IEnumerable<Site> sites)
    {
        var uses = sites.Where(site => site.Handler.Kind != HandlerKind.Message && site.Reach != Reach.Setup)
            .Select(site => site.Operation)
            .ToLookup(operation => operation.Variable(), SymbolEqualityComparer.Default);
        foreach (var (site, subject, variable) in _changes)
            findings.Add(Rules.StateOutsideTables, site, subject,
                certain: variable is not null && uses[variable].Any(IsRead));
    }

    static bool Memoizes(IOperation change, ISymbol? variable) =>
        change is ICoalesceAssignmentOperation or IInvocationOperation { TargetMethod.Name: "GetOrAdd" }
        || change.Ancestors().Any(around => around is IConditionalOperation
        {
            Condition: IUnaryOperation { Operand: IInvocationOperation { TargetMethod.Name: "TryGetValue" } lookup },
        } && lookup.Receiver().Variable().Is(variable));

    bool IsRead(IOperation use) => !use.IsOnlyWritten() && !_onlyChanged.Contains(use) && !logging.IsOnlyLogged(use);
}
