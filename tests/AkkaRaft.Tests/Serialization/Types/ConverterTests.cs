using System.Net;
using System.Text;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization.Types;

public sealed class ConverterTests : CodecTest
{
    [Fact]
    public void A_converted_type_round_trips_alone_and_inside_others()
    {
        Should.Throw<ArgumentException>(() => Types.Register<Ban>()).Message.ShouldContain("IPayloadConverter");
        Types.Register(typeof(Ban), typeof(AddressConverter));
        var address = IPAddress.Parse("192.0.2.1");

        RoundTrip(address).ShouldBe(address);
        RoundTrip(new Dictionary<IPAddress, Ban?> { [address] = new(address) })[address].ShouldBe(new Ban(address));
        RoundTrip(new Ban(IPAddress.Loopback)).Address.ShouldBe(IPAddress.Loopback, "its class is a derived one");
        Should.Throw<PayloadUnwritableException>(() => RoundTrip(new Ban(address), Formats.OwnLog))
            .Message.ShouldContain("needs format 5");
    }

    [Fact]
    public void A_converter_can_be_named_in_the_configuration()
    {
        var system = TestSystems.Start(
            """akka.raft.payload-types = ["Ban, AkkaRaft.Tests", "AddressConverter, AkkaRaft.Tests"]""");

        PayloadTypes.Get(system).Admits(typeof(IPAddress)).ShouldBeTrue();

        TestSystems.Stop(system);
    }

    [Fact]
    public void A_generic_converter_serves_all_type_arguments()
    {
        Types.Register(typeof(LazyConverter<>));

        RoundTrip(new Lazy<Customer>(() => new Customer("Ann", null))).Value.Name.ShouldBe("Ann");
        RoundTrip(new Lazy<int>(7)).Value.ShouldBe(7);
    }

    [Theory, InlineData(Formats.First), InlineData(Formats.OwnLog)]
    public void A_type_that_was_stored_without_its_converter_is_still_read_and_written_so(int format)
    {
        Types.Register<Phase>();
        var old = Codec.Encode(Phase.Paid, format);

        Types.Register<PhaseConverter>();

        Codec.Decode(old).ShouldBeOfType<Phase>().Name.ShouldBe("paid");
        Codec.Encode(Phase.Paid, format).ShouldBe(old);
        RoundTrip(Phase.Paid).ShouldBeSameAs(Phase.Paid);
    }

    [Fact]
    public void A_node_without_the_converter_gets_the_fields_or_nothing()
    {
        Types.Register<Phase>();
        var readers = new Capabilities { Members = Codec.ShapesOf([typeof(Phase)]) };
        var old = Codec.Encode(Phase.Paid, Formats.Newest);
        Types.Register(typeof(PhaseConverter), typeof(AddressConverter), typeof(IPAddress));

        Codec.Encode(Phase.Paid, readers, Formats.Newest).ShouldBe(old);
        Should.Throw<PayloadUnwritableException>(() => Codec.Encode(IPAddress.Parse("::1"), readers, Formats.Newest))
            .Message.ShouldContain("cannot be read everywhere");
    }

    [Fact]
    public void The_fields_of_a_type_that_is_not_plain_data_are_never_read()
    {
        Types.Register(typeof(AddressConverter), typeof(IPAddress));
        var fields = Encoding.UTF8.GetBytes("""[["_addressOrScopeId,_numbers,_toString,_hashCode"],1,null,null,0]""");

        Should.Throw<PayloadUnreadableException>(
            () => Codec.Decode(new Payload(7463, TypeNames.Of(typeof(IPAddress)), fields)));
    }

    [Fact]
    public void An_infinitely_recursive_converter_is_an_error()
    {
        Types.Register<EndlessConverter>();

        Should.Throw<PayloadUnwritableException>(() => RoundTrip(Phase.Paid)).Message.ShouldContain("100 objects deep");
    }

    [Theory]
    [InlineData(typeof(OfText), "is fixed")]
    [InlineData(typeof(NeedsArgument), "constructor")]
    [InlineData(typeof(Unrelated<>), "type parameters")]
    [InlineData(typeof(EndlessConverter), "already")]
    public void A_converter_that_cannot_be_used_is_refused(Type converter, string because) =>
        Should.Throw<ArgumentException>(() => Types.Register(typeof(PhaseConverter), converter))
            .Message.ShouldContain(because);

    public sealed class Phase
    {
        public static readonly Phase Paid = new() { Name = "paid" };

        public required string Name { get; init; }
    }

    public class PhaseConverter : IPayloadConverter<Phase, string>
    {
        public string ToStored(Phase value) => value.Name;

        public Phase FromStored(string stored) => Phase.Paid;
    }

    public sealed class NeedsArgument(int argument) : PhaseConverter
    {
        public int Argument => argument;
    }

    public sealed class Unrelated<T> : PhaseConverter;

    public sealed class EndlessConverter : IPayloadConverter<Phase, Phase>
    {
        public Phase ToStored(Phase value) => value;

        public Phase FromStored(Phase stored) => stored;
    }

    public sealed class OfText : IPayloadConverter<string, int>
    {
        public int ToStored(string value) => value.Length;

        public string FromStored(int stored) => new(' ', stored);
    }

    public sealed class LazyConverter<T> : IPayloadConverter<Lazy<T>, T>
    {
        public T ToStored(Lazy<T> value) => value.Value;

        public Lazy<T> FromStored(T stored) => new(stored);
    }
}
