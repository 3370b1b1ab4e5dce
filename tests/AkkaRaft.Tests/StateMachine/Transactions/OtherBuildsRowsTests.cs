using System.Text;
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
        leader.Run(() => leader.Purses[1] = leader.Purses[1]).Failure.ShouldBeNull();

        Encoding.UTF8.GetString(((CommandEntry)leader.Log[^1]).Command.Bytes.Span).ShouldContain("Available");
    }

    [Fact]
    public void Replicas_are_equal_although_a_new_member_and_a_cell_start_at_random()
    {
        var older = new OlderPurse(100, "");

        With(older).Hashes().ShouldBe(With(older).Hashes());
        With(older).Hashes().ShouldNotBe(With(older with { Coins = 99 }).Hashes());
    }

    [Fact]
    public void An_older_clients_repeat_is_recognized_although_a_new_member_starts_at_random()
    {
        var (leader, runs) = (new BareLeader(new PayloadTypes(ActorSystem)), 0);
        var sent = OfOtherBuild(new OlderRunHandler(leader.Handler(_ => ++runs).Number, []));
        var keyed = new Proposal(1, new IdempotentPayload(7, sent).ToPayload());

        leader.Evaluate(keyed, keyed);

        leader.Commit().Select(leader.Decode).ShouldBe([1, 1]);
    }

    BareLeader With(object purse)
    {
        var leader = new BareLeader(new PayloadTypes(ActorSystem));
        leader.StorePurse(OfOtherBuild(purse));
        return leader;
    }

    Payload OfOtherBuild(object value)
    {
        var codec = new PayloadTypes(ActorSystem).Codec;
        codec.Admit([value.GetType()]);
        return codec.Encode(value, Formats.Newest);
    }

    [Formerly("AkkaRaft.Tests.StateMachine.Transactions.RunHandler, AkkaRaft.Tests")]
    public sealed record OlderRunHandler(int Number, List<int> Visits);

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
