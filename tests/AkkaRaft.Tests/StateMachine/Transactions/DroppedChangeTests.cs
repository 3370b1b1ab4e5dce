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
    public void A_table_a_cell_and_an_initial_value_each_warn_once_and_store_nothing()
    {
        var till = _build.Leader.Till;
        for (var i = 0; i < 3; i++)
            _build.Run(() => Wallets[1].Coins = _build.Cell.Value.Coins = till.Value.Coins = 5).ShouldBe(0);

        _build.Warnings.Count.ShouldBe(3);
        _build.Warnings[0].ShouldMatch("RunHandler.*\"untracked\".*tracked table");
        _build.Warnings[2].ShouldMatch("\"till\".*cell's Value");
    }

    [Theory, InlineData(100, 1), InlineData(101, 0), InlineData(1000, 1)]
    public void The_first_hundred_runs_and_every_thousandth_are_checked(int run, int warnings)
    {
        for (var i = 2; i < run; i++) _build.Run(() => _ = Wallets[1]);

        _build.Run(() => Wallets[1].Coins++);

        _build.Warnings.Count.ShouldBe(warnings);
    }

    [Fact]
    public void A_write_back_a_copy_a_removal_or_a_random_default_is_no_dropped_change()
    {
        _build.Run(() => Wallets[++Wallets[1].Coins] = Wallets[1]);
        _build.Run(() => Wallets.AsNoTracking().Values.First().Coins += 1 + _build.Leader.Till.Value.Coins);
        _build.Run(() => Wallets.Remove(Wallets[1].Coins++));
        var first = new BareBuild<First>(ActorSystem, row => row.Id);
        first.Run(() => first.Untracked[1] = new First(1, [], 0));
        var next = new BareBuild<WithRandom>(ActorSystem, row => row.Id).After(first);
        next.Run(() => _ = next.Untracked[1]);

        _build.Warnings.Concat(next.Warnings).ShouldBeEmpty();
    }

    [Fact]
    public void The_check_never_fails_a_command()
    {
        _build.Run(() => Wallets[1].Text = new string('x', 17 << 20)).ShouldBe(0);
        _build.Run(() => Wallets[1].Lazy = Enumerable.Range(9, 1).Select(id => Wallets[id].Coins)).ShouldBe(0);
    }
}
