using AkkaRaft.Analyzers.Flow;

namespace AkkaRaft.Analyzers.Checks;

/// <summary>
/// Reports a method that reads a row, updates another row of that table, and then writes the first one back. If the
/// keys are equal, as in a transfer from an account to itself, that overwrites the update.
/// </summary>
internal sealed class LostUpdateChecks(SourceCode code, Mutations mutations, Findings findings)
{
    readonly RowAccesses _rows = new(code, mutations);

    public void Check(Site site)
    {
        if (!site.Handler.HasTables || site.Reach == Reach.Setup
            || _rows.AsWrite(site.Operation) is not { } write || ReadOf(write) is not { } read) return;

        foreach (var operation in site.Operation.Ancestors().Last().Descendants())
        {
            if (!Precedes(read.Operation, operation) || !Precedes(operation, write.Operation)
                || _rows.AsWrite(operation) is not { } other || !other.HasTableOf(write)
                || ReadOf(other) is not { } otherRead || otherRead.Operation == read.Operation
                || !LeadsTo(operation, write.Operation)) continue;
            // A transaction gives both reads one object, which then has both changes.
            if ((site.Handler.HasIdentityMap || _rows.NeedsNoWriteBack(write.Table, site))
                && !StoresCopy(write) && !StoresCopy(other)) continue;
            if (read.HasKeyOf(otherRead)) findings.Add(Rules.OverwrittenUpdate, site);
            else if (MayBeEqual(read, otherRead, site)) findings.Add(Rules.LostUpdate, site);
        }
    }

    // The latest read of the row that the write replaces.
    RowAccess? ReadOf(RowAccess write) => _rows.ReadsBehind(write)
        .Where(read => read.Operation.Syntax.SpanStart < write.Operation.Syntax.Span.End
            && (read.HasKeyOf(write) || _rows.ReadsIn(write.Key).Contains(read)))
        .OrderBy(read => read.Operation.Syntax.SpanStart).LastOrDefault();

    static bool Precedes(IOperation first, IOperation second) => first.Syntax.Span.End <= second.Syntax.SpanStart;

    // False if they are in different branches, or the first one's branch ends in a jump.
    static bool LeadsTo(IOperation first, IOperation second)
    {
        var around = second.Ancestors().ToList();
        return first.Owner().Is(second.Owner())
            && first.Ancestors().First(around.Contains) is IBlockOperation or ISwitchCaseOperation
            && !first.Ancestors().TakeWhile(ancestor => !around.Contains(ancestor)).Any(ancestor =>
                ancestor is IReturnOperation || ancestor is IBlockOperation block
                && block.Operations.LastOrDefault() is IReturnOperation or IThrowOperation or IBranchOperation);
    }

    bool StoresCopy(RowAccess write)
    {
        if (write.Table.Type.RowType() is { IsValueType: true } or { SpecialType: SpecialType.System_String })
            return true;
        if (write.Operation is IInvocationOperation update && update.WrittenTable() is not null)
            return update.Descendants().Any(operation => operation is IWithOperation);

        return Graph.Reachable([write.Value!], value =>
                value is ILocalReferenceOperation local ? code.ValuesOf(local.Local) : value.Alternatives())
            .Any(value => _rows.ReadsIn(value).Any(write.HasTableOf)
                && !mutations.OriginsOf(value).Any(origin => origin.Type.IsTableOrCell()));
    }

    // Keys may be equal only if they come from different variables that nothing compares.
    bool MayBeEqual(RowAccess first, RowAccess second, Site site)
    {
        if (first.Key is null || second.Key is null || !ConstantsIn(first.Key).SequenceEqual(ConstantsIn(second.Key)))
            return false;
        var (one, other) = (VariablesIn(first.Key), VariablesIn(second.Key));
        if (one.IsSubsetOf(other) || other.IsSubsetOf(one)) return false;

        // A link to another row of the table, such as a parent, is assumed not to point to its own row.
        var sources = _rows.ReadsIn(first.Key).Concat(_rows.ReadsIn(second.Key)).ToList();
        if (sources.Exists(first.HasTableOf)) return false;

        // A command may validate itself, and stored keys may have been compared by the handler that stored them.
        var validation = (sources.Count > 0 ? site.Handler.Machine : site.Handler.Message) is INamedTypeSymbol validator
            && code.Declares(validator)
                ? code.OperationsOf(validator)
                : [];
        return !code.OperationsOf(site).Concat(validation).Select(OperandsOfComparison).Any(operands =>
        {
            if (operands.Count < 2) return false;
            var (left, right) = (VariablesIn(operands[0]), VariablesIn(operands[1]));
            var (onlyLeft, onlyRight) = (left.Except(right), right.Except(left));
            return one.Overlaps(onlyLeft) && other.Overlaps(onlyRight)
                || one.Overlaps(onlyRight) && other.Overlaps(onlyLeft);
        });
    }

    static IReadOnlyList<IOperation> OperandsOfComparison(IOperation operation) => operation switch
    {
        IBinaryOperation
        {
            OperatorKind: >= BinaryOperatorKind.Equals and <= BinaryOperatorKind.GreaterThan,
        } comparison => [comparison.LeftOperand, comparison.RightOperand],
        IInvocationOperation { TargetMethod.Name: var name } call
            when name.Contains("Equal") || name.StartsWith("Compare", StringComparison.Ordinal) =>
            [.. call.ChildOperations.Where(operand => operand != call.Instance || call.Arguments.Length == 1
                || call.Instance.Type.IsString())],
        _ => [],
    };

    IEnumerable<object?> ConstantsIn(IOperation key) =>
        PartsOf(key).Where(part => part.ConstantValue.HasValue).Select(part => part.ConstantValue.Value);

    // By name, so that a constructor's parameter "from" stands for the property "From".
    ImmutableHashSet<string> VariablesIn(IOperation key) =>
        PartsOf(key).Select(part => part.Variable()?.Name).OfType<string>()
            .ToImmutableHashSet(StringComparer.OrdinalIgnoreCase);

    // A row and its Id stand for the key with which it was read. Its other members say nothing about that key.
    IEnumerable<IOperation> PartsOf(IOperation key) => Graph.Reachable([key], part => part switch
    {
        _ when _rows.AsRead(part) is { } read => read.Key is null ? [] : [read.Key],
        IMemberReferenceOperation { Member.Name: not ("Id" or "Key"), Instance: { } owner }
            when _rows.ReadsIn(owner).Any() => [],
        ILocalReferenceOperation or IParameterReferenceOperation =>
            code.ValuesOf(part.Variable()!).Where(value => value is not ILoopOperation),
        _ => part.ChildOperations,
    });
}
