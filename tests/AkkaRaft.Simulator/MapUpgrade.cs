using AkkaRaft.TestKit;

namespace AkkaRaft.Simulator;

/// <summary>The group switches to version 2 once and for ever, at a time that clients do not know.</summary>
public static class MapUpgrade
{
    public static readonly SequentialModel Model = new MapOfBothReleases();

    /// <summary>Adds one operation per key, the switch, which may have come at any time or not yet.</summary>
    public static History In(History history)
    {
        var keys = history.Operations.Select(operation => KeyOf(operation.Input)).Distinct()
            .Order(StringComparer.Ordinal);
        return new History(history.Operations.Concat(keys.Select((key, i) =>
            new Operation(-i, -i, new GoOver(key), IsQuery: false, TimeSpan.Zero, null, OperationOutcome.Unknown,
                null))));
    }

    static string KeyOf(object input) => input switch
    {
        Put put => put.Key,
        Delete delete => delete.Key,
        Add add => add.Key,
        Take take => take.Key,
        Raise raise => raise.Key,
        GoOver over => over.Key,
        _ => ((Get)input).Key,
    };

    sealed record GoOver(string Key);

    sealed class MapOfBothReleases : SequentialModel<(int? Value, bool IsInCents)>
    {
        public override (int? Value, bool IsInCents) Initial => (null, false);

        public override object KeyOf(object input) => MapUpgrade.KeyOf(input);

        public override ((int? Value, bool IsInCents) State, object? Output) Apply(
            (int? Value, bool IsInCents) state, object input)
        {
            var (value, isInCents) = state;
            return input switch
            {
                GoOver => ((isInCents ? value : value * 100, true), null),
                Put put => ((Stored(put.Value), isInCents), null),
                Delete => ((null, isInCents), value is not null),
                Add add => value is null ? ((Stored(add.Value), isInCents), true) : (state, false),
                Take => ((null, isInCents), value),
                Raise raise when isInCents => ((value + raise.Cents, true), value + raise.Cents),
                Raise => (state, "nothing: version 1 does not do it"),
                _ => (state, value),
            };

            int Stored(int written) => isInCents ? written * 100 : written;
        }
    }
}
