using System.Reflection;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Simulation.Tests.Deployments;

/// <summary>A change of a member's type that has no finding reads each old value as it was.</summary>
public sealed class TypeChangePropertyTests(ITestOutputHelper output)
{
    const int Pairs = 600;
    const int Values = 20;

    readonly List<string> _faults = [];
    int _passed;

    [Fact, Slow]
    public void A_change_that_passes_reads_each_old_value_as_it_was()
    {
        var types = new TypePairs(new Random(unchecked((int)HuntSeeds.First(output))));
        var check = GetType().GetMethod(nameof(Check), BindingFlags.Instance | BindingFlags.NonPublic)!;

        for (var pair = 0; pair < Pairs; pair++)
        {
            var (old, next) = types.Pair(depth: pair % 3);
            if (old != next) check.MakeGenericMethod(old, next).Invoke(this, [types]);
        }

        _faults.ShouldBeEmpty(string.Join('\n', _faults));
        _passed.ShouldBeGreaterThan(Pairs / 10, "the property says nothing if all changes are findings");
    }

    void Check<TOld, TNext>(TypePairs types)
    {
        using var old = Start<TOld>();
        using var next = Start<TNext>();
        if (old is null || next is null) return;
        var (stored, schema) = (old.Machine.Replica.Trial.Schema.Tables.Single(), next.Machine.Replica.Trial.Schema);
        RecordedSection[] record = [new(stored.Table.Name, stored.Section, SectionState.Latest)];
        var review = new SchemaReview(next.Machine.Definition, schema, record, TimeProvider.System)
            { Version = 1, HasRows = false };
        if (review.Run().Any()) return;

        _passed++;
        Dictionary<int, object?> written = [];
        for (var id = 0; id < Values; id++)
        {
            // A value that cannot be created or stored proves nothing.
            if (Record.Exception(() => old.Machine.Value = (TOld)types.ValueOf(typeof(TOld))!) is null
                && Record.Exception(() => old.Apply(new Gift(id))) is null) written[id] = old.Machine.Value;
        }

        next.Restore(old.Snapshot());
        foreach (var (id, value) in written)
        {
            var error = Record.Exception(() => next.Query(new Describe(id)));
            if (error is null && TypePairs.AreSame(value, next.Machine.Value)) continue;
            _faults.Add($"{TypeText.Of(typeof(TOld))} as {TypeText.Of(typeof(TNext))}: "
                + (error is null ? $"{value} has become {next.Machine.Value}" : "a value is unreadable"));
            return;
        }
    }

    /// <returns>Null if a node would refuse the type.</returns>
    static MachineTester<Rows<T>>? Start<T>()
    {
        MachineTester<Rows<T>>? tester = null;
        return Record.Exception(() => tester = new()) is null ? tester : null;
    }

    public sealed record Box<T>(T Value);

    public sealed class Rows<T> : TransactionalStateMachine
    {
        public Rows()
        {
            var rows = Table<int, Box<T>>("rows");
            Command((Gift c) => { rows[c.Id] = new Box<T>(Value!); });
            Query((Describe q) => $"{Value = rows[q.Id].Value}");
        }

        /// <summary>What the next command stores, or what the last query has read.</summary>
        public T? Value { get; set; }
    }
}
