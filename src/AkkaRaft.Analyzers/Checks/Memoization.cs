namespace AkkaRaft.Analyzers.Checks;

/// <summary>Recognizes a change that only fills in a value which a variable lacks.</summary>
internal static class Memoization
{
    public static bool Fills(IOperation change, ISymbol variable)
    {
        if (change is ICoalesceAssignmentOperation or IInvocationOperation { TargetMethod.Name: "GetOrAdd" })
            return true;
        // A value that depends on the earlier ones, as in "_ids[name] = _ids.Count", cannot be computed again.
        if (change is IAssignmentOperation assignment && Mentions(assignment.Value, variable)) return false;
        return change.Ancestors().Prepend(change).Any(part => RunsIfAbsent(part, variable))
            || change.EarlierStatements().Any(statement => ReturnsIfPresent(statement, variable));
    }

    static bool RunsIfAbsent(IOperation part, ISymbol variable) => part.Parent switch
    {
        IConditionalOperation choice when part == choice.WhenTrue => MeansPresent(choice.Condition, variable) == false,
        IConditionalOperation choice when part == choice.WhenFalse => MeansPresent(choice.Condition, variable) == true,
        ICoalesceOperation choice => part == choice.WhenNull && Names(choice.Value, variable),
        _ => false,
    };

    // It must return what it has found. Code that returns something else remembers what it has seen, which is state.
    static bool ReturnsIfPresent(IOperation statement, ISymbol variable)
    {
        if (statement is not IConditionalOperation guard || MeansPresent(guard.Condition, variable) != true)
            return false;
        var found = guard.Condition.Descendants().Where(part => part.IsWritten())
            .Select(part => part.Variable()).OfType<ISymbol>().Append(variable).ToList();
        return guard.WhenTrue.DescendantsAndSelf().OfType<IReturnOperation>()
            .Any(exit => found.Exists(symbol => Mentions(exit, symbol)));
    }

    /// <summary>Whether the condition tests that the value is present or absent; null if it tests neither.</summary>
    static bool? MeansPresent(IOperation condition, ISymbol variable) => condition switch
    {
        IUnaryOperation { OperatorKind: UnaryOperatorKind.Not } negation => !MeansPresent(negation.Operand, variable),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.ConditionalAnd or BinaryOperatorKind.ConditionalOr } both =>
            MeansPresent(both.LeftOperand, variable) ?? MeansPresent(both.RightOperand, variable),
        IBinaryOperation test when Names(test.LeftOperand, variable) && IsNull(test.RightOperand) =>
            test.OperatorKind == BinaryOperatorKind.NotEquals,
        IIsPatternOperation test when Names(test.Value, variable) => MeansPresent(test.Pattern, variable),
        INegatedPatternOperation negation => !MeansPresent(negation.Pattern, variable),
        IConstantPatternOperation constant when IsNull(constant.Value) => false,
        _ when condition.Member()?.Name is "TryGetValue" or "ContainsKey" or "HasValue"
            && Names(condition.Receiver(), variable) => true,
        _ => null,
    };

    static bool IsNull(IOperation value) => value.Unconverted().ConstantValue is { HasValue: true, Value: null };

    static bool Names(IOperation? value, ISymbol variable) => variable.Is(value?.Unconverted().Variable());

    static bool Mentions(IOperation code, ISymbol variable) =>
        code.DescendantsAndSelf().Any(part => Names(part, variable));
}
