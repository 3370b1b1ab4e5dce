using System.Collections.ObjectModel;
using AkkaRaft.Tests.Serialization;

namespace AkkaRaft.Tests.StateMachine.Values;

public sealed class StoredValueTests() : CodecTest(DigitSerializer.Bindings)
{
    [Fact]
    public void A_value_that_would_come_back_as_a_list_fails_its_command()
    {
        var (machine, branch) = (new BareMachine<Node<int>>(Types), new Branch<int>(1));
        Action[] writes =
        [
            () => machine.Table[0] = branch, () => machine.Cell.Value = branch,
            () => machine.Actions.Send(branch, null), () => machine.Actions.Publish("feed", branch),
        ];

        foreach (var write in writes) machine.Run(write).ShouldNotBeNull().ShouldContain("IPayloadConverter");
    }

    [Fact]
    public async Task Such_a_row_of_format_5_stops_no_node_and_can_be_replaced()
    {
        var old = new BareMachine<Node<int>>(Types) { Format = Formats.Tables };
        old.Run(() => old.Table[0] = new Branch<int>(1)).ShouldBeNull("release 0.3 acknowledges it");
        old.Run(() => old.Actions.Send(new Branch<int>(1), null)).ShouldBeNull();
        var machine = new BareMachine<Node<int>>(Types);

        await machine.RestoreFrom(old);

        machine.Run(() => _ = machine.Table[0]).ShouldNotBeNull().ShouldContain("key 0 in \"table\"");
        machine.Run(() => machine.Table[0] = new Leaf<int>(2)).ShouldBeNull();
        machine.Table[0].ShouldBe(new Leaf<int>(2));
    }

    [Fact]
    public async Task A_derived_collection_of_format_5_is_read_as_the_declared_one()
    {
        var old = new BareMachine<Collection<int>>(Types) { Format = Formats.Tables };
        old.Run(() => old.Table[0] = new ObservableCollection<int> { 1, 2 }).ShouldBeNull();
        var machine = new BareMachine<Collection<int>>(Types);

        await machine.RestoreFrom(old);

        machine.Table[0].ShouldBe([1, 2]);
    }

    [Fact]
    public async Task A_table_of_lists_whose_type_was_changed_still_stops_the_start()
    {
        var old = new BareMachine<IEnumerable<int>>(Types);
        old.Run(() => old.Table[0] = Enumerable.Range(1, 2)).ShouldBeNull();

        await Should.ThrowAsync<IncompatibleStateException>(() => new BareMachine<Basket>(Types).RestoreFrom(old));
        await Should.ThrowAsync<IncompatibleStateException>(() => new BareMachine<Box<int>>(Types).RestoreFrom(old));
        await Should.ThrowAsync<IncompatibleStateException>(() => new BareMachine<Node<Guid>>(Types).RestoreFrom(old));
    }

    [Theory, InlineData(Formats.Tables, true), InlineData(Formats.Containment, false)]
    public void From_format_6_a_row_that_its_serializer_cannot_read_is_refused(int format, bool isStored)
    {
        var machine = new BareMachine<Digit>(Types) { Format = format };

        machine.Run(() => machine.Table[0] = new Digit(9)).ShouldBeNull();
        (machine.Run(() => machine.Table[0] = new Digit(10)) is null).ShouldBe(isStored);
    }

    [Theory, InlineData(Formats.Tables, 0xFFFD), InlineData(Formats.Containment, 0xD83D)]
    public void From_format_6_half_a_surrogate_pair_comes_back(int format, int read)
    {
        var machine = new BareMachine<string>(Types) { Format = format };

        machine.Run(() => machine.Table[0] = "😀"[..1]).ShouldBeNull();

        ((int)machine.Table[0].Single()).ShouldBe(read);
    }

    [Theory, InlineData(Formats.Tables, false), InlineData(Formats.Containment, true)]
    public void From_format_6_empty_flags_without_a_name_are_stored(int format, bool isStored)
    {
        var machine = new BareMachine<Rights>(Types) { Format = format };

        (machine.Run(() => machine.Table[0] = 0) is null).ShouldBe(isStored);
    }

    [Fact]
    public void A_snapshot_of_format_5_with_such_flags_is_restored()
    {
        Types.Register<Box<Rights>>();

        Codec.DecodeState(Codec.Encode(new Box<Rights>(0), Formats.Tables)).ShouldBe(new Box<Rights>(0));
    }

    [Theory, InlineData(Formats.Tables, true), InlineData(Formats.Containment, false)]
    public void From_format_6_a_list_with_members_of_its_own_is_refused(int format, bool isStored)
    {
        var lists = new BareMachine<IList<int>>(Types) { Format = format };
        var baskets = new BareMachine<Basket>(Types) { Format = format };

        (lists.Run(() => lists.Table[0] = new OwnedList()) is null).ShouldBe(isStored);
        (baskets.Run(() => baskets.Table[0] = new Basket(new OwnedList())) is null).ShouldBe(isStored);
    }

    public sealed class OwnedList : List<int>
    {
        public string Owner { get; set; } = "ann";
    }

    public record Basket(List<int> Items);
}
