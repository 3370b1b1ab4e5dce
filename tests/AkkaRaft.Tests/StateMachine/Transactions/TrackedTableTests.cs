using System.Runtime.Serialization;
using AkkaRaft.Tests.Serialization;

namespace AkkaRaft.Tests.StateMachine.Transactions;

public sealed class TrackedTableTests : CodecTest
{
    const string FirstName = "AkkaRaft.Tests.StateMachine.Transactions.TrackedTableTests+First, AkkaRaft.Tests";

    readonly BareBuild<Wallet> _build;

    public TrackedTableTests()
    {
        _build = new(ActorSystem, wallet => wallet.Id);
        _build.Run(() => Wallets.AddRange(new Wallet(1), new Wallet(2), new Wallet(3)));
    }

    TrackedTable<int, Wallet> Wallets => _build.Tracked;

    IEnumerable<int> Coins => Wallets.Values.Select(wallet => wallet.Coins);

    [Fact]
    public void A_change_is_stored_however_its_row_was_reached()
    {
        Func<Wallet>[] reads =
        [
            () => Wallets[2], () => Wallets.Find(2)!, () => Wallets.GetValueOrDefault(2)!,
            () => (Wallets[1], Wallets[2]).Item2, () => Wallets.Values.ToList()[1],
            () => Wallets.Through(2).Reverse().First().Value, () => Wallets.Page(3).Rows[1].Value,
            () => ((Table<int, Wallet>)Wallets)[2],
        ];

        foreach (var read in reads) _build.Run(() => read().Coins++).ShouldBe(1);

        Coins.ShouldBe([0, reads.Length, 0]);
        _build.Warnings.ShouldBeEmpty();
    }

    [Fact]
    public void The_next_command_of_a_batch_sees_a_change_unless_an_exception_left_the_handler()
    {
        var leader = _build.Leader;
        leader.Evaluate(leader.Command(() => $"error {Wallets[1].Coins++}"),
            leader.Command(() => throw new RequestRefusedException($"{Wallets[1].Coins += 10}")),
            leader.Command(() => Wallets[1].Coins += 100));
        leader.Commit();

        Coins.ShouldBe([101, 0, 0]);
    }

    [Fact]
    public void Rows_that_a_lazy_result_changes_are_stored()
    {
        _build.Leader.Run(() => Enumerable.Range(1, 1).Select(id => Wallets[id].Coins = 5)).Failure.ShouldBeNull();

        Coins.ShouldBe([5, 0, 0]);
    }

    [Fact]
    public void A_query_or_an_untracked_read_changes_only_its_copy()
    {
        Wallets[1].Coins = 1;
        _build.Run(() =>
        {
            Wallets[3].Coins = 3;
            Wallets.AsNoTracking()[3].Coins.ShouldBe(0);
            Wallets.AsNoTracking()[1].Coins = Wallets.From(2).AsNoTracking().Before(3).Values.First().Coins = 9;
        });

        Coins.ShouldBe([0, 0, 3]);
    }

    [Fact]
    public void The_first_row_without_an_id_causes_a_warning()
    {
        _build.Warnings.ShouldBeEmpty();

        _build.Run(() => Wallets.Add(new Wallet(0)));
        _build.Run(() => Wallets.Remove(0));
        _build.Run(() => Wallets.Add(new Wallet(0)));

        _build.Warnings.ShouldHaveSingleItem().ShouldContain("whose id is 0");
    }

    [Fact]
    public void A_removed_or_replaced_object_is_no_longer_tracked()
    {
        _build.Run(() =>
        {
            var (old, next, untracked) = (Wallets.Values.ToList(), new Wallet(2), new Wallet(3));
            Wallets.Remove(old[0]).ShouldBeTrue();
            Wallets.Update(next);
            Wallets.AsNoTracking()[3] = untracked;
            // A change of old[2] would fail the command, because its row stays as it is.
            old[0].Coins = old[1].Coins = 9;
            next.Coins = untracked.Coins = 2;
        });
        Coins.ShouldBe([2, 0]);

        _build.Run(() => _ = Wallets.Remove(2, out var removed) ? removed.Coins++ : 0);
        Wallets.Keys.ShouldBe([3]);
    }

