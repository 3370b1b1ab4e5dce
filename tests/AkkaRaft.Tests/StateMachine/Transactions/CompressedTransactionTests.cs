using System.Runtime.Serialization;
using AkkaRaft.Client;
using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;

namespace AkkaRaft.Tests.StateMachine.Transactions;

public sealed class CompressedTransactionTests : CodecTest
{
    [Theory]
    [InlineData(10, 0, true)]
    [InlineData(1, 200, false)]
    [InlineData(2, 1500, false)]   // it would shrink too much
    public void Either_form_is_staged_applied_and_shown(int rows, int filler, bool isCompressed)
    {
        var leader = new BareLeader(new PayloadTypes(ActorSystem));
        leader.Evaluate(leader.Command(() =>
        {
            for (var i = 1; i <= rows; i++) leader.Purses[i] = new() { Coins = i, Filler = new string('x', filler) };
            return "stored";
        }));
        var entry = (CommandEntry)leader.Unapplied.Single();
        leader.Evaluate(leader.Command(() => leader.Purses[rows].Coins));

        (CompressedTransaction.Expand(entry.Command.Bytes).Length > entry.Command.Bytes.Length).ShouldBe(isCompressed);
        leader.Commit().Select(leader.Decode).ShouldBe(["stored", rows]);
        leader.Purses.Values.Select(purse => purse.Coins).ShouldBe(Enumerable.Range(1, rows));
        StoredEntries.Of([entry], raw: false).Single().Json!.ShouldContain($"{leader.Purses[rows].Id}");
    }

    [Fact]
    public void The_stored_form_is_a_zero_a_length_and_a_block() => Read("000200203001").IsSkipped.ShouldBeTrue();

    [Theory, InlineData("00"), InlineData("000200"), InlineData("000300203001")]
    public void A_malformed_one_is_refused(string hex) => Should.Throw<SerializationException>(() => Read(hex));

    static Transaction Read(string hex) =>
        new TransactionReader(tables: null).Read(new Payload(Payload.TransactionId, "", Convert.FromHexString(hex)));
}
