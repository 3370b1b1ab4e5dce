using AkkaRaft.Tests.Serialization;

namespace AkkaRaft.Tests.StateMachine.Values;

/// <summary>What a machine can store must not depend on its process.</summary>
public sealed class MachineCodecTests() : CodecTest(DigitSerializer.Bindings)
{
    static readonly LabeledBox<int> Labeled = new(1, 2);

    [Fact]
    public void Clients_other_groups_and_late_registrations_add_no_types()
    {
        Codec.Admit([Labeled.GetType()]);
        _ = new BareMachine<LabeledBox<int>>(Types);
        var machine = new BareMachine<Box<int>>(Types);
        Types.Register(Labeled.GetType());
        var peer = new BareMachine<Box<int>>(NewProcess());

        machine.Run(() => machine.Table[0] = Labeled).ShouldNotBeNull().ShouldContain("before");
        machine.Run(() => machine.Actions.Send(Labeled, null)).ShouldNotBeNull();
        Should.Throw<PayloadUnwritableException>(() => machine.SnapshotOf(Labeled));
        (machine.Capabilities, machine.Contracts).ShouldBe((peer.Capabilities, peer.Contracts));
    }

    [Fact]
    public void An_entry_of_format_5_has_the_outcome_of_release_0_3()
    {
        var machine = new BareMachine<Box<int>>(Types) { Format = Formats.Tables };
        Codec.Admit([Labeled.GetType()]);

        machine.Run(() => machine.Table[0] = Labeled).ShouldBeNull();

        machine.Table[0].ShouldBe(Labeled);
    }

    [Fact]
    public void A_registered_type_is_stored_once_all_members_have_it() =>
        ShouldWaitForAll<Box<int>>(Labeled, Labeled.GetType());

    [Fact]
    public void A_derived_type_that_needs_a_converter_is_stored_once_all_members_have_that() =>
        ShouldWaitForAll<Node<int>>(new Branch<int>(1), typeof(BranchConverter));

    [Fact]
    public void A_derived_type_with_a_serializer_is_stored_once_all_members_have_it() =>
        ShouldWaitForAll<IHasOwnSerializer>(new Digit(1), typeof(Digit));

    [Fact]
    public void An_agreement_of_release_0_3_does_not_exclude_such_a_type()
    {
        var machine = new BareMachine<IHasOwnSerializer>(Types.Register<Digit>());
        machine.State.Agree(new Capabilities { Members = Codec.ShapesOf([typeof(IHasOwnSerializer)]) });

        machine.Run(() => machine.Table[0] = new Digit(1)).ShouldBeNull();
    }

    [Fact]
    public void A_type_that_follows_from_the_machine_needs_no_agreement()
    {
        var machine = new BareMachine<Node<int>>(Types);
        machine.State.Agree(Capabilities.None);

        machine.Run(() => machine.Table[0] = new Leaf<int>(1)).ShouldBeNull();
    }

    [Fact]
    public void A_node_that_lacks_an_agreed_type_stops_instead_of_failing_the_command()
    {
        var agreed = new BareMachine<Box<int>>(NewProcess().Register(Labeled.GetType())).Capabilities;
        var (whole, inside) = (new BareMachine<Box<int>>(Types), new BareMachine<List<Box<int>>>(Types));
        whole.State.Agree(agreed);
        inside.State.Agree(agreed);

        whole.Apply(() => whole.Table[0] = Labeled).Fault.ShouldNotBeNull().Message.ShouldContain("LabeledBox");
        inside.Apply(() => inside.Table[0] = [Labeled]).Fault.ShouldNotBeNull().Message.ShouldContain("LabeledBox");
    }

    [Fact]
    public void A_type_of_another_group_that_release_0_3_agreed_on_is_still_stored()
    {
        var (other, machine) = (new BareMachine<LabeledBox<int>>(Types), new BareMachine<Box<int>>(Types));
        machine.State.Agree(other.Capabilities);

        machine.Run(() => machine.Table[0] = Labeled).ShouldBeNull();
    }