    [Fact]
    public void A_scan_does_not_bring_back_the_rows_of_a_cleared_table()
    {
        _build.Run(() =>
        {
            foreach (var wallet in Wallets.Values)
            {
                if (wallet.Id == 1) Wallets.Clear();
                wallet.Coins++;
            }

            Wallets.Add(new Wallet(1));
        });

        Coins.ShouldBe([0]);
    }

    [Fact]
    public void A_scan_gives_an_object_that_was_written_back_and_fails_at_one_that_was_replaced()
    {
        _build.Run(() => Scan(() => Wallets[3]));
        Coins.ShouldBe([1, 1, 31]);

        _build.Fail(() => Scan(() => new Wallet(3))).ShouldContain("ToList()");

        void Scan(Func<Wallet> last)
        {
            foreach (var wallet in Wallets.Values)
            {
                wallet.Coins++;
                (Wallets[3] = last()).Coins += 10;
            }
        }
    }

    [Fact]
    public void A_key_must_be_that_of_the_selector()
    {
        _build.Fail(() => Wallets[1].Id = 7).ShouldContain("its value has the key 7");
        _build.Fail(() => Wallets[7] = Wallets[1]).ShouldContain("its value has the key 1");
        _build.Fail(() => Wallets.Add(Renumbered(Wallets[1]))).ShouldContain("remove it");
        _build.Fail(() => Wallets[1] = null!).ShouldContain("Null cannot be stored");

        _build.Run(() => _ = Wallets.Remove(1, out var wallet) && Wallets.TryAdd(Renumbered(wallet)));
        Wallets.Keys.ShouldBe([2, 3, 7]);

        static Wallet Renumbered(Wallet wallet)
        {
            wallet.Id = 7;
            return wallet;
        }
    }

    [Fact]
    public void Add_needs_a_new_key_and_Update_an_old_one()
    {
        _build.Fail(() => Wallets.Add(new Wallet(1))).ShouldContain("already has");
        _build.Fail(() => Wallets.Update(new Wallet(4))).ShouldContain("has no key");
        _build.Run(() => Wallets.TryAdd(new Wallet(1) { Coins = 1 })).ShouldBe(0);
        _build.Run(() => Wallets.RemoveRange(Wallets.Values.Where(wallet => wallet.Id > 1))).ShouldBe(2);
        Wallets.Find(2).ShouldBeNull();
    }

    [Fact]
    public void A_read_on_another_thread_fails() => _build.Fail(() => Task.Factory
        .StartNew(() => Wallets[1].Coins++, default, TaskCreationOptions.LongRunning, TaskScheduler.Default)
        .GetAwaiter().GetResult()).ShouldContain("another thread");

    [Fact]
    public void An_older_contract_causes_no_write_but_a_random_default_gets_a_lasting_value()
    {
        var first = new BareBuild<First>(ActorSystem, row => row.Id);
        first.Run(() => first.Tracked.Add(new First(1, [3, 1, 2], 1.50m)));

        WritesOfRead<WithConstant>().ShouldBe(0);
        WritesOfRead<WithSet>().ShouldBe(0);
        WritesOfRead<WithDouble>().ShouldBe(0);
        var (random, seen) = (new BareBuild<WithRandom>(ActorSystem, row => row.Id).After(first), Guid.Empty);
        random.Run(() => seen = random.Tracked[1].Token).ShouldBe(1);
        random.Run(() => random.Tracked[1].Token.ShouldBe(seen)).ShouldBe(0);

        int WritesOfRead<T>() where T : class
        {
            var build = new BareBuild<T>(ActorSystem, _ => 1).After(first);
            return build.Run(() => _ = build.Tracked[1]);
        }
    }

    [Theory]
    [InlineData("[1,2],1.5,1,null", true), InlineData("[1,2],1.5,1,[2,1]", false)]
    [InlineData("[1,2],1.50,1,null", false), InlineData("[1,2],1.5,1E+20,null", false)]
    [InlineData("[1,2.0],1.5,1,null", false), InlineData("""{"Stack":[1,2]},1.5,1,null""", false)]
    public void Only_a_value_that_would_get_its_bytes_again_skips_the_second_decoding(string json, bool isVerbatim)
    {
        Codec.Admit([typeof(Mixed)]);
        var own = Codec.Encode(new Mixed([], 0, 0, []), Formats.Newest);
        var stored = new Payload(own.SerializerId, own.Manifest,
            System.Text.Encoding.UTF8.GetBytes($"""[["Items,Ratio,Price,Set"],{json}]"""));

        var read = Codec.Inspect(stored);

        (read.IsVerbatim, Codec.Encode(read.Value, Formats.Newest).Equals(stored)).ShouldBe((isVerbatim, isVerbatim));
    }

