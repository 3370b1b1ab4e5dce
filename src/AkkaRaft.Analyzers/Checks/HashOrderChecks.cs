using AkkaRaft.Analyzers.Flow;

namespace AkkaRaft.Analyzers.Checks;

/// <summary>Follows the elements of a hash collection to a use whose outcome depends on their order.</summary>
internal sealed class HashOrderChecks(SourceCode code, Logging logging, Findings findings)
{
    static readonly HashSet<string> Hashed =
    [
        "Dictionary", "HashSet", "Hashtable", "ConcurrentDictionary", "ConcurrentBag", "ImmutableDictionary",
        "ImmutableHashSet", "FrozenDictionary", "FrozenSet",
    ];

    static readonly HashSet<string> OrderFree =
    [
        "Count", "LongCount", "Length", "IsEmpty", "Any", "All", "Contains", "Exists", "TrueForAll", "Min", "Max",
        "MinBy", "MaxBy", "Sum", "Average", "Single", "SingleOrDefault", "Order", "OrderDescending", "OrderBy",
        "OrderByDescending", "ToLookup", "Add", "AddRange", "Remove",
    ];

    // Operators that pass the input's order on, but return the same elements for any order.
    static readonly HashSet<string> OrderPreserving =
    [
        "Where", "Select", "SelectMany", "OfType", "Cast", "Distinct", "Concat", "Append", "Prepend", "Union", "Except",
        "Intersect", "GroupBy", "Reverse", "DefaultIfEmpty", "AsEnumerable", "ToList", "ToArray", "ToImmutableList",
        "ToImmutableArray",
    ];

    readonly Dictionary<IOperation, bool> _loops = [];

    public void Check(Site site)
    {
        var source = site.Operation;
        if (site.Reach == Reach.Setup || !IsHashed(source)) return;
        var uses = Graph.Reachable([source], value => Successors(value, value == source) ?? []);
        if (uses.Any(value => Successors(value, value == source) is null && !logging.IsOnlyLogged(value)))
            findings.Add(Rules.HashOrder, site);
    }

    // The expressions that the order propagates to, or null if the order matters here.
    IEnumerable<IOperation>? Successors(IOperation value, bool isCollection)
    {
        while (value.Parent is IConversionOperation or ITranslatedQueryOperation) value = value.Parent;
        switch (value.Parent)
        {
            case IForEachLoopOperation loop:
                return DependsOnOrder(loop) ? null : [];
            case ISpreadOperation { Parent: { } collection }:
                return IsKeyed(collection.Type) ? [] : [collection];
            case IArgumentOperation { Parent: { } call } when call.Member() is IMethodSymbol method:
                if (IsKeyed(method.ContainingType) || IsKeyed(call.Type) || method.ContainingType.IsTableOrCell()
                    && isCollection) return [];
                if (!method.ContainingType.IsIn("System")) return isCollection ? [] : null;
                if (call is IObjectCreationOperation && method.ContainingType.IsIn("System.Collections")) return [call];
                if (method.ContainingType.IsIn("System.Linq") || call.Receiver() == value.Unconverted()
                    && method.Name.StartsWith("To", StringComparison.Ordinal)) return Operator(call, method);
                return isCollection && method.Name is not ("Join" or "Concat" or "AddRange" or "AppendJoin")
                    ? []
                    : null;
            case { } access when access.Member() is { } member && access.Receiver() == value.Unconverted():
                if (!isCollection) return Operator(access, member);
                return member.Name is "GetEnumerator" or "CopyTo" ? null : member.Name == "ToArray" ? [access] : [];
        }

        if (value.AssignedLocal() is not { } local) return isCollection ? [] : null;
        var uses = code.UsesOf(local);
        return isCollection || uses.Any(IsSortedInPlace) ? [] : uses;
    }

    static IEnumerable<IOperation>? Operator(IOperation call, ISymbol member) =>
        member.Name is "Sum" or "Average" && call.Type.IsFloatingPoint() ? null
        : OrderFree.Contains(member.Name) ? []
        : OrderPreserving.Contains(member.Name) ? [call]
        : null;

    static bool IsSortedInPlace(IOperation use) =>
        use.Ancestors().FirstOrDefault(ancestor => ancestor is not (IConversionOperation or IArgumentOperation))
            is IInvocationOperation { TargetMethod.Name: "Sort" };

    bool DependsOnOrder(IForEachLoopOperation loop)
    {
        if (_loops.TryGetValue(loop, out var known)) return known;
        _loops[loop] = false;   // a loop may fill the list that it runs over next time
        var operations = code.WithCallees(loop.Body).ToList();
        return _loops[loop] = loop.Body.DescendantsAndSelf().Any(operation => Leaves(operation, loop))
            || operations.Any(operation => operation.Member() is { Name: "NewGuid" or "Random" } member
                && member.ContainingType.FullName() == Library.Entry)
            || operations.Any(operation => Appends(operation, loop) || Overwrites(operation, loop, operations));
    }

