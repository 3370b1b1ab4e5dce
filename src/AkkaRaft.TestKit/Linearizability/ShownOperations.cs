namespace AkkaRaft.TestKit.Checking;

/// <summary>The role of an operation in the report of a <see cref="Counterexample"/>.</summary>
internal enum ShownAs
{
    /// <summary>Cannot be linearized.</summary>
    Offender,

    /// <summary>Contradicts the offender by its answer and its times.</summary>
    Kept,

    /// <summary>Would explain the answers if it began earlier.</summary>
    TooLate,

    /// <summary>Its outcome does not matter.</summary>
    Context,
}

/// <summary>An operation in a report. <c>Place</c> is its rank in the longest order, among those shown.</summary>
internal sealed record ShownOperation(Operation Operation, ShownAs As, string Input, string Outcome, int? Place)
{
    public string Number => $"#{Operation.Number}";

    public TimeSpan? Ended => Operation.Returned;

    public bool IsOpen => Operation.Outcome == OperationOutcome.Unknown;
}

/// <summary>Selects the operations that a counterexample's text and picture show.</summary>
internal static class ShownOperations
{
    const int ContextShown = 8;
    const int KeptShown = 24;

    public static List<ShownOperation> Of(Counterexample counterexample)
    {
        var parts = new Dictionary<Operation, ShownAs>(ReferenceEqualityComparer.Instance);
        foreach (var operation in counterexample.OtherCommands.OrderByDescending(operation => operation.Invoked)
            .Take(ContextShown))
            parts[operation] = ShownAs.Context;
        foreach (var operation in counterexample.TooLate.TakeLast(KeptShown)) parts[operation] = ShownAs.TooLate;
        foreach (var operation in counterexample.Kept.TakeLast(KeptShown)) parts[operation] = ShownAs.Kept;
        parts[counterexample.Offender] = ShownAs.Offender;

        var places = new Dictionary<Operation, int>(ReferenceEqualityComparer.Instance);
        foreach (var call in counterexample.LongestOrder.Where(call => parts.ContainsKey(call.Operation)))
            places.Add(call.Operation, places.Count + 1);

        var model = counterexample.Space.Model;
        return
        [
            .. parts.Keys.OrderBy(operation => operation.Invoked).ThenBy(operation => operation.Number)
            .Select(operation => new ShownOperation(
                operation, parts[operation], model.DescribeInput(operation.Input), Outcome(model, operation),
                places.TryGetValue(operation, out var place) ? place : null)),
        ];
    }

    public static string Outcome(SequentialModel model, Operation operation) => operation.Outcome switch
    {
        OperationOutcome.Done => $"-> {model.DescribeOutput(operation.Output)}",
        _ => "-> unknown",
    };

    /// <summary>The answers that the offender could have given, as the end of a sentence.</summary>
    public static string RightAnswers(Counterexample counterexample)
    {
        var model = counterexample.Space.Model;
        var recorded = counterexample.Offender.Output;
        var same =
            counterexample.PossibleAnswers.Any(
                answer => model.DescribeOutput(answer) == model.DescribeOutput(recorded));
        var answers = counterexample.PossibleAnswers.Select(answer => same
            ? Typed(model, answer)
            : model.DescribeOutput(answer)).ToList();
        if (answers.Count == 0) return "not known";
        return string.Join(" or ", answers)
            + (same ? $" (it answered {Typed(model, recorded)}: mind the types, or override SameOutput)" : "");
    }

    static string Typed(SequentialModel model, object? output) =>
        $"{model.DescribeOutput(output)} ({output?.GetType().Name ?? "null"})";
}
