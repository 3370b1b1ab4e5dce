namespace AkkaRaft.Simulation.Tests.Handlers;

public sealed class RangeTests : WorkbenchTest
{
    [Fact]
    public void An_upper_bound_leaves_out_nulls_unless_a_bound_names_null()
    {
        AddRanks(null, 5, null, 9);

        Command(() =>
        {
            Ids(ByRank.Matching(0).Before((0, 7)).Values).ShouldBe("2");
            Ids(ByRank.Through((0, 9)).Matching(0).Reverse().Values).ShouldBe("4 2");
            Ids(ByRank.Matching(0).Before((0, 7)).From((0, null)).Values).ShouldBe("1 3 2");
            Ids(ByRank.Matching(0).Through((0, null)).Values).ShouldBe("1 3");
            Ids(ByRank.Matching(0).Values).ShouldBe("1 3 2 4");
            Ids(ByRank[(0, null)].Values).ShouldBe("1 3");
        });
    }

    [Fact]
    public void Matching_means_equal_and_StartingWith_the_beginning_whatever_the_key() => Command(() =>
    {
        var (words, pairs) = (Machine.Words, Machine.Pairs);
        (words["a1"], words["a10"], words["b"]) = (1, 2, 3);
        (pairs[("a1", "x")], pairs[("a1", "xy")], pairs[("a1", "y")], pairs[("a10", "x")]) = (1, 2, 3, 4);

        words.Matching("a1").Values.ShouldBe([1]);
        words.StartingWith("a1").Values.ShouldBe([1, 2]);
        words.StartingWith("").Values.ShouldBe([1, 2, 3]);
        pairs.Matching("a1").Values.ShouldBe([1, 2, 3]);
        pairs.StartingWith("a1").Values.ShouldBe([1, 2, 3, 4]);
        pairs.StartingWith(("a1", "x")).Values.ShouldBe([1, 2]);
        Should.Throw<ArgumentException>(() => Items.StartingWith(1)).Message.ShouldContain("use Matching");
    });

    [Fact]
    public void A_continuation_of_another_prefix_or_key_is_refused_while_other_bounds_may_move()
    {
        AddRanks(1, 1, 2, 3);

        Command(() =>
        {
            var next = ByRank.Matching(0).Page(1).Continuation;

            Should.Throw<ArgumentException>(() => ByRank.Matching(1).Page(1, next)).Message.ShouldContain("other rows");
            Should.Throw<ArgumentException>(() => ByRank[(0, 2)].Page(1, next));
            ByRank[(0, 1)].Page(1, next).Rows.Single().Value.Id.ShouldBe(2);
            ByRank.Matching(0).From((0, 3)).Page(1, next).Rows.Single().Value.Id.ShouldBe(4);
        });
    }

    // A command tracks each row that it decodes.
    [Fact]
    public void Count_Any_and_Skip_decode_no_row_that_they_pass()
    {
        AddRanks(1, 2, 3);

        Command(() =>
        {
            (ByRank.Count(), Items.Values.Count(), ByRank.Values.Any()).ShouldBe((3, 3, true));
            Items.Values.Skip(2).First().Id.ShouldBe(3);

            Ids(Items.Local).ShouldBe("3");
        });
    }

    [Fact]
    public void A_key_that_is_too_long_to_be_stored_finds_nothing() => Command(() =>
    {
        var (words, text) = (Machine.Words, new string('x', 5000));
        words["x"] = 1;

        (words.ContainsKey(text), words.TryGetValue(text, out _), words.Remove(text)).ShouldBe((false, false, false));
        words.StartingWith(text).ShouldBeEmpty();
        words.Before(text).Values.ShouldBe([1]);
        Machine.Items.Store.All.First(table => table.Name == "words").KeyType!.EncodeAny(new string('x', 100_000))
            .Length.ShouldBe(4098, "the storage keeps the length of a key in two bytes, and copies keys to the stack");
        Should.Throw<KeyNotFoundException>(() => words[text]);
        Should.Throw<ArgumentException>(() => words[text] = 1);
    });
}
