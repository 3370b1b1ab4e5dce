namespace AkkaRaft.Simulation.Tests.Machines;

public sealed class TableTests : IDisposable
{
    readonly MachineTester<Workbench> _tester = new();

    public TableTests() => _tester.Do(machine =>
    {
        foreach (var word in new[] { "b", "ab", "a", "B", "abc", "c" }) machine.Words.Add(word, word.Length);
        foreach (var key in new[] { ("ann", 2026, 2), ("anne", 2025, 1), ("ann", 2025, -1), ("ann", 2026, 10) })
            machine.Sales[key] = null;
        return null;
    });

    Table<string, int> Words => _tester.Machine.Words;

    public void Dispose() => _tester.Dispose();

    [Fact]
    public void Ranges_and_prefixes_go_both_ways()
    {
        Words.Keys.ShouldBe(["B", "a", "ab", "abc", "b", "c"]);
        Words.Range("ab", "c").Keys.ShouldBe(["ab", "abc", "b"]);
        Words.After("ab").Through("c").Reverse().Keys.ShouldBe(["c", "b", "abc"]);
        Words.StartingWith("ab").Values.ShouldBe([2, 3]);
        Words.StartingWith("").Count().ShouldBe(6);
        Words.StartingWith("a").From("B").Before("abc").Keys.ShouldBe(["a", "ab"]);
        Words.Range("c", "a").ShouldBeEmpty();

        var sales = _tester.Machine.Sales;
        sales.Matching("ann").Keys.Select(key => key.Number).ShouldBe([-1, 2, 10]);
        sales.Matching(("ann", 2026)).Reverse().Keys.Select(key => key.Number).ShouldBe([10, 2]);
        Should.Throw<ArgumentException>(() => sales.Matching(2026)).Message.ShouldContain("does not begin with");
    }

    [Fact]
    public void A_page_continues_after_its_last_row_even_if_that_is_gone()
    {
        var first = Words.Reverse().Page(2);
        _tester.Do(machine => machine.Words.Remove("b"));
        var second = Words.Reverse().Page(4, first.Continuation);

        first.Rows.Concat(second.Rows).Select(row => row.Key).ShouldBe(["c", "b", "abc", "ab", "a", "B"]);
        second.Continuation.ShouldBeNull();
        Should.Throw<ArgumentException>(() => Words.Page(2, "not one!")).Message.ShouldContain("not a continuation");
        Should.Throw<ArgumentException>(() => Words.Page(2, "null"));
    }

    [Fact]
    public void Read_only_bytes_are_copied_when_written_and_not_when_read()
    {
        byte[] buffer = [1, 2, 3];
        _tester.Do(machine => machine.Files[1] = buffer);
        buffer[0] = 9;
        _tester.Do(machine => machine.Files[2] = machine.Key.Value);

        var files = _tester.Machine.Files;
        files.Values.Select(file => Convert.ToHexString(file.Span)).ShouldBe(["010203", ""]);
        files[1].Span.Overlaps(files[1].Span).ShouldBeTrue();
    }

    [Fact]
    public void A_query_may_return_a_range() => string.Concat(_tester.Query(new Rows())).ShouldBe("[ab, 2][abc, 3]");

    [Fact]
    public void An_impossible_array_is_the_commands_fault()
    {
        var length = int.MaxValue;

        Should.Throw<CommandFailedException>(() => _tester.Do(_ => new byte[length]));
    }

    [Fact]
    public void A_handler_that_throws_changes_nothing()
    {
        var failed = Should.Throw<CommandFailedException>(() => _tester.Do(machine =>
        {
            machine.Words["a"] = 7;
            machine.Words.Remove("b");
            machine.Words.Clear();
            machine.Words.Add("new", 1);
            machine.Main.Value = new Account { Balance = 5 };
            return machine.Words["mistyped"];
        }));

        (failed.Outcome, failed.ExceptionType, failed.ExceptionMessage).ShouldBe((RaftOutcome.NotApplied,
            "System.Collections.Generic.KeyNotFoundException", "The table \"words\" has no key \"mistyped\"."));
        string.Concat(Words).ShouldBe("[B, 1][a, 1][ab, 2][abc, 3][b, 1][c, 1]");
        _tester.Machine.Main.Value.Balance.ShouldBe(0);
    }

    [Theory]
    [InlineData(typeof(OutOfMemoryException)), InlineData(typeof(TypeLoadException))]
    [InlineData(typeof(MissingMethodException)), InlineData(typeof(FileLoadException))]
    public void A_fault_of_the_process_stops_the_node_instead(Type fault) =>
        Should.Throw<StateMachineFailedException>(() => _tester.Do(
            _ => throw new InvalidOperationException("wrapped", (Exception)Activator.CreateInstance(fault)!)));

    [Fact]
    public void A_handler_may_write_while_it_enumerates()
    {
        _tester.Do(machine => machine.Words.Keys.Count(word => machine.Words.Remove(word)
            && machine.Words.TryAdd($"{word}!", 0))).ShouldBe("6");

        Words.Keys.ShouldBe(["B!", "a!", "ab!", "abc!", "b!", "c!"]);
    }

    [Fact]
    public void No_reference_reaches_the_state()
    {
        var kept = new Account { Balance = 1 };
        _tester.Do(machine => machine.Main.AsNoTracking().Value.Balance = 9);
        _tester.Machine.Main.Value.Balance.ShouldBe(0);

        _tester.Do(machine => machine.Main.Value = kept);
        kept.Balance = 2;
        _tester.Machine.Main.Value.Balance.ShouldBe(1);
    }

    [Fact]
    public void A_lazy_value_that_reads_a_table_is_stored_under_its_own_key()
    {
        _tester.Do(machine => machine.Baskets["ann"] = new Basket("abc xyz".Split(' ').Where(Words.ContainsKey)));

        _tester.Machine.Baskets["ann"].Items.ShouldBe(["abc"]);
    }

    [Fact]
    public void A_value_that_cannot_be_read_back_fails_the_command_that_writes_it() =>
        Should.Throw<CommandFailedException>(() => _tester.Do(machine => machine.Baskets["ann"] = new Basket([])))
            .Message.ShouldContain("could not be read back");

    [Fact]
    public void Only_a_command_writes()
    {
        Should.Throw<QueryFailedException>(() => _tester.Read(machine => machine.Words.TryAdd("a", 1)))
            .Message.ShouldContain("outside a command handler");
        Should.Throw<InvalidOperationException>(() => Words.Remove("a"));
        Words.Count.ShouldBe(6);
    }

    [Fact]
    public void A_snapshot_restores_the_rows_of_its_moment()
    {
        var snapshot = _tester.Snapshot();
        _tester.Do(machine => machine.Words.Update("a", count => count + 1)).ShouldBe("2");

        _tester.Restore(snapshot);

        (Words["a"], Words.Count).ShouldBe((1, 6));
        _tester.Machine.Sales[("ann", 2026, 10)].ShouldBeNull();
    }
}
