using AkkaRaft.Analyzers.Flow;

namespace AkkaRaft.Analyzers.Checks;

/// <summary>Reports a value from a table or cell that a command handler changes and does not write back.</summary>
internal sealed class WriteBackChecks(SourceCode code, Mutations mutations, Findings findings)
{
    readonly RowAccesses _rows = new(code, mutations);

    /// <summary>Checks a change of an object whose <paramref name="origins"/> lead to the table.</summary>
    public void CheckChange(Site site, string subject, List<IOperation> origins, IOperation table)
    {
        if (_rows.NeedsNoWriteBack(table, site) || IsWrittenBack(site, origins, table)) return;
        if (site.Handler.HasIdentityMap && IsReadAgainAndWritten(site, origins)) return;
        findings.Add(Rules.ChangeNotStored, site, subject, certain: !IsDoubtful(site, origins, table));
    }

    /// <summary>
    /// Checks a row's <c>with</c> copy. It may be meant only as a message or a result, so it is reported only if the
    /// handler never writes the table, and only as a warning.
    /// </summary>
    public void CheckCopy(Site site)
    {
        if (site.Operation is not IWithOperation copy
            || mutations.OriginsOf(copy.Operand).FirstOrDefault(origin => origin.Type.IsTableOrCell()) is not { } table
            || !copy.Type.Is(table.Type.RowType())
            || code.OperationsOf(site).Any(operation => Writes(operation, table))) return;
        if (!MayBeStored([copy], site, table)) findings.Add(Rules.CopyNotStored, site);
    }

    /// <summary>The table that got a new object just before this change, which is therefore not stored.</summary>
    public static IOperation? TableThatStored(IOperation change, List<IOperation> origins)
    {
        // In a loop, the next pass may store the object again.
        var earlier = change.Ancestors()
            .TakeWhile(around => around is not ILoopOperation && around.Owner().Is(change.Owner()))
            .OfType<IBlockOperation>().Where(block => block.Parent is not ILoopOperation || Declares(block))
            .SelectMany(block => block.Operations).OfType<IExpressionStatementOperation>()
            .Where(statement => statement.Syntax.Span.End <= change.Syntax.SpanStart);
        return earlier.Select(statement => statement.Operation switch
        {
            ISimpleAssignmentOperation write when IsChanged(write.Value) => write.Target.WrittenTable(),
            IInvocationOperation { TargetMethod.Name: "Add" or "TryAdd" } call
                when call.Arguments.Length > 1 && IsChanged(call.Arguments[1].Value) => call.WrittenTable(),
            _ => null,
        }).FirstOrDefault(table => table is not null);

        bool Declares(IBlockOperation block) =>
            origins.Exists(origin => block.Locals.Any(local => local.Is(origin.Variable())));

        bool IsChanged(IOperation value) => value.Unconverted() is ILocalReferenceOperation stored
            && origins.Exists(origin => stored.Local.Is(origin.Variable()));
    }

    bool IsWrittenBack(Site site, List<IOperation> origins, IOperation table)
    {
        var change = site.Operation;
        // If a method changes the value and returns it, writing it back is up to the caller.
        if (change is IInvocationOperation { Parent: not IExpressionStatementOperation }
            && change.Type.Is(origins[0].Type) && MayBeStored([change], site, table)) return true;
        if (CallsWriter(change, table) || IsDeleted(change, origins, table)) return true;

        var uses = origins.OfType<ILocalReferenceOperation>().Where(origin => !origin.Type.IsTableOrCell())
            .SelectMany(origin => code.UsesOf(origin.Local))
            .Where(use => use.Syntax.SpanStart >= change.Syntax.Span.End || use.Owner() is var owner
                && !owner.Is(change.Owner()));
        return MayBeStored(uses, site, table);
    }

    // The last state of a row needs no write if a block around the change always deletes the row.
    bool IsDeleted(IOperation change, List<IOperation> origins, IOperation table)
    {
        var reads = origins.Select(_rows.AsRead).OfType<RowAccess>().ToList();
        return change.Ancestors().Last().Descendants().OfType<IInvocationOperation>()
            .Where(call => call.TargetMethod.Name is "Remove" or "Clear" && Writes(call, table))
            .Where(call => call.Ancestors().FirstOrDefault(next => next.Syntax is StatementSyntax)?.Parent
                is IBlockOperation block && change.Ancestors().Contains(block))
            .Any(call => reads.Count == 0 || call.Arguments.IsEmpty
                || reads.Exists(new RowAccess(call, call.Receiver()!, call.Arguments[0].Value).HasKeyOf));
    }

    // Any use of the whole value that cannot be followed may store it. A part counts only in a write to that table.
    bool MayBeStored(IEnumerable<IOperation> uses, Site site, IOperation table) =>
        Graph.Reachable(uses, use => NextUses(use, site) ?? []).Any(use =>
            NextUses(use, site) is null && PassesOn(use, site)
            || UserOf(use).Receiver() == use && HandsOutRow(UserOf(use), table)
            || IsInWrite(use, table));

