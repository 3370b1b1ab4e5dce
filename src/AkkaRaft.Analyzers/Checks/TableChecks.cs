using AkkaRaft.Analyzers.Flow;

namespace AkkaRaft.Analyzers.Checks;

/// <summary>
/// For a state machine with tables: reports state changes that are not stored in a table, and table writes outside
/// command handlers.
/// </summary>
internal sealed class TableChecks(SourceCode code, Mutations mutations, Findings findings)
{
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

        foreach (var mutation in mutations.Of(site.Operation))
        {
            var origins = mutation.Object is null ? [mutation.Subject] : mutations.OriginsOf(mutation.Object).ToList();
            var subject = mutation.Subject.Syntax.ToString();
            if (origins.Find(origin => origin.Type.IsTableOrCell()) is { } table)
            {
                if (table != origins[0] && !IsWrittenBack(site, origins, table))
                    findings.Add(Rules.ChangeNotStored, site, subject);
            }
            else if ((IsCopy(origins[0]) ? site.Outlives(origins[0]) : origins.Any(site.Outlives))
                && !SnapshotsFields(site.Handler))
            {
                findings.Add(Rules.StateOutsideTables, site, subject);
            }
        }
    }

    static bool IsCopy(IOperation changed) => changed is ILocalReferenceOperation { Type.IsValueType: true };

    // Whether the machine also snapshots its fields, as it does while it migrates from fields to tables.
    bool SnapshotsFields(Handler handler) =>
        handler.Machine.Supertypes().OfType<INamedTypeSymbol>().Where(code.Declares).SelectMany(code.OperationsOf)
            .Any(operation => operation is IInvocationOperation { TargetMethod: { Name: "Snapshot" } method }
                && method.ContainingType.FullName() is Library.Machine or Library.TableMachine);

    bool IsWrittenBack(Site site, List<IOperation> origins, IOperation table)
    {
        var change = site.Operation;
        // If a method changes the value and returns it, writing it back is up to the caller.
        if (change is IInvocationOperation { Parent: not IExpressionStatementOperation }
            && change.Type.Is(origins[0].Type) && PassesOn(change, site.Handler)) return true;

        // Tables are told apart by their types, which a range shares with its table.
        var types = ((INamedTypeSymbol)table.Type!).TypeArguments;
        bool WritesTable(IOperation operation) => operation.WrittenTable()?.Type is INamedTypeSymbol written
            && written.TypeArguments.SequenceEqual(types, (a, b) => a.Is(b));
        if (SourceCode.CalleesOf(change).SelectMany(code.BodiesOf).SelectMany(code.WithCallees).Any(WritesTable))
            return true;

        // Any later use of the whole value may store it. A use of a part counts only in a write to that table.
        return origins.OfType<ILocalReferenceOperation>().Where(origin => !origin.Type.IsTableOrCell())
            .SelectMany(origin => code.UsesOf(origin.Local))
            .Where(use => use.Syntax.SpanStart >= change.Syntax.Span.End || use.Owner() is var owner
                && !owner.Is(change.Owner()))
            .Any(use => PassesOn(use, site.Handler) || use.Ancestors().Any(ancestor =>
                WritesTable(ancestor is IAssignmentOperation assignment ? assignment.Target : ancestor)));
    }

    static bool PassesOn(IOperation use, Handler handler)
    {
        var user = use.Ancestors().First(ancestor => ancestor is not IConversionOperation);
        return user switch
        {
            IReturnOperation => !handler.Targets.Any(target => target.OriginalDefinition.Is(use.Owner())),
            IIsPatternOperation or IBinaryOperation or IConditionalAccessOperation => false,
            _ => !Logging.IsInLogCall(use) && user.Receiver() != use,
        };
    }
}
