using AkkaRaft.TestKit.Checking;

namespace AkkaRaft.TestKit;

/// <summary>
/// Checks that one machine could have given a history, one operation after the other, each between invocation and
/// return (Herlihy and Wing, 1990). It knows nothing of Raft.
/// </summary>
public static class Linearizability
{
    /// <summary>The configurations to try per key.</summary>
    public const int DefaultConfigurationLimit = 1_000_000;

    const int QuickLimit = 20_000;

    /// <summary>
    /// Searches for an order that explains every answer. A successful operation takes effect between invocation and
    /// return (equal times are concurrent), an unknown one after its invocation or never, a refused one never. The
    /// repeats of an idempotency key count as one operation, and the model gets its command without the key.
    /// </summary>
    /// <param name="history">What the clients saw.</param>
    /// <param name="model">What the machine should do.</param>
    /// <param name="configurationLimit">Configurations per key before <see cref="Verdict.Undecided"/>. A million takes
    /// some seconds and some hundred MB.</param>
    /// <returns>A failure has a minimal counterexample as text and picture.</returns>
    public static Verdict Of(History history, SequentialModel model, int configurationLimit = DefaultConfigurationLimit)
    {
        ArgumentNullException.ThrowIfNull(history);
        ArgumentNullException.ThrowIfNull(model);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(configurationLimit);

        Verdict? undecided = null;
        foreach (var operations in Parts(history, model))
        {
            var (key, space) = (operations.Key, model.NewSpace());
            var calls = operations.Select(operation => Call.Of(operation, space)).ToList();
            switch (Judge(space, calls, configurationLimit, out var offender, out var result))
            {
                case SearchEnd.None:
                    var counterexample = CounterexampleShrinking.Of(space, key, calls, configurationLimit, offender);
                    return Verdict.Failed(CounterexampleText.Of(counterexample),
                        CounterexamplePicture.Of(counterexample));
                case SearchEnd.GaveUp:
                    undecided ??= Verdict.Undecided(CounterexampleText.OfUndecided(space, key, calls, result));
                    break;
            }
        }

        return undecided ?? Verdict.Passed;
    }

    // A quick search decides most histories; then a quick search for a contradiction comes before the long search.
    static SearchEnd Judge(StateSpace space, List<Call> calls, int limit, out Call? offender, out SearchResult result)
    {
        offender = null;
        var problem = new Problem(space, StateSpace.Initial, calls);
        result = Search.Run(problem, Math.Min(limit, QuickLimit));
        if (result.End != SearchEnd.GaveUp) return result.End;
        offender = CounterexampleShrinking.FindOffender(space, calls, result.Longest);
        if (offender is not null) return SearchEnd.None;
        if (limit > QuickLimit) result = Search.Run(problem, limit);
        return result.End;
    }

    // Keys in the order of their appearance.
    static ILookup<object?, Operation> Parts(History history, SequentialModel model)
    {
        var byKey = RepeatedKeys.Merge(history.Operations)
            .Where(each => each is { Outcome: not OperationOutcome.NotDone, IsLocal: false })
            .ToLookup(operation => model.KeyOf(operation.Input));
        if (byKey.Count == 1 || !byKey.Contains(null)) return byKey;
        var (keyed, withoutKey) = (byKey.First(part => part.Key is not null).First(), byKey[null].First());
        throw new ArgumentException(
            $"{model.GetType().Name} gives a key to {model.DescribeInput(keyed.Input)} and none to "
            + $"{model.DescribeInput(withoutKey.Input)}. Parts of a state are judged apart, so an input that "
            + "touches all of them cannot be judged: give every input a key, or none.", nameof(model));
    }
}