    // For example row.SaveTo(table), rows.ForEach(Save), or pair.Value.
    bool HandsOutRow(IOperation access, IOperation table) => access is IInvocationOperation call
        ? CallsWriter(call, table) || call.Arguments.Any(argument =>
            argument.Value is IDelegateCreationOperation callback && Mentions(callback.Type, table))
        : Mentions(access.Type, table);

    static bool Mentions(ITypeSymbol? type, IOperation table) => type.Is(table.Type.RowType())
        || type is IArrayTypeSymbol array && Mentions(array.ElementType, table)
        || type is INamedTypeSymbol named && named.TypeArguments.Any(argument => Mentions(argument, table));

    bool IsInWrite(IOperation use, IOperation table) =>
        Graph.Reachable([use], part => part.Ancestors().Prepend(part).Select(value => value.AssignedLocal())
                .OfType<ILocalSymbol>().SelectMany(code.UsesOf))
            .SelectMany(part => part.Ancestors())
            .Any(ancestor => Writes(ancestor is IAssignmentOperation write ? write.Target : ancestor, table));

    // Where the value goes next: into a new object, a local, a parameter or a caller. Null if it goes elsewhere.
    IEnumerable<IOperation>? NextUses(IOperation use, Site site) => UserOf(use) switch
    {
        IReturnOperation when CallsOf(use.Owner(), site) is { Count: > 0 } calls => calls,
        ISwitchExpressionArmOperation { Parent: { } choice } => [choice],
        IConditionalOperation { Type: not null } choice => [choice],
        IArgumentOperation { Parent: IObjectCreationOperation creation } when creation.Type!.IsRecord => [creation],
        ISimpleAssignmentOperation { Parent: IObjectOrCollectionInitializerOperation { Parent: { } created } } =>
            [created],
        ISimpleAssignmentOperation { Parent: IAnonymousObjectCreationOperation created } => [created],
        IWithOperation copy => [copy],
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation local } => code.UsesOf(local.Symbol),
        IArgumentOperation { Parent: IInvocationOperation { TargetMethod: var method }, Parameter: { } parameter }
            when code.HasBody(method) && code.OverridesOf(method).Count == 0 && !method.IsPartialDefinition =>
            code.UsesOf(parameter.OriginalDefinition),
        _ => null,
    };

    List<IOperation> CallsOf(ISymbol? method, Site site) => [.. code.OperationsOf(site)
        .Where(operation => operation is IInvocationOperation call && call.TargetMethod.OriginalDefinition.Is(method))];

    static bool PassesOn(IOperation use, Site site) => UserOf(use) switch
    {
        IReturnOperation => !site.Handler.Targets.Any(target => target.OriginalDefinition.Is(use.Owner())),
        IIsPatternOperation or IBinaryOperation or IConditionalAccessOperation
            or IExpressionStatementOperation => false,
        IArgumentOperation { Parent: IInvocationOperation call } when call.TargetMethod.Emits() => false,
        var user => !Logging.IsInLogCall(use) && user.Receiver() != use,
    };

    // In a transaction a key gives one object, so a second read can write back what was changed through the first.
    bool IsReadAgainAndWritten(Site site, List<IOperation> origins)
    {
        var changed = origins.Select(_rows.AsRead).OfType<RowAccess>().ToList();
        return code.OperationsOf(site).Where(operation => Follows(operation, site.Operation))
            .Select(_rows.AsWrite).OfType<RowAccess>().SelectMany(_rows.ReadsBehind)
            .Any(again => changed.Any(read => read.Operation != again.Operation && read.HasKeyOf(again)));
    }

    // A later call writes the table, and may read the row again; or the variable may hold a clone by now.
    bool IsDoubtful(Site site, List<IOperation> origins, IOperation table) =>
        code.OperationsOf(site).Any(operation => Follows(operation, site.Operation) && CallsWriter(operation, table))
        || origins.OfType<ILocalReferenceOperation>().Any(origin => code.ValuesOf(origin.Local)
            .Any(value => value.Parent is ISimpleAssignmentOperation
                && value.Descendants().Any(part => part.Variable().Is(origin.Local))));

    static bool Follows(IOperation operation, IOperation change) =>
        operation.Syntax.SpanStart >= change.Syntax.Span.End || !operation.Owner().Is(change.Owner());

    static IOperation UserOf(IOperation use) => use.Ancestors().First(ancestor => ancestor is not IConversionOperation);

    bool CallsWriter(IOperation call, IOperation table) =>
        SourceCode.CalleesOf(call).SelectMany(code.BodiesOf).SelectMany(code.WithCallees)
            .Any(operation => Writes(operation, table));

    // Tables are told apart by their types, which a range shares with its table.
    bool Writes(IOperation operation, IOperation table) =>
        operation.WrittenTable() is { } written && _rows.MayOwn(written.Type, table);
}
