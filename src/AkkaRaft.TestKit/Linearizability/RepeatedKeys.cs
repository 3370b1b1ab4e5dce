namespace AkkaRaft.TestKit.Checking;

/// <summary>Turns the operations with idempotency keys into the plain commands that a model knows.</summary>
internal static class RepeatedKeys
{
    public static object CommandOf(object input) => input is IdempotentCommand keyed ? keyed.Command : input;

    /// <summary>
    /// The operations that got the same index for a key become one. It took effect before the first of them returned,
    /// and after the invocation of one of them, or of an attempt with an unknown outcome. Such attempts stay too,
    /// because a key may have expired.
    /// </summary>
    public static IEnumerable<Operation> Merge(IEnumerable<Operation> operations)
    {
        var byKey = operations.ToLookup(operation => operation.Input is IdempotentCommand keyed
            ? (keyed.Key, keyed.Scope, keyed.User)
            : ((string, string?, string?)?)null);
        return byKey.SelectMany(attempts => attempts.Key is null ? attempts : OfOneKey(attempts))
            .OrderBy(operation => operation.Number);
    }

    static IEnumerable<Operation> OfOneKey(IEnumerable<Operation> attempts)
    {
        var unknown = attempts.Where(attempt => attempt.Outcome == OperationOutcome.Unknown).ToList();
        return attempts.Where(attempt => attempt.Outcome == OperationOutcome.Done).GroupBy(done => done.Index)
            .Select(same => same.MinBy(done => done.Returned)! with
                { Invoked = same.Concat(unknown).Min(attempt => attempt.Invoked) })
            .Concat(unknown).Select(attempt => attempt with { Input = CommandOf(attempt.Input) });
    }
}
