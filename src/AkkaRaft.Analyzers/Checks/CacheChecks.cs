using AkkaRaft.Analyzers.Flow;

namespace AkkaRaft.Analyzers.Checks;

/// <summary>
/// Reports the use of what only one node has in memory: a cache, or a field that a query or OnMessage fills. A
/// deterministic handler must not read it. A transactional machine may, unless it holds rows: handlers run only on the
/// leader, so nothing invalidates it on the other nodes.
/// </summary>
internal sealed class CacheChecks(SourceCode code, Mutations mutations, Logging logging, Findings findings)
{
    readonly List<Fill> _fills = [];

    /// <summary>Records what a query or OnMessage changes. Call it for all sites before the first check.</summary>
    public void Collect(Site site)
    {
        if (site.Handler.Kind == HandlerKind.Command || site.Reach == Reach.Setup) return;
        var change = site.Operation;
        foreach (var mutation in mutations.Of(change))
        {
            var origins = OriginsOf(mutation);
            if (origins.Exists(origin => origin.Type.IsTableOrCell())
                || origins.Find(origin => IsLongLived(origin, site)).Variable() is not { } holder) continue;
            var stored = change.Parent is IAssignmentOperation assignment && change.IsWritten()
                ? [assignment.Value]
                : change.Arguments().Select(argument => argument.Value);
            _fills.Add(new Fill(change, holder, [.. ChangedBy(change, mutation)], stored.Any(ComesFromTable)));
        }
    }

    /// <summary>Checks all sites of one handler.</summary>
    public void Check(Handler handler, IReadOnlyList<Site> sites)
    {
        var isDeterministic = handler.IsDeterministic;
        if (!isDeterministic && handler.TransactionalSince is null) return;
        var rule = isDeterministic ? Rules.LocalCache : Rules.CachedRows;

        // If a command handler fills it too, that is memoization, or is reported as state outside tables.
        var fills = _fills.Where(fill => (isDeterministic || fill.HoldsRows) && handler.Kind != HandlerKind.Message
            && (handler.Kind == HandlerKind.Query || sites.All(site => site.Operation != fill.Change))
            && sites.Any(site => fill.Changed.Any(site.Operation.Variable().Is) && IsRead(site.Operation))).ToList();
        // A handler that fills the cache itself may only memoize what every replica would compute alike.
        var mayMemoize = sites.Any(site => site.Operation is IInvocationOperation call
            && IsCache(call.Receiver()?.Type) && StoredBy(call).Any());
        foreach (var site in sites.Where(site => site.Reach != Reach.Setup))
        {
            var operation = site.Operation;
            bool isFound, isCertain;
            if (operation is IInvocationOperation call && IsCache(call.Receiver()?.Type))
            {
                var storesRows = StoredBy(call).Any(ComesFromTable);
                isFound = isDeterministic ? IsRead(call.Receiver()!) : storesRows || NamesRowType(call, handler);
                isCertain = storesRows || (isDeterministic && !mayMemoize);
            }
            else
            {
                isFound = isCertain = fills.Exists(fill => fill.Holder.Is(operation.Variable())) && IsRead(operation);
            }

            if (isFound && !logging.IsOnlyLogged(operation)) findings.Add(rule, site, certain: isCertain);
        }
    }

    static IEnumerable<IOperation> StoredBy(IInvocationOperation call) => call.Arguments
        .Where(argument => argument.Parameter is { Name: "value" or "factory", RefKind: RefKind.None })
        .Select(argument => argument.Value);

    static bool IsCache(ITypeSymbol? type) => type.Supertypes().Any(supertype => supertype.FullName()
        is "Microsoft.Extensions.Caching.Memory.IMemoryCache" or "System.Runtime.Caching.ObjectCache"
        or "Microsoft.Extensions.Caching.Distributed.IDistributedCache");

    static bool IsLongLived(IOperation operation, Site site) => operation.Variable() is not null
        && (site.Outlives(operation)
            || operation.Receiver() is IInstanceReferenceOperation self && site.Outlives(self));

    // False for an assignment to the variable or to an element, and for a statement that only adds or removes.
    static bool IsRead(IOperation variable)
    {
        var user = variable.Ancestors()
            .FirstOrDefault(next => next is not (IConversionOperation or IArgumentOperation));
        if (variable.IsWritten() || user is null || user.Receiver() != variable) return !variable.IsWritten();
        return !user.IsWritten() && !(user is IInvocationOperation { Parent: IExpressionStatementOperation } call
            && (Mutations.ChangesCollection(call) || IsCache(variable.Type))
            && call.Arguments.All(argument => argument.Parameter?.RefKind != RefKind.Out));
    }

    List<IOperation> OriginsOf(Mutation mutation) =>
        [mutation.Subject, .. mutation.Object is null ? [] : mutations.OriginsOf(mutation.Object)];

    // The innermost variables that change, so that a counter in a state object does not taint its other members.
    IEnumerable<ISymbol> ChangedBy(IOperation change, Mutation mutation) =>
        SourceCode.CalleesOf(change).SelectMany(code.BodiesOf).SelectMany(code.WithCallees).SelectMany(mutations.Of)
            .DefaultIfEmpty(mutation)
            .Select(inner => OriginsOf(inner).Select(origin => origin.Variable()).OfType<ISymbol>()
                .OrderBy(variable => variable is ILocalSymbol).FirstOrDefault())
            .OfType<ISymbol>();

    bool NamesRowType(IInvocationOperation call, Handler handler) =>
        call.TargetMethod.TypeArguments.Any(cached => !cached.IsIn("System")
            && code.OperationsOf(handler.Machine).Any(operation => cached.Is(operation.Type.RowType())));

    // The arguments of calls are not followed: a rate that is looked up by a row's currency is not a row.
    bool ComesFromTable(IOperation value) => Graph.Reachable([value], part => part switch
    {
        ILocalReferenceOperation or IParameterReferenceOperation { Type.SpecialType: SpecialType.None } =>
            code.ValuesOf(part.Variable()!),
        IForEachLoopOperation loop => [loop.Collection],
        IDelegateCreationOperation => code.TargetsOf(part).SelectMany(code.ReturnsOf),
        IConditionalOperation or ISwitchExpressionOperation => part.Alternatives(),
        _ when part is IInvocationOperation or IMemberReferenceOperation =>
            SourceCode.CalleesOf(part).SelectMany(code.ReturnsOf).Append(part.Receiver()).OfType<IOperation>(),
        _ => part.ChildOperations,
    }).Any(part => part.Type.IsTableOrCell());

    /// <param name="Holder">The machine's field, or the static or captured variable, that leads to the change.</param>
    /// <param name="Changed">The holder itself, or members of its object.</param>
    sealed record Fill(IOperation Change, ISymbol Holder, IReadOnlyList<ISymbol> Changed, bool HoldsRows);
}
