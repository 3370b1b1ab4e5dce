using AkkaRaft.Analyzers.Flow;

namespace AkkaRaft.Analyzers.Checks;

/// <summary>
/// For a state machine with tables: reports state changes that are not stored in a table, and table writes outside
/// command handlers.
/// </summary>
internal sealed class TableChecks(SourceCode code, Mutations mutations, FieldChecks fields, Findings findings)
{
    readonly WriteBackChecks _writeBacks = new(code, mutations, findings);
    readonly RowAccesses _rows = new(code, mutations);

    /// <summary>Reports a method-group handler, such as <c>state.Put</c>, that mutates state outside tables.</summary>
    public void CheckMethodGroup(Handler handler)
    {
        if (handler is { HasTables: true, Kind: HandlerKind.Command }
            && handler.Argument?.Value is IDelegateCreationOperation
            {
                Target: IMethodReferenceOperation { Instance: { } state } group,
            }
            && mutations.ChangesReceiver(group.Method) && !SnapshotsFields(handler))
            findings.Add(Rules.StateOutsideTables, handler, group.Syntax, state.Syntax.ToString());
    }

    public void Check(Site site)
    {
        if (!site.Handler.HasTables || site.Reach == Reach.Setup) return;
        if (site.Handler.Kind != HandlerKind.Command)
        {
            if (site.Operation.WrittenTable() is { } table)
                findings.Add(Rules.WriteOutsideCommand, site, table.Syntax.ToString());
            return;
        }

        _writeBacks.CheckCopy(site);
        foreach (var mutation in mutations.Of(site.Operation))
        {
            var origins = mutation.Object is null ? [mutation.Subject] : mutations.OriginsOf(mutation.Object).ToList();
            var subject = mutation.Subject.Syntax.ToString();
            if (origins.Find(origin => origin.Type.IsTableOrCell()) is { } table)
            {
                if (table != origins[0]) _writeBacks.CheckChange(site, subject, origins, table);
            }
            else if (mutation.Object is not null
                && WriteBackChecks.TableThatStored(site.Operation, origins) is { } stored)
            {
                _writeBacks.CheckChange(site, subject, origins, stored);
            }
            else if ((IsCopy(origins[0]) ? site.Outlives(origins[0]) : origins.Any(site.Outlives))
                && !SnapshotsFields(site.Handler) && !AsksService(site, origins)
                && !origins.Exists(origin => _rows.GivesTrackedRow(origin, site)))
            {
                fields.Add(site, mutation, origins);
            }
        }
    }

    static bool IsCopy(IOperation changed) => changed is ILocalReferenceOperation { Type.IsValueType: true };

    // An injected service, such as a generator of ids, may change itself while it answers a transactional handler.
    bool AsksService(Site site, List<IOperation> origins) =>
        site is { Handler.IsTransactional: true, Operation: IInvocationOperation call }
        && call.Parent is not IExpressionStatementOperation && !Mutations.ChangesCollection(call)
        && origins[0] == call.Receiver() && origins[0].Variable() is { } service
        && code.ValuesOf(service).Select(value => value.Unconverted().Variable()).Append(service).Any(variable =>
            variable is IParameterSymbol { ContainingSymbol: IMethodSymbol { MethodKind: MethodKind.Constructor } });

    // Whether the machine also snapshots its fields, as it does while it migrates from fields to tables.
    bool SnapshotsFields(Handler handler) => !handler.IsTransactional
        && handler.Machine.Supertypes().OfType<INamedTypeSymbol>().Where(code.Declares).SelectMany(code.OperationsOf)
            .Any(operation => operation is IInvocationOperation { TargetMethod: { Name: "Snapshot" } method }
                && method.ContainingType.FullName() is Library.Machine or Library.TableMachine);
}
