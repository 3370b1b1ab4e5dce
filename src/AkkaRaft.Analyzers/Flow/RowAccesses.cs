namespace AkkaRaft.Analyzers.Flow;

/// <summary>A read or write of one row or cell.</summary>
/// <param name="Table">The expression that names the table or cell.</param>
/// <param name="Key">The key, or the first argument of a helper method; null for a cell.</param>
/// <param name="Value">What a write stores; null for a read.</param>
internal sealed record RowAccess(IOperation Operation, IOperation Table, IOperation? Key, IOperation? Value = null)
{
    public bool HasTableOf(RowAccess other) => Table.Variable() is { } table && table.Is(other.Table.Variable());

    public bool HasKeyOf(RowAccess other) =>
        HasTableOf(other) && SyntaxFactory.AreEquivalent(Key?.Syntax, other.Key?.Syntax, topLevel: false);
}

/// <summary>Recognizes reads and writes by key, also through helper methods such as Load(id) and Save(row).</summary>
internal sealed class RowAccesses(SourceCode code, Mutations mutations)
{
    /// <summary>A lookup in an index is no such read, because its key is not the row's key.</summary>
    public RowAccess? AsRead(IOperation operation)
    {
        if (operation is IInvocationOperation helper && code.HasBody(helper.TargetMethod))
        {
            return mutations.OriginsOf(helper).FirstOrDefault(origin => origin.Type.IsTableOrCell()) is { } source
                && helper.Type.Is(source.Type.RowType()) && !source.Type.IsIndex()
                ? new RowAccess(helper, source, KeyOf(helper))
                : null;
        }

        return operation.Member()?.Name is "this[]" or "Value" or "TryGetValue" or "GetValueOrDefault" or "Update"
                or "Find"
            && !ReplacesRow(operation) && !operation.IsOnlyWritten() && operation.Receiver() is { } table
            && table.Type.IsTableOrCell() && !table.Type.IsIndex()
            ? new RowAccess(operation, table, KeyOf(operation))
            : null;
    }

    public RowAccess? AsWrite(IOperation operation)
    {
        if (operation is ISimpleAssignmentOperation simple && simple.Target.WrittenTable() is { } assigned)
            return new RowAccess(simple, assigned, KeyOf(simple.Target), simple.Value);
        if (operation is ICompoundAssignmentOperation or IIncrementOrDecrementOperation
            && operation.ChildOperations.First() is var target && target.WrittenTable() is { } changed)
            return new RowAccess(operation, changed, KeyOf(target), operation);
        if (operation is not IInvocationOperation call) return null;
        if (call.WrittenTable() is { } updated)
        {
            return call.TargetMethod.Name != "Update" ? null
                : new RowAccess(call, updated, KeyOf(call), ReplacesRow(call) ? KeyOf(call) : call);
        }

        return (from inner in code.BodiesOf(call.TargetMethod).SelectMany(body => body.Descendants())
                let table = inner.IsOnlyWritten() ? inner.WrittenTable() : null
                where table is not null
                let parameter = ((IAssignmentOperation)inner.Parent!).Value.Unconverted().Variable()
                from argument in call.Arguments
                where parameter is not null && parameter.Is(argument.Parameter?.OriginalDefinition)
                select new RowAccess(call, table, KeyOf(call), argument.Value)).FirstOrDefault();
    }

    /// <summary>Tables are told apart by their types, which a range shares with its table.</summary>
    public bool Writes(IOperation operation, IOperation table) =>
        operation.WrittenTable() is { } written && MayOwn(written.Type, table);

    /// <summary>Whether the operation calls a method of the project that writes the table, even indirectly.</summary>
    public bool CallsWriter(IOperation call, IOperation table) =>
        SourceCode.CalleesOf(call).SelectMany(code.BodiesOf).SelectMany(code.WithCallees)
            .Any(operation => Writes(operation, table));

