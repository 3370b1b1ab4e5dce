using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;

namespace AkkaRaft.Tests.StateMachine.Transactions;

public sealed class TransactionScopeTests : CodecTest
{
    readonly BareLeader _leader;

    public TransactionScopeTests()
    {
        _leader = new BareLeader(new PayloadTypes(ActorSystem)) { Rules = EvaluationRules.Unfragmented };
        Run(() => Purses[1] = Purses[2] = new Purse { Coins = 100 });
    }

    Table<int, Purse> Purses => _leader.Purses;

    [Fact]
    public void A_transfer_from_an_account_to_itself_changes_nothing()
    {
        Run(() =>
        {
            var (from, to) = (Purses[1], Purses[1]);
            from.Coins -= 50;
            to.Coins += 50;
            Purses[1] = from;
            Purses[1] = to;
        });

        Purses[1].Coins.ShouldBe(100);
    }

    [Fact]
    public void A_key_gives_one_object_in_reads_scans_removals_and_cells() => Run(() =>
    {
        var first = Purses[1];
        Purses.Values.First().ShouldBeSameAs(first);
        Purses.Remove(1, out var removed).ShouldBeTrue();
        removed.ShouldBeSameAs(first);
        var added = Purses[1] = new Purse();
        Purses[1].ShouldBeSameAs(added);
        _leader.Till.Value.ShouldBeSameAs(_leader.Till.Value);
        Purses.Clear();
        Purses[2] = null!;
        Purses[2].ShouldBeNull();
    });

    [Fact]
    public void A_change_that_is_not_written_back_reaches_neither_the_state_nor_the_next_command()
    {
        _leader.Evaluate(_leader.Command(() => _leader.Till.Value.Coins = Purses[1].Coins = -1),
            _leader.Command(() => Purses[1].Coins + _leader.Till.Value.Coins));

        _leader.Decode(_leader.Commit()[1]).ShouldBe(100);
        Purses[1].Coins.ShouldBe(100);
    }

    [Fact]
    public void A_scan_that_reaches_a_rewritten_row_fails_and_its_remedy_works()
    {
        var texts = _leader.Texts;
        Run(() => (texts[1], texts[2], texts[3]) = ("a", "b", "c"));

        _leader.Run(() => Shift(texts)).Failure.ShouldNotBeNull().Message.ShouldContain("ToList()");

        Run(() => Shift(texts.ToList()));
        texts.Values.ShouldBe(["a", "a", "b", "c"]);

        bool Shift(IEnumerable<KeyValuePair<int, string>> rows)
        {
            foreach (var (position, text) in rows) texts[position + 1] = text;
            return true;
        }
    }

    [Fact]
    public void A_scan_allows_earlier_writes_and_writes_to_rows_whose_values_it_will_not_read() => Run(() =>
    {
        var texts = _leader.Texts;
        (texts[1], texts[2]) = ("a", "b");
        foreach (var (key, text) in texts) texts[key] = $"{text}!";
        foreach (var key in texts.Keys) texts[2] += key;
        texts.Values.ShouldBe(["a!", "b!12"]);
    });

    [Fact]
    public void A_garbage_collection_loses_no_change_of_a_row_object()
    {
        AddPurses(megabytes: 6);

        Run(() =>
        {
            foreach (var purse in Purses.Values) purse.Coins = 7;
            GC.Collect();
            foreach (var (key, purse) in Purses) Purses[key] = purse;
        });

        Purses.Values.Count(purse => purse.Coins != 7).ShouldBe(0);
    }

    [Fact]
    public void A_scan_that_would_keep_too_many_objects_fails_although_its_handler_catches_the_error()
    {
        AddPurses(megabytes: 2);
        _leader.Rules = _leader.Rules with { HeapLimit = 8 << 20 };

        var caught = _leader.Run(() => Record.Exception(() => Purses.Values.ToList()) is null);

        caught.Failure.ShouldNotBeNull().Message.ShouldContain("more than 1 MiB");
        Run(() => Purses.AsNoTracking().Values.ToList().Count.ShouldBe(6));
    }

    [Fact]
    public void Writing_a_key_again_and_clearing_a_table_are_one_write_each()
    {
        Run(() =>
        {
            for (var key = 0; key < 1000; key++) _leader.Texts[key] = "text";
        });

        Run(() =>
        {
            _leader.Texts[0] = "before";
            _leader.Texts.Clear();
            for (var i = 0; i < 2000; i++) _leader.Texts[0] = new string('x', i < 1999 ? 10_000 : 1);
        });

        _leader.Log[^1].Size.ShouldBeLessThan(300);
        _leader.Texts.Values.ShouldBe(["x"]);
    }

    [Theory, InlineData("rows"), InlineData("changes"), InlineData("result")]
    public void A_transaction_above_its_limit_fails_at_that_write_and_changes_nothing(string what)
    {
        var (text, written) = (new string('x', 32 * 1024), 0);

        var result = _leader.Run(() =>
        {
            Purses.Remove(1);
            for (; what != "result"; written++)
            {
                if (what == "rows") _leader.Texts[written] = text;
                else _leader.Actions.Publish("feed", text);
            }

            return new string('x', TransactionScope.MaxBytes);
        });

        result.Failure!.Message.ShouldContain("exceed 16 MiB, the limit of a transaction. Split it");
        written.ShouldBeLessThan(TransactionScope.MaxBytes / text.Length);
        (Purses.Count, _leader.Texts.Count, _leader.State.View.Count).ShouldBe((2, 0, 0));
    }

    [Fact]
    public void A_handler_that_catches_the_limit_can_write_no_more_and_still_fails()
    {
        var text = new string('x', 1024 * 1024);

        var result = _leader.Run(() =>
        {
            for (var key = 0; key < 100; key++) _ = Record.Exception(() => _leader.Texts[key] = text);
            _leader.Texts.Count.ShouldBeLessThan(16);
            return "done";
        });

        result.Failure!.Message.ShouldContain("the limit of a transaction");
        _leader.Texts.ShouldBeEmpty();
    }

    void AddPurses(int megabytes)
    {
        var purse = new Purse { Filler = new string('x', 1 << 19) };
        for (var i = 0; i < 2 * megabytes; i++) Run(() => Purses[Purses.Count + 1] = purse);
    }

    void Run(Action handler) => _leader.Run(() =>
    {
        handler();
        return null;
    }).Failure.ShouldBeNull();
}
