namespace AkkaRaft.Simulation.Tests.Machines;

public sealed class MachineTesterTests
{
    [Fact]
    public void Time_moves_only_on_request()
    {
        using var tester = new MachineTester<Workbench>();
        tester.AdvanceTime(TimeSpan.FromDays(2));

        tester.Do(machine => (machine.Now.Time.Day, machine.Now.GroupClock.TotalHours)).ShouldBe("(3, 48)");
    }

    /// <summary>A replay on any later build and runtime must draw these.</summary>
    [Fact]
    public void Random_values_stay_the_same()
    {
        using var tester = new MachineTester<Workbench>();

        tester.Do(machine => (machine.Now.NewGuid(), machine.Now.Random.Next(1000), machine.Now.Random.NextInt64(),
            string.Concat(machine.Now.Random.GetItems<char>("abcdef", 8))))
            .ShouldBe("(e3484c0b-4887-4b7a-b5c5-cd4f70648607, 399, 3718605010405808641, ddbaeebc)");
    }

    [Fact]
    public void Random_values_differ_by_entry_and_are_the_same_after_a_snapshot()
    {
        using var tester = new MachineTester<Workbench>();
        var snapshot = tester.Snapshot();
        var first = tester.Do(machine => machine.Now.NewGuid());
        tester.Do(machine => machine.Now.NewGuid()).ShouldNotBe(first);

        tester.Restore(snapshot);

        tester.Do(machine => machine.Now.NewGuid()).ShouldBe(first);
    }

    [Fact]
    public void A_handler_that_returns_a_task_is_named_as_the_cause()
    {
        using var tables = new MachineTester<AsyncTables>();
        using var fields = new MachineTester<AsyncFields>();

        Should.Throw<CommandFailedException>(() => tables.Apply("a")).Message.ShouldContain("returned a Task");
        Should.Throw<ResultUnavailableException>(() => fields.Apply("a")).Message.ShouldContain("returned a Task");
    }

    [Fact]
    public void A_typed_command_registered_as_a_query_is_refused_at_the_start() =>
        Should.Throw<ArgumentException>(() => new MachineTester<Mixed>()).Message.ShouldContain("IRaftQuery");

    public sealed class AsyncTables : TableStateMachine
    {
        public AsyncTables() => Command<string>(text => Task.FromResult(text));
    }

    public sealed class AsyncFields : RaftStateMachine
    {
        public AsyncFields() => Command<string>(text => Task.FromResult(text));
    }

    public sealed class Mixed : TableStateMachine
    {
        public Mixed() => Query((Run _) => "");
    }
}
