using System.Text;
using AkkaRaft.Simulation.Tests.Shrinking;

namespace AkkaRaft.Simulation.Tests.Values;

/// <summary>
/// The rule for all stored values, on generated classes: a row behaves like an object that was never stored, or its
/// type or its write is refused with the name of the member at fault.
/// </summary>
[Collection(LocalZone.Users)]
public sealed class StoredValueProperties(ITestOutputHelper output)
{
    const int Changes = 2;

    [Fact]
    [Slow]
    public void A_value_comes_back_with_the_same_behavior_or_is_refused_by_name()
    {
        using var zone = new LocalZone("Asia/Tokyo");
        var random = new Random((int)(HuntSeeds.First(output) % int.MaxValue));
        var generator = new GeneratedRows(random);
        List<GeneratedRow> rows =
            [.. Enumerable.Range(0, PropertyHunt.Iterations(200)).Select(number => generator.Next($"Row{number}"))];
        var assembly = ScriptCompiler.Compile(GeneratedRows.Preamble + string.Concat(rows.Select(row => row.Source)));

        var refused = rows.Count(row => IsRefused(row, assembly.GetType(row.Name)!, isSent: random.Next(2) == 0));

        refused.ShouldBeInRange(1, rows.Count / 2);
    }

    static bool IsRefused(GeneratedRow row, Type type, bool isSent)
    {
        List<string> expected = [.. Enumerable.Range(0, Changes + 1).Select(changes => InMemory(type, changes))];
        try
        {
            Stored(type, isSent).ShouldBe(expected, row.Source);
            return false;
        }
        catch (Exception refusal) when (refusal is ArgumentException or RaftException)
        {
            row.Suspects.Any(refusal.Message.Contains).ShouldBeTrue($"{refusal.Message}\n{row.Source}");
            return true;
        }
    }

    static IGeneratedRow Filled(Type type)
    {
        var row = (IGeneratedRow)Activator.CreateInstance(type)!;
        row.Fill();
        return row;
    }

    // Each request of an application gets a fresh object from its database, so a cache lasts for one observation.
    static string InMemory(Type type, int changes)
    {
        var row = Filled(type);
        for (var i = 0; i < changes; i++) row.Change();
        return row.Observe();
    }

    static List<string> Stored(Type type, bool isSent)
    {
        using var tester = new MachineTester<RaftStateMachine>(
            () => (RaftStateMachine)Activator.CreateInstance(typeof(Machine<>).MakeGenericType(type))!);
        tester.Apply(isSent ? Activator.CreateInstance(typeof(Save<>).MakeGenericType(type), Filled(type))! : "fill");
        List<string> observed = [];
        for (var i = 0; i <= Changes; i++)
        {
            if (i > 0) tester.Apply("change");
            var snapshot = tester.Snapshot();
            Encoding.UTF8.GetString(snapshot.Bytes).ShouldNotContain(GeneratedRows.Secret);
            IGeneratedRow.Process++;
            tester.Restore(snapshot);
            observed.Add((string)tester.Apply("observe")!);
        }

        return observed;
    }

    sealed class Machine<T> : TransactionalStateMachine where T : class, IGeneratedRow
    {
        public Machine()
        {
            var rows = Table("rows", (T _) => 1);
            Command((Save<T> c) => rows.Add(c.Value));
            Command((string step) =>
            {
                if (step == "fill") rows.Add((T)Filled(typeof(T)));
                if (step == "change") rows[1].Change();
                return step == "observe" ? rows[1].Observe() : null;
            });
        }
    }
}