    [Fact]
    public void An_order_that_decoding_changes_causes_no_write()
    {
        var build = new BareBuild<Reordered>(ActorSystem, _ => 1);
        build.Run(() => build.Tracked.Add(new Reordered([1, 2])));

        build.Run(() => _ = build.Tracked[1]).ShouldBe(0);
        build.Run(() => build.Tracked[1].Items.Add(3)).ShouldBe(1);
    }

    [Fact]
    public void Immutable_rows_are_not_kept()
    {
        var build = new BareBuild<string>(ActorSystem, text => text.Length);
        build.Run(() =>
        {
            build.Tracked.Add("a");
            build.Tracked[1].ShouldBe("a");
            build.Leader.Scope.Transaction!.Objects.Count.ShouldBe(0);
        });
    }

    [Fact, Slow]
    public void A_command_tracks_at_most_256_MiB_and_a_migration_any_amount()
    {
        var filler = new string('x', 17 << 20);
        _build.Migrate(() => Wallets.AddRange(Enumerable.Range(4, 16).Select(id => new Wallet(id) { Text = filler })));

        _build.Fail(() => Should.Throw<InvalidOperationException>(() => Coins.Sum())).ShouldContain("AsNoTracking");
        _build.Run(() => Wallets.AsNoTracking().Values.Sum(wallet => wallet.Coins).ShouldBe(0));
        _build.Run(() => _ = Wallets[4]).ShouldBe(0, "a row that is too large to write can still be read");
    }

    [Fact]
    public void A_migration_tracks_across_its_steps_and_keeps_no_other_objects()
    {
        Wallet held = null!;
        var others = _build.Untracked;
        var migration = _build.Migrate(() => (held = Wallets[1]).Coins = Wallets[2].Coins = 5, () => held.Coins = 0,
            () =>
            {
                others[1] = others[2] = new Wallet(0);
                others[1].ShouldNotBeSameAs(others[1]);
                foreach (var (id, wallet) in others) others[id + 1] = new Wallet(wallet.Id + 1);
            });

        Coins.ShouldBe([0, 5, 0]);
        others.Values.Select(wallet => wallet.Id).ShouldBe([0, 1, 1]);
        migration.Objects.Count.ShouldBe(2);
    }

    [Fact]
    public void A_step_that_renames_a_table_keeps_what_it_has_just_changed_in_place()
    {
        _build.Migrate(() =>
        {
            Wallets[2].Coins = 5;
            _build.Store.Rename("tracked", "untracked");
        });

        _build.Untracked.Values.Select(wallet => wallet.Coins).ShouldBe([0, 5, 0]);
    }

    public sealed class Wallet(int id)
    {
        public int Id { get; set; } = id;

        public int Coins { get; set; }

        public string Text { get; set; } = "";

        public IEnumerable<int>? Lazy { get; set; }
    }

    public sealed record Mixed(List<int> Items, double Ratio, decimal Price, SortedSet<int>? Set);

    public sealed record Reordered(List<int> Items)
    {
        [OnDeserialized]
        void Reorder(StreamingContext context) => Items.Reverse();
    }

    public sealed record First(int Id, List<int> Items, decimal Price);

    [Formerly(FirstName)]
    public sealed record WithConstant(int Id, List<int> Items, decimal Price, int Rank = 3);

    [Formerly(FirstName)]
    public sealed record WithSet(int Id, SortedSet<int> Items, decimal Price);

    [Formerly(FirstName)]
    public sealed record WithDouble(int Id, List<int> Items, double Price);

    [Formerly(FirstName)]
    public sealed record WithRandom(int Id, List<int> Items, decimal Price)
    {
        public Guid Token { get; init; } = Guid.NewGuid();
    }
}
