using AkkaRaft.Analyzers.Flow;

namespace AkkaRaft.Analyzers.Checks;

/// <summary>Reports a value from a table or cell that a command handler changes and does not write back.</summary>
/// <remarks>The origins of a change are the expressions that lead from the changed object back to its source
/// (<see cref="Mutations.OriginsOf"/>). The first of them is the changed object itself.</remarks>
internal sealed class WriteBackChecks(SourceCode code, Mutations mutations, Findings findings)
{
    readonly RowAccesses _rows = new(code, mutations);
    readonly RowUses _uses = new(code, mutations);

    /// <summary>Checks a change of an object whose <paramref name="origins"/> lead to the table.</summary>
    public void CheckChange(Site site, string subject, List<IOperation> origins, IOperation table)
    {
        if (_rows.NeedsNoWriteBack(table, site) || IsWrittenBack(site, origins, table)) return;
        if (site.Handler.HasIdentityMap && IsReadAgainAndWritten(site, origins)) return;

        var isDoubtful = CallsWriterLater(site, table) || MayHoldClone(origins);
        findings.Add(Rules.ChangeNotStored, site, subject, certain: !isDoubtful);
    }

    /// <summary>
    /// Checks a row's <c>with</c> copy. It may be meant only as a message or a result, so it is reported only if the
    /// handler never writes the table, and only as a warning.
    /// </summary>
    public void CheckCopy(Site site)
    {
        if (site.Operation is not IWithOperation copy) return;
        var table = mutations.OriginsOf(copy.Operand).FirstOrDefault(origin => origin.Type.IsTableOrCell());
        if (table is null || !copy.Type.Is(table.Type.RowType())) return;

        var handlerWritesTable = code.OperationsOf(site).Any(operation => _rows.Writes(operation, table));
        if (handlerWritesTable || _uses.MayBeStored([copy], site, table)) return;
        findings.Add(Rules.CopyNotStored, site);
    }

    /// <summary>The table that got a new object just before this change, which is therefore not stored.</summary>
    public static IOperation? TableThatStored(IOperation change, List<IOperation> origins) =>
        StatementsBefore(change, origins).Select(statement => TableThatGetsObject(statement.Operation, origins))
            .FirstOrDefault(table => table is not null);

    // The search ends at a loop, because the next pass may store the object again. The loop's own body counts only if
    // it declares the object's variable.
    static IEnumerable<IExpressionStatementOperation> StatementsBefore(IOperation change, List<IOperation> origins)
    {
        var blocks = change.Ancestors()
            .TakeWhile(around => around is not ILoopOperation && around.Owner().Is(change.Owner()))
            .OfType<IBlockOperation>()
            .Where(block => block.Parent is not ILoopOperation || block.Locals.Any(local => IsOrigin(local, origins)));
        return blocks.SelectMany(block => block.Operations).OfType<IExpressionStatementOperation>()
            .Where(statement => statement.Syntax.Span.End <= change.Syntax.SpanStart);
    }

    // For example table[key] = row, or table.Add(key, row).
    static IOperation? TableThatGetsObject(IOperation statement, List<IOperation> origins)
    {
        return statement switch
        {
            ISimpleAssignmentOperation write when IsChangedObject(write.Value) => write.Target.WrittenTable(),
            IInvocationOperation { TargetMethod.Name: "Add" or "TryAdd", Arguments.Length: > 1 } call
                when IsChangedObject(call.Arguments[1].Value) => call.WrittenTable(),
            _ => null,
        };

        bool IsChangedObject(IOperation value) =>
            value.Unconverted() is ILocalReferenceOperation stored && IsOrigin(stored.Local, origins);
    }

    static bool IsOrigin(ILocalSymbol local, List<IOperation> origins) =>
        origins.Exists(origin => local.Is(origin.Variable()));

    bool IsWrittenBack(Site site, List<IOperation> origins, IOperation table)
    {
        var change = site.Operation;
        // If a method changes the value and returns it, writing it back is up to the caller.
        var isResultUsed = change is IInvocationOperation { Parent: not IExpressionStatementOperation };
        var returnsChangedValue = isResultUsed && change.Type.Is(origins[0].Type);
        if (returnsChangedValue && _uses.MayBeStored([change], site, table)) return true;
        if (_rows.CallsWriter(change, table) || IsDeleted(change, origins, table)) return true;

        var locals = origins.OfType<ILocalReferenceOperation>().Where(origin => !origin.Type.IsTableOrCell());
        var laterUses = locals.SelectMany(origin => code.UsesOf(origin.Local)).Where(use => MayFollow(use, change));
        return _uses.MayBeStored(laterUses, site, table);
    }

    // The last state of a row needs no write if a block around the change always deletes the row.
    bool IsDeleted(IOperation change, List<IOperation> origins, IOperation table)
    {
        var reads = ReadsAmong(origins);
        var body = change.Ancestors().Last();
        return body.Descendants().OfType<IInvocationOperation>()
            .Where(call => call.TargetMethod.Name is "Remove" or "Clear" && _rows.Writes(call, table))
            .Any(deletion => IsInBlockAround(deletion, change) && MayDeleteRow(deletion, reads));
    }

    static bool IsInBlockAround(IOperation call, IOperation change)
    {
        var statement = call.Ancestors().FirstOrDefault(ancestor => ancestor.Syntax is StatementSyntax);
        return statement?.Parent is IBlockOperation block && change.Ancestors().Contains(block);
    }

    static bool MayDeleteRow(IInvocationOperation deletion, List<RowAccess> reads)
    {
        var hasKeysToCompare = reads.Count > 0 && !deletion.Arguments.IsEmpty;
        if (!hasKeysToCompare) return true;

        var deleted = new RowAccess(deletion, deletion.Receiver()!, deletion.Arguments[0].Value);
        return reads.Exists(deleted.HasKeyOf);
    }

    // In a transaction a key gives one object, so a second read can write back what was changed through the first.
    bool IsReadAgainAndWritten(Site site, List<IOperation> origins)
    {
        var firstReads = ReadsAmong(origins);
        var laterWrites = OperationsAfter(site).Select(_rows.AsWrite).OfType<RowAccess>();
        return laterWrites.SelectMany(_rows.ReadsBehind)
            .Any(again => firstReads.Exists(first => first.Operation != again.Operation && first.HasKeyOf(again)));
    }

    // A method that writes the table may read the row again.
    bool CallsWriterLater(Site site, IOperation table) =>
        OperationsAfter(site).Any(operation => _rows.CallsWriter(operation, table));

    // After row = row.Clone(), the variable no longer holds the table's object.
    bool MayHoldClone(List<IOperation> origins) =>
        origins.OfType<ILocalReferenceOperation>().Any(origin => IsReassignedFromItself(origin.Local));

    bool IsReassignedFromItself(ILocalSymbol local) =>
        code.ValuesOf(local).Where(value => value.Parent is ISimpleAssignmentOperation)
            .SelectMany(value => value.Descendants()).Any(part => part.Variable().Is(local));

    List<RowAccess> ReadsAmong(List<IOperation> origins) => [.. origins.Select(_rows.AsRead).OfType<RowAccess>()];

    IEnumerable<IOperation> OperationsAfter(Site site) =>
        code.OperationsOf(site).Where(operation => MayFollow(operation, site.Operation));

    // The position in the source tells the order only within one method or lambda.
    static bool MayFollow(IOperation operation, IOperation change) =>
        operation.Syntax.SpanStart >= change.Syntax.Span.End || !operation.Owner().Is(change.Owner());
}
