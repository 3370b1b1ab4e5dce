namespace AkkaRaft.Tests.Node;

public sealed class AgreementTests
{
    [Theory]
    [InlineData(1UL, true)]
    [InlineData(2UL, false)]
    public void What_a_peer_has_announced_holds_only_until_it_restarts(ulong incarnation, bool holds)
    {
        var header = Serialization.Messages.Header with { Incarnation = 1 };
        var machine = new MachineStarted([typeof(string)], [typeof(string)], []);
        var agreement = new Agreement(header.To, new MachineTypes(machine, new NodeTestKit.TextCodec()));
        agreement.OnHandshake(header, agreement.Mine);

        agreement.OnMessage(header with { Incarnation = incarnation });

        (agreement.AnnouncedBy(header.From) is not null).ShouldBe(holds);
    }
}
