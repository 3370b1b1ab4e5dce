using AkkaRaft.Analyzers.Flow;

namespace AkkaRaft.Analyzers.Checks;

/// <summary>
/// Reports the changes of state outside tables. Such a change loses data if a handler depends on the changed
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
            variable is null || isScratch || Memoization.Fills(change, variable) ? null : variable));
    }

    /// <summary>Call it after all changes are known, with the sites of all handlers.</summary>
    public void Report(IEnumerable<Site> sites)
    {
        var operations = sites.Where(site => site.Handler.Kind != HandlerKind.Message && site.Reach != Reach.Setup)
            .Select(site => site.Operation).ToList();
        var uses = operations.ToLookup(operation => operation.Variable(), SymbolEqualityComparer.Default);
        var calls = operations.OfType<IInvocationOperation>()
            .ToLookup<IInvocationOperation, ISymbol?>(call => call.TargetMethod.OriginalDefinition,
                SymbolEqualityComparer.Default);
        foreach (var (site, subject, variable) in _changes)
            findings.Add(Rules.StateOutsideTables, site, subject,
                certain: variable is not null && uses[variable].Any(use => IsRead(use) && !SeesOnlyScratch(use)));

        // The handler has cleared the collection before this use, or before each call of the method that contains it.
        bool SeesOnlyScratch(IOperation use)
        {
            var clearings = uses[use.Variable()]
                .Where(other => other.Parent is IInvocationOperation { TargetMethod.Name: "Clear" })
                .Select(other => other.Parent!.Parent).ToList();
            if (clearings.Count == 0) return false;
            var callers = calls[use.Owner()].ToList();
            return clearings.Contains(use.Parent!.Parent) || FollowsClearing(use)
                || (callers.Count > 0 && callers.TrueForAll(FollowsClearing));

            bool FollowsClearing(IOperation operation) => operation.EarlierStatements().Any(clearings.Contains);
        }
    }

    bool IsRead(IOperation use) => !use.IsOnlyWritten() && !_onlyChanged.Contains(use) && !logging.IsOnlyLogged(use);
}
