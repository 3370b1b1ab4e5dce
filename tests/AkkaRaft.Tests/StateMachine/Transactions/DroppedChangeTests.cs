using AkkaRaft.Tests.Serialization;
using static AkkaRaft.Tests.StateMachine.Transactions.TrackedTableTests;

namespace AkkaRaft.Tests.StateMachine.Transactions;

public sealed class DroppedChangeTests : CodecTest
{
    readonly BareBuild<Wallet> _build;

    public DroppedChangeTests()
    {
        _build = new(ActorSystem, wallet => wallet.Id);
        _build.Run(() => Wallets[1] = _build.Cell.Value = new Wallet(1));
    }

    Table<int, Wallet> Wallets => _build.Untracked;

    [Fact]
    public void A_write_back_a_copy_or_a_removal_is_no_dropped_change()
    {
        _build.Run(() => Wallets[++Wallets[1].Coins] = Wallets[1]);
        _build.Run(() => Wallets.AsNoTracking().Values.First().Coins += 1 + _build.Leader.Till.Value.Coins);
        _build.Run(() => Wallets.Remove(Wallets[1].Coins++));
    }

    [Fact]
    public void A_random_default_is_no_change_and_hides_none()
    {
        var first = new BareBuild<First>(ActorSystem, row => row.Id);
        first.Run(() => first.Untracked[1] = new First(1, [], 0));
        var next = new BareBuild<WithRandom>(ActorSystem, row => row.Id).After(first);

        next.Run(() => _ = next.Untracked[1]).ShouldBe(0);
        next.Fail(() => next.Untracked[1].Items.Add(1)).ShouldContain("did not write it back");
    }

    [Fact]
    public void A_change_that_could_not_be_stored_is_dropped_too()
    {
        _build.Fail(() => Wallets[1].Text = new string('x', 17 << 20)).ShouldContain("did not write it back");
        _build.Fail(() => Wallets[1].Lazy = Enumerable.Range(9, 1).Select(id => Wallets[id].Coins))
            .ShouldContain("did not write it back");
    }

    [Fact]
    public void A_step_may_rewrite_more_than_it_can_keep_but_not_only_read_it()
    {
        Migrate(() => Enumerable.Range(1, 1000).ToList().ForEach(id => Wallets[id] = new Wallet(id)));
        Migrate(() =>
        {
            foreach (var (id, wallet) in Wallets) Wallets[id] = wallet;
        });

        Should.Throw<InvalidOperationException>(() => Migrate(() => _ = Wallets.Values.ToList()))
            .Message.ShouldContain("AsNoTracking()");
    }

    [Fact]
    public void A_step_may_read_more_than_it_can_keep_of_a_table_that_it_then_drops_or_clears()
    {
        Migrate(() => Enumerable.Range(1, 1000).ToList().ForEach(id => Wallets[id] = new Wallet(id)));

        Migrate(() =>
        {
            var all = Wallets.ToList();
            Wallets.Clear();
            foreach (var (id, wallet) in all) Wallets[-id] = wallet;
        });
        Migrate(() =>
        {
            var offset = _build.Cell.Value.Coins;
            foreach (var wallet in Wallets.Values) _build.Tracked.Add(new Wallet(wallet.Id + offset));
            _build.Store.Drop("untracked");
        });

        _build.Tracked.Count.ShouldBe(1000);
    }

    void Migrate(Action step) => _build.Migrate(() =>
    {
        var transaction = _build.Leader.Scope.Transaction!;
        transaction.HeapLimit = 100_000;
        _build.Leader.Scope.Migration = MigrationWrites.ToDiscard();
        step();
        transaction.LostChanges.RequireNone(_build.Store, []);
    });
}
