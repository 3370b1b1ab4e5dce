namespace AkkaRaft.TestKit.Checking;

/// <summary>
/// A few operations that are not linearizable. Those in <see cref="Kept"/> have answers and times. Others are weakened:
/// queries are left out, and commands may take effect at any time after their invocation, or never. So the whole
/// history has no order either.
/// </summary>
internal sealed record Counterexample
{
    public required StateSpace Space { get; init; }

    public required object? Key { get; init; }

    /// <summary>The operation that cannot be linearized: the last of the kept ones to end.</summary>
    public required Operation Offender { get; init; }

    /// <summary>Answers with which the offender could be linearized, as far as found.</summary>
    public required IReadOnlyList<object?> PossibleAnswers { get; init; }

    /// <summary>The initial state, or the one after every order of <see cref="Before"/>.</summary>
    public required int Start { get; init; }

    /// <summary>The calls that lead to <see cref="Start"/>; empty for the initial state.</summary>
    public required IReadOnlyList<Call> Before { get; init; }

    /// <summary>The operations that contradict each other, the offender included, by invocation.</summary>
    public required IReadOnlyList<Operation> Kept { get; init; }

    /// <summary>Commands that explain the answers if they begin earlier.</summary>
    public required IReadOnlyList<Operation> TooLate { get; init; }

    /// <summary>Other commands that began before the offender's end.</summary>
    public required IReadOnlyList<Operation> OtherCommands { get; init; }

    /// <summary>The longest valid order that was found, up to the offender's end.</summary>
    public required IReadOnlyList<Call> LongestOrder { get; init; }

    public required int LongestOrderState { get; init; }

    /// <summary>Whether none of <see cref="Kept"/> can be weakened. False if the search reached its limit.</summary>
    public required bool IsMinimal { get; init; }

    /// <summary>The number of operations in the history.</summary>
    public required int Operations { get; init; }
}