    /// <summary>
    /// Whether the changed rows of a table or range need no write-back: it is tracked, or gives copies on request.
    /// </summary>
    /// <remarks>A repository may hold a tracked table as its base class. If the declaration cannot be found, any
    /// tracked table of the machine with these types counts, because a false error would stop the build.</remarks>
    public bool NeedsNoWriteBack(IOperation table, Site site)
    {
        var sources = SourcesOf(table);
        if (sources.Exists(source => IsTracked(source) || source.Member()?.Name == "AsNoTracking")) return true;
        return !sources.Exists(source => source.Member()?.ContainingType.FullName() == Library.TableMachine)
            && TrackedTypes(site).Any(type => MayOwn(type, table));
    }

    /// <summary>Whether a table of this type may hold the rows of a table, an index or a range.</summary>
    /// <remarks>An index has other keys than its table, so only the type of its rows is compared.</remarks>
    public bool MayOwn(ITypeSymbol? type, IOperation rows) =>
        type.HasRowsOf(rows) || type.RowType().Is(rows.Type.RowType()) && MayBeOfIndex(rows);

    /// <summary>Whether a method of the project, such as a repository's, returns a tracked table's row type.</summary>
    public bool GivesTrackedRow(IOperation value, Site site) => value is IInvocationOperation call
        && code.HasBody(call.TargetMethod) && TrackedTypes(site).Any(type => call.Type.Is(type.RowType()));

    /// <summary>The reads of the same table from which the write's value is computed.</summary>
    public IEnumerable<RowAccess> ReadsBehind(RowAccess write) => ReadsIn(write.Value).Where(write.HasTableOf);

    /// <summary>The reads in an expression, and in the values of its locals.</summary>
    public IEnumerable<RowAccess> ReadsIn(IOperation? expression) =>
        Graph.Reachable<IOperation>(expression is null ? [] : [expression], operation => operation switch
        {
            _ when AsRead(operation) is not null => [],
            ILocalReferenceOperation local => code.ValuesOf(local.Local).Where(value => value is not ILoopOperation),
            _ => operation.ChildOperations,
        }).Select(AsRead).OfType<RowAccess>();

    // The way back from a range or an index to the declaration of its table.
    List<IOperation> SourcesOf(IOperation rows) => Graph.Reachable([rows], value => value switch
    {
        IConversionOperation conversion => [conversion.Operand],
        IInvocationOperation call => call.Receiver() is { } wider ? [wider] : [],
        IPropertyReferenceOperation { Instance: { } index } when index.Type.IsIndex() => [index],
        _ => value.Variable() is { } variable ? code.ValuesOf(variable) : value.Alternatives(),
    }).ToList();

    // A range whose source cannot be found may be part of an index too.
    bool MayBeOfIndex(IOperation rows)
    {
        var types = SourcesOf(rows).Select(source => source.Type).Where(Library.IsTableOrCell).ToList();
        return types.Exists(Library.IsIndex) || types.TrueForAll(type => type.FullName() == Library.Range);
    }

    IEnumerable<ITypeSymbol?> TrackedTypes(Site site) =>
        site.Handler.Machine.Supertypes().OfType<INamedTypeSymbol>().Where(code.Declares)
            .SelectMany(code.OperationsOf).Where(IsTracked).Select(table => table.Type);

    static bool IsTracked(IOperation value) => value.Type.FullName() == Library.TrackedTable;

    // Unlike Update(key, change), a tracked table's Update(value) reads nothing.
    static bool ReplacesRow(IOperation operation) =>
        operation is IInvocationOperation { TargetMethod.Name: "Update", Arguments.Length: 1 };

    static IOperation? KeyOf(IOperation access) =>
        ((access as IPropertyReferenceOperation)?.Arguments ?? access.Arguments())
        .Select(argument => argument.Value.Unconverted()).FirstOrDefault(value => !value.Type.IsTableOrCell());
}
