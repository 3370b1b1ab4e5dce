namespace AkkaRaft.Simulation.Tests.Values;

internal sealed record Work;

internal sealed record Peek;

internal sealed record Save<T>(T Value);

/// <summary>A machine with a table of one type, whose handlers run what a test gives them.</summary>
internal sealed class Keeper<T> : TransactionalStateMachine
{
    public Keeper()
    {
        Rows = Table<int, T>("rows");
        Days = Table<(int Shop, DateTime Day), int>("days");
        Command((Work _) => Next());
        Command((Save<T> c) => { Rows[0] = c.Value; });
        Query((Peek _) => Next());
    }

    public Table<int, T> Rows { get; }

    public Table<(int Shop, DateTime Day), int> Days { get; }

    public Func<object?> Next { get; set; } = () => null;
}

internal static class Keepers
{
    public static void Do<T>(this MachineTester<Keeper<T>> tester, Action<Keeper<T>> handler)
    {
        tester.Machine.Next = () =>
        {
            handler(tester.Machine);
            return null;
        };
        tester.Apply(new Work());
    }

    /// <summary>Stores the value in a handler, and reads it again.</summary>
    public static T Stored<T>(T value)
    {
        using var tester = new MachineTester<Keeper<T>>();
        tester.Do(keeper => keeper.Rows[0] = value);
        return tester.Machine.Rows[0];
    }
}
