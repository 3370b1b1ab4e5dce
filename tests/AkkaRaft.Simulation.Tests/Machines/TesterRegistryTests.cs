namespace AkkaRaft.Simulation.Tests.Machines;

public sealed class TesterRegistryTests
{
    [Fact]
    public void A_type_that_the_constructor_registers_counts_in_its_tester_and_in_no_other()
    {
        using var registering = new MachineTester<Till>(() => new Till(registers: true));
        using var other = new MachineTester<Till>(() => new Till(registers: false));

        registering.Apply(new Pay());
        registering.Restore(registering.Snapshot());

        registering.Query(new LastPayment()).ShouldBe(new Card(7));
        Should.Throw<CommandFailedException>(() => other.Apply(new Pay()));
    }

    public record Payment;

    public sealed record Card(int Number) : Payment;

    public sealed record Pay;

    public sealed record LastPayment : IRaftQuery<Payment>;

    public sealed class Till : TransactionalStateMachine
    {
        public Till(bool registers)
        {
            if (registers) PayloadTypes.Get(Context.System).Register<Card>();
            var payments = Table<int, Payment>("payments");
            Command((Pay _) => { payments[1] = new Card(7); });
            Query((LastPayment _) => payments[1]);
        }
    }
}
