using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;

namespace AkkaRaft.Tests.StateMachine.Transactions;

public sealed class OtherBuildsRowsTests : CodecTest
{
    const string Name = "AkkaRaft.Tests.StateMachine.Transactions.Purse, AkkaRaft.Tests";

    [Fact]
    public void A_member_is_not_dropped_even_if_it_seems_to_have_its_default()
    {
        var leader = With(new NewerPurse(100, "", Guid.Empty, Available: 0));

        leader.Run(() => leader.Purses[1].Coins).Failure.ShouldBeNull();
        leader.Run(() => leader.Purses[1] = leader.Purses[1]).Failure!.Message.ShouldContain("\"Available\"");
    }

    [Fact]
    public void Replicas_are_equal_although_a_new_member_and_a_cell_start_at_random()
    {
        var older = new OlderPurse(100, "");

        With(older).Hashes().ShouldBe(With(older).Hashes());
        With(older).Hashes().ShouldNotBe(With(older with { Coins = 99 }).Hashes());
    }

    BareLeader With(object purse)
    {
        var (leader, other) = (new BareLeader(new PayloadTypes(ActorSystem)), new PayloadTypes(ActorSystem).Codec);
        other.Admit([purse.GetType()]);
        leader.StorePurse(other.Encode(purse, Formats.Newest));
        return leader;
    }

    [Formerly(Name)]
    public sealed record OlderPurse(int Coins, string Filler);

    [Formerly(Name)]
    public sealed record NewerPurse(int Coins, string Filler, Guid Id, int Available)
    {
        public NewerPurse(int coins, string filler, Guid id) : this(coins, filler, id, Available: coins)
        {
        }
    }
}
