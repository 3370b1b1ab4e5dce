using System.Runtime.CompilerServices;

namespace AkkaRaft.TestKit.Checking;

/// <summary>An answer that the linearizability search tries in place of the recorded one.</summary>
internal sealed record Answer(object? Value);

/// <summary>
/// An operation in the linearizability search. It takes effect between <c>Invoked</c> and <c>Returned</c>, which is
/// <see cref="TimeSpan.MaxValue"/> if the call is optional (its outcome is unknown).
/// </summary>
internal sealed record Call(Operation Operation, int Input, TimeSpan Invoked, TimeSpan Returned)
{
    /// <summary>May take effect or not, with any answer.</summary>
    public bool IsOptional { get; private init; }

    /// <summary>Replaces the recorded output.</summary>
    public Answer? Instead { get; init; }

    public static Call Of(Operation operation, StateSpace space)
    {
        var call = new Call(operation, space.NumberOf(operation.Input), operation.Invoked, TimeSpan.MaxValue)
            { IsOptional = true };
        if (operation.Outcome != OperationOutcome.Done) return call;
        if (operation.Returned is not { } returned || returned < operation.Invoked)
            throw new ArgumentException($"Operation #{operation.Number} is done, but it returned at "
                + $"{operation.Returned?.ToString() ?? "no time"} and was invoked at {operation.Invoked}. "
                + "An operation that is done needs a time of return, not before that of its invocation.");
        return call with { Returned = returned, IsOptional = false };
    }

    /// <summary>The call made optional. Each order that explains the call explains this too.</summary>
    public Call Forgotten() => this with { Returned = TimeSpan.MaxValue, IsOptional = true, Instead = null };

    /// <summary>An optional call without its time of invocation.</summary>
    public Call AtAnyTime() => this with { Invoked = TimeSpan.MinValue };

    // Two calls are never equal.
    public bool Equals(Call? other) => ReferenceEquals(this, other);

    public override int GetHashCode() => RuntimeHelpers.GetHashCode(this);
}

/// <summary>The input of a search: calls to linearize from a given state.</summary>
internal sealed class Problem
{
    public Problem(StateSpace space, int initial, IEnumerable<Call> calls)
    {
        Space = space;
        Initial = initial;
        var all = calls.ToList();
        Required = [.. all.Where(call => !call.IsOptional).OrderBy(call => call.Invoked)
            .ThenBy(call => call.Operation.Number)];
        // Without an answer a query does not matter.
        Optional = [.. all.Where(call => call.IsOptional && !call.Operation.IsQuery)
            .OrderBy(call => call.Invoked).ThenBy(call => call.Operation.Number)
            .GroupBy(call => call.Input).Select(alike => alike.ToArray())];
    }

    public StateSpace Space { get; }

    public int Initial { get; }

    /// <summary>The calls with a known answer, in the order of invocation.</summary>
    public Call[] Required { get; }

    /// <summary>Optional calls by input, then by invocation: an earlier one can replace a later one.</summary>
    public Call[][] Optional { get; }
}