    [Fact]
    public void An_empty_collection_of_a_type_that_a_member_lacks_is_not_proposed()
    {
        var peer = new BareMachine<IReadOnlyList<Box<int>>>(NewProcess());
        var leader = new BareMachine<IReadOnlyList<Box<int>>>(Types.Register(Labeled.GetType()));
        var command = new Box<IReadOnlyList<Box<int>>>(new List<LabeledBox<int>>());

        Should.Throw<PayloadUnwritableException>(() => leader.Codec.Encode(command, peer.Capabilities, Formats.Newest));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_registered_collection_keeps_its_type_where_a_plain_one_is_declared(bool agreedByRelease03)
    {
        Types.Register(typeof(RouteConverter), typeof(Route));
        ShouldKeep<IReadOnlyList<int>>(new Route("north"));
        ShouldKeep<List<int>>(new Route("north"));

        void ShouldKeep<T>(T route) where T : notnull
        {
            var machine = new BareMachine<T>(Types);
            machine.State.Agree(
                agreedByRelease03 ? new Capabilities { Members = Codec.ShapesOf([typeof(T)]) } : machine.Capabilities);
            machine.Run(() => machine.Table[0] = route).ShouldBeNull();
            machine.Table[0].ShouldBeOfType<Route>().Name.ShouldBe("north");
        }
    }

    [Fact]
    public void Replicas_never_store_such_a_collection_differently()
    {
        var ahead = new BareMachine<List<int>>(Types.Register(typeof(RouteConverter), typeof(Route)));
        var behind = new BareMachine<List<int>>(NewProcess());

        ahead.State.Agree(ahead.Capabilities.Intersect(behind.Capabilities));
        ahead.Run(() => ahead.Table[0] = new Route("north")).ShouldNotBeNull().ShouldContain("on all members");

        behind.State.Agree(ahead.Capabilities);
        behind.Apply(() => behind.Table[0] = new Route("north")).Fault.ShouldNotBeNull().Message.ShouldContain("Route");
    }

    [Fact]
    public void The_constructor_of_a_machine_may_register_a_converter()
    {
        var machine = new BareMachine<Route>(Types, () => Types.Register<RouteConverter>());

        machine.Run(() => machine.Table[0] = new Route("north")).ShouldBeNull();
    }

    [Fact]
    public void An_agreed_type_whose_converter_came_late_is_not_stored_by_its_fields()
    {
        var machine = new BareMachine<Node<int>>(Types);
        machine.State.Agree(new BareMachine<Node<int>>(Types.Register<BranchConverter>()).Capabilities);

        machine.Apply(() => machine.Table[0] = new Branch<int>(1))
            .Fault.ShouldNotBeNull().Message.ShouldContain("before the node starts");
    }

    [Fact]
    public void A_declared_type_stays_readable_after_a_late_converter()
    {
        var machine = new BareMachine<Leaf<int>>(Types);
        Types.Register<LeafConverter>();

        machine.Run(() => machine.Table[0] = new Leaf<int>(1)).ShouldBeNull();

        machine.Table[0].ShouldBe(new Leaf<int>(1));
    }

    void ShouldWaitForAll<T>(T value, Type registered) where T : notnull
    {
        var (ahead, behind) = (new BareMachine<T>(Types.Register(registered)), new BareMachine<T>(NewProcess()));
        ahead.State.Agreed = behind.State.Agreed = ahead.Capabilities.Intersect(behind.Capabilities);

        ahead.Run(() => ahead.Table[0] = value).ShouldNotBeNull().ShouldBe(behind.Run(() => behind.Table[0] = value));

        ahead.State.Agree(ahead.Capabilities);
        ahead.Run(() => ahead.Table[0] = value).ShouldBeNull();
        ahead.Table[0].ShouldBeOfType(value.GetType());
    }

    PayloadTypes NewProcess() => new(ActorSystem);

    public sealed class Route(string name) : List<int>
    {
        public string Name => name;
    }

    public sealed record StoredRoute(string Name);

    public sealed class RouteConverter : IPayloadConverter<Route, StoredRoute>
    {
        public StoredRoute ToStored(Route value) => new(value.Name);

        public Route FromStored(StoredRoute stored) => new(stored.Name);
    }

    public sealed class LeafConverter : IPayloadConverter<Leaf<int>, int>
    {
        public int ToStored(Leaf<int> value) => value.Value;

        public Leaf<int> FromStored(int stored) => new(stored);
    }
}
