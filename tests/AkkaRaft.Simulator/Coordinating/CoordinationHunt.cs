using System.Collections.Immutable;
using System.Text;
using AkkaRaft.Coordination;
using AkkaRaft.Coordination.Machine;
using AkkaRaft.TestKit;

namespace AkkaRaft.Simulator.Coordinating;

/// <summary>Clients run transactions, while the nodes' processes compete for locks and watch the keys.</summary>
internal static class CoordinationHunt
{
    public static void Define(Scenario scenario) => scenario
        .StateMachine(() => new CoordinationMachine()).NextStateMachine(() => new CoordinationMachine())
        .Settings(settings => settings.With("feed.max-changes = 16, max-command-size = 2048B").WithInternal(old =>
            old with
            {
                AppendMaxBytes = 8192,
                // In the smallest chunks that seeds draw, this state's snapshots would take most of a run's time.
                SnapshotStoreChunkBytes = Math.Max(old.SnapshotStoreChunkBytes, 2048),
            }))
        .Clients(3, Input, operationsPerSecond: 20).Check(history => Linearizability.Of(history, new Model()))
        .Application = cluster => new Coordinators(cluster);

    /// <summary>Options that keep timers and continuations in the simulation.</summary>
    public static CoordinationOptions OptionsOf(TestKit.Kernel.SimulatedHost host) =>
        new() { TimeProvider = host.Time, Scheduler = host.Tasks };

    static object Input(SimulationRandom random)
    {
        if (random.Chance(0.3)) return new GetKey(Key());
        return random.Chance(0.3)
            ? PutKey.Command(Key(), KeyLimits.BytesOf(Value()))
            : new Transact(Some(0, Condition), Some(1, Operation), Some(0, Operation));

        T[] Some<T>(int fewest, Func<T> make) =>
            [.. Enumerable.Range(0, random.Between(fewest, 2)).Select(_ => make())];
        string Key() => random.Pick("a", "b1", "b2");
        string Value() => random.Pick("x", "y", "z");
        KeyCondition Condition() => random.Pick(
            KeyCondition.Exists(Key()), KeyCondition.IsMissing(Key()), KeyCondition.ValueIs(Key(), Value()));
        KeyOperation Operation() => random.Pick(KeyOperation.Put(Key(), Value()), KeyOperation.Put(Key(), Value()),
            KeyOperation.Get(Key()), KeyOperation.Delete(Key()), KeyOperation.DeletePrefix("b"));
    }

    /// <summary>Revisions are left out: they depend on the log.</summary>
    sealed class Model : SequentialModel<ImmutableSortedDictionary<string, string>>
    {
        public override ImmutableSortedDictionary<string, string> Initial =>
            ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

        public override IEqualityComparer<ImmutableSortedDictionary<string, string>> StateComparer { get; } =
            EqualityComparer<ImmutableSortedDictionary<string, string>>.Create(
                (one, other) => one!.SequenceEqual(other!), keys => keys.Count);

        public override (ImmutableSortedDictionary<string, string> State, object? Output) Apply(
            ImmutableSortedDictionary<string, string> state, object input)
        {
            if (input is byte[] bytes && new PutKey(bytes) is var put)
                return (state.SetItem(put.Key, Encoding.UTF8.GetString(put.Value)), true);
            if (input is not Transact transact) return (state, state.GetValueOrDefault(((GetKey)input).Key));
            var succeeded = transact.If.All(condition => condition.HoldsFor(
                state.TryGetValue(condition.Key, out var text)
                    ? new KeyEntry(condition.Key, KeyLimits.BytesOf(text), 1, 1, 1, 0)
                    : null));
            List<string?> read = [];
            var deleted = 0;
            foreach (var step in succeeded ? transact.Then : transact.Else)
            {
                if (step.Kind == KeyOperationKind.Get) read.Add(state.GetValueOrDefault(step.Key));
                if (step.Kind == KeyOperationKind.Put)
                    state = state.SetItem(step.Key, Encoding.UTF8.GetString(step.Value!));
                var gone = state.Keys.Where(key => step.Kind == KeyOperationKind.Delete ? key == step.Key
                    : step.Kind == KeyOperationKind.DeletePrefix && key[0] == step.Key[0]).ToList();
                (state, deleted) = (state.RemoveRange(gone), deleted + gone.Count);
            }

            return (state, Text(succeeded, read, deleted));
        }

        public override bool SameOutput(object input, object? expected, object? recorded) =>
            Equals(expected, recorded switch
            {
                TransactOutcome { Result: { } result } =>
                    Text(result.Succeeded, result.Read.Select(entry => entry?.Text), result.Deleted),
                byte[] row when input is GetKey => new StoredKey(row).At("").Text,
                byte[] result => PutKey.RevisionIn(result) > 0,
                _ => recorded,
            });

        static string Text(bool succeeded, IEnumerable<string?> read, long deleted) =>
            $"{succeeded}, read [{string.Join(", ", read)}], deleted {deleted}";
    }
}
