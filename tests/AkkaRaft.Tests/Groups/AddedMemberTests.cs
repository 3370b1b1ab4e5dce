using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;
using AkkaRaft.Tests.StateMachine.Values;

namespace AkkaRaft.Tests.Groups;

/// <summary>How entities in the style of EF Core are read after they have got a member.</summary>
public sealed class AddedMemberTests : CodecTest
{
    const string Old = "AkkaRaft.Tests.Groups.AddedMemberTests+OldOrder";

    public sealed record OldOrder(int Amount);

    [Formerly(Old)]
    public sealed class Order
    {
        Order() => Source = "parameterless";

        public Order(int amount)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(amount);
            (Amount, Source, Charges) = (amount, "business", 1);
        }

        public int Amount { get; }

        public string Source { get; }

        [field: NonSerialized]
        public int Charges { get; }
    }

    [Formerly(Old)]
    public sealed class Invoice
    {
        Invoice() { }

        public Invoice(int net, int tax) => Amount = net + tax;

        public int Amount { get; }

        public string? Note { get; init; }

        public string Locale { get; init; } = "en";
    }

    [Theory, InlineData(5, "business"), InlineData(-5, "parameterless")]
    public void The_fitting_constructor_gives_new_members_unless_it_throws_and_leaves_no_event(int amount, string by)
    {
        Types.Register<Order>();

        var order = (Order)Codec.Decode(Stored(amount));

        (order.Amount, order.Source, order.Charges).ShouldBe((amount, by, 0));
    }

    [Fact]
    public void A_private_constructor_serves_if_none_fits_and_changes_nothing_that_release_0_4_compares()
    {
        Types.Register<Invoice>();

        var invoice = (Invoice)Codec.Decode(Stored(5));

        (invoice.Amount, invoice.Note, invoice.Locale).ShouldBe((5, null, "en"));
        Types.Contracts.ShapeOf(typeof(Invoice)).ShouldContain("Locale!");
        ComparedRow.OfTransactional(Stored(5), Codec).Bytes.ToArray().ShouldBe(Stored(5).Bytes.ToArray());
    }

    [Theory, InlineData(Formats.Containment, 1), InlineData(Formats.Oldest, 0)]
    public async Task Only_entries_of_format_6_replay_with_the_fields_that_the_constructor_set(int format, int charges)
    {
        var old = new BareMachine<OldOrder>(new PayloadTypes(ActorSystem)) { Format = Formats.Containment };
        old.Run(() => old.Table[1] = new OldOrder(5));
        var machine = new BareMachine<Order>(Types) { Format = format };
        await machine.RestoreFrom(old);
        int? seen = null;

        machine.Run(() => seen = machine.Table[1].Charges);

        seen.ShouldBe(charges);
    }

    Payload Stored(int amount) =>
        new PayloadTypes(ActorSystem).Register<OldOrder>().Codec.Encode(new OldOrder(amount), Formats.Containment);
}
