namespace AkkaRaft.Simulation.Tests.Machines;

/// <summary>What would fail in production for its size fails in a unit test too, with the same exception.</summary>
public sealed class TesterLimitsTests
{
    const int Large = 100_000;

    public sealed record Copy(byte[] Bytes, int Returned) : IRaftCommand<byte[]>;

    public sealed record Find(byte[] Bytes, int Returned) : IRaftQuery<byte[]>;

    public sealed class Copier : TransactionalStateMachine
    {
        public Copier()
        {
            Command((Copy copy) => Noise(copy.Returned));
            Query((Find find) => Noise(find.Returned));
        }
    }

    [Fact]
    public void The_default_limits_are_those_of_production()
    {
        using var tester = new MachineTester<Copier>();

        Should.Throw<CommandRejectedException>(() => tester.Apply(new Copy(Noise(Large), 0))).IsTooLarge.ShouldBeTrue();
        Should.Throw<QueryFailedException>(() => tester.Query(new Find(Noise(Large), 0))).IsTooLarge.ShouldBeTrue();
        Should.Throw<ResultUnavailableException>(() => tester.Apply(new Copy([], 3 << 20))).IsQuery.ShouldBeFalse();
        Should.Throw<ResultUnavailableException>(() => tester.Query(new Find([], 3 << 20))).IsQuery.ShouldBeTrue();
        tester.Apply(new Copy(Noise(40_000), 1 << 20)).Length.ShouldBe(1 << 20);
    }

    [Fact]
    public void The_limits_can_be_raised_as_in_production()
    {
        using var tester = new MachineTester<Copier> { Limits = RaftSettings.Default.WithMaxPayloadSize(4 << 20) };

        tester.Apply(new Copy(Noise(Large), Large).WithIdempotencyKey("a")).Length.ShouldBe(Large);
        tester.Query(new Find(Noise(Large), 3 << 20)).Length.ShouldBe(3 << 20);
        Should.Throw<ResultUnavailableException>(() => tester.Query(new Find([], 5 << 20)));
    }

    // An oversized value is sent compressed if it fits then.
    static byte[] Noise(int length)
    {
        var bytes = new byte[length];
        new Random(1).NextBytes(bytes);
        return bytes;
    }
}