    // Whether it exits the loop early. Returning a constant does not count: the result is the same in any order.
    static bool Leaves(IOperation operation, IForEachLoopOperation loop) => operation switch
    {
        IBranchOperation branch => branch.Target.Is(loop.ExitLabel),
        IReturnOperation exit => exit.Owner().Is(loop.Owner())
            && exit.ReturnedValue?.Unconverted().ConstantValue.HasValue != true,
        _ => false,
    };

    bool Appends(IOperation operation, IForEachLoopOperation loop)
    {
        if (operation is not IInvocationOperation { Instance: { } target } call
            || call.TargetMethod.Name is not ("Add" or "AddLast" or "AddRange" or "Insert" or "Enqueue" or "Push"
                or "Append" or "AppendLine")
            || !(target.Type.IsIn("System.Collections") || target.Type.IsIn("System.Text")) || IsKeyed(target.Type)
            || !IsShared(target, loop)) return false;

        // A local list, such as one of keys to remove, propagates the order to its own uses.
        return target is not ILocalReferenceOperation { Local: var list } || target.Type.IsIn("System.Text")
            || IsConsumedInOrder(list, loop);
    }

    bool IsConsumedInOrder(ILocalSymbol list, IForEachLoopOperation filling)
    {
        var uses = code.UsesOf(list).Where(use => use.Syntax.SpanStart > filling.Syntax.Span.End).ToList();
        return !uses.Any(IsSortedInPlace)
            && Graph.Reachable(uses, use => Successors(use, false) ?? [])
                .Any(use => Successors(use, false) is null && !logging.IsOnlyLogged(use));
    }

    // Whether the last element wins, or an iteration reads what earlier ones wrote. A plain sum does neither.
    bool Overwrites(IOperation target, IForEachLoopOperation loop, List<IOperation> operations)
    {
        if (!target.IsWritten() || target.Variable() is not { } variable || !IsShared(target, loop)
            || target.Parent is not { } write || IsKeyed(target.Type)) return false;
        var reads = operations.Where(other => other != target && other.Variable().Is(variable)
            && other.Receiver().Variable().Is(target.Receiver().Variable()) && !other.IsWritten()).ToList();
        if (write is ISimpleAssignmentOperation { Value: var assigned }
            && !reads.Any(read => read.Ancestors().Contains(write))) return !assigned.ConstantValue.HasValue;
        return write.Parent is not IExpressionStatementOperation || target.Type.IsString()
            || target.Type.IsFloatingPoint() && write is not ISimpleAssignmentOperation
            || reads.Any(read => !read.Ancestors().Contains(write) && !logging.IsOnlyLogged(read));
    }

    // Whether all iterations use the same variable or object, unlike the element or a row that is looked up by it.
    static bool IsShared(IOperation target, IForEachLoopOperation loop) => target switch
    {
        ILocalReferenceOperation or IParameterReferenceOperation => target.Variable() is { } variable
            && (variable.ContainingSymbol is IMethodSymbol { MethodKind: MethodKind.Constructor }
                || loop.Owner().AndEnclosingMethods().Any(variable.ContainingSymbol.Is))
            && !variable.Locations.Any(location =>
                location.SourceTree == loop.Syntax.SyntaxTree && loop.Syntax.Span.Contains(location.SourceSpan)),
        IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance } =>
            target.Type.Is(loop.Owner()?.ContainingType),
        _ => target.Variable() is not null && (target.Receiver() is not { } receiver || IsShared(receiver, loop)),
    };

    bool IsHashed(IOperation operation) => operation switch
    {
        IConversionOperation or IInstanceReferenceOperation => false,
        IPropertyReferenceOperation { Property.Name: "Keys" or "Values", Instance: { } map } => IsHashed(map),
        { Type.TypeKind: TypeKind.Interface } => operation.Variable() is { } variable and not IParameterSymbol
            && code.ValuesOf(variable).Any(value => IsHashed(value.Unconverted().Type)),
        _ => IsHashed(operation.Type),
    };

    // The containing type covers KeyCollection, ValueCollection and Builder.
    static bool IsHashed(ITypeSymbol? type) =>
        type is not null && Hashed.Contains((type.ContainingType ?? type).Name) && type.IsIn("System.Collections");

    // Whether the collection is a set or a map, whose contents do not depend on the insertion order.
    static bool IsKeyed(ITypeSymbol? type) => type.IsIn("System.Collections")
        && (IsHashed(type) || type.FullName() is var name
            && (name.Contains("Sorted") || name.EndsWith("Set", StringComparison.Ordinal)
                || name.EndsWith("IDictionary", StringComparison.Ordinal)));
}
