using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;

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

    public sealed record Touch : IRaftCommand<int>;

    public sealed class OldShop : TableStateMachine
    {
        public OldShop()
        {
            var orders = Table<int, OldOrder>("orders");
            Command((Touch _) => (orders[1] = new OldOrder(5)).Amount);
        }
    }

    public sealed class NewShop : TableStateMachine
    {
        public NewShop()
        {
            var (orders, charges) = (Table<int, Order>("orders"), Cell("charges", 0));
            Command((Touch _) => charges.Value += orders[1].Charges);
        }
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

    [Fact]
    public async Task Entries_of_format_6_replay_with_the_fields_that_the_constructor_set_and_later_ones_without()
    {
        await using var cluster = new LocalCluster(1,
            more: "akka.raft { max-format = 6, client.request-timeout = 60s }");
        await cluster.Start<OldShop>(1).Propose(new Touch());
        await cluster.Groups[1].Client.Backup(cluster.FileNamed("backup"));   // takes a snapshot
        await cluster.Stop(1);
        (await cluster.Start<NewShop>(1).Propose(new Touch())).ShouldBe(1);
        await cluster.Stop(1);

        var group = cluster.Start<NewShop>(1, settings => settings.WithMaxFormat(Formats.Newest));
        await cluster.UsesNewestFormat(1);

        (await group.Propose(new Touch())).ShouldBe(1);
    }

    Payload Stored(int amount) =>
        new PayloadTypes(ActorSystem).Register<OldOrder>().Codec.Encode(new OldOrder(amount), Formats.Containment);
}
