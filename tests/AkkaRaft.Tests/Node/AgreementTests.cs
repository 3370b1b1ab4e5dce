namespace AkkaRaft.Tests.Node;

public sealed class AgreementTests
{
    static readonly NodeId Self = new("1"), Peer = new("2");

    [Theory]
    [InlineData(1UL, true)]
    [InlineData(2UL, false)]
    public void What_a_peer_has_announced_holds_only_until_it_restarts(ulong incarnation, bool holds)
    {
        var machine = new MachineStarted([typeof(string)], [typeof(string)], []);
        var agreement = new Agreement(Self, new MachineTypes(machine, new NodeTestKit.TextCodec()));
        agreement.OnHandshake(HeaderOf(1), agreement.Mine);

        agreement.OnMessage(HeaderOf(incarnation));

        (agreement.AnnouncedBy(Peer) is not null).ShouldBe(holds);
    }

    static PeerHeader HeaderOf(ulong incarnation) => new(ClusterId.Parse("test"), GroupId.Parse("default"), Self, Peer,
        new StorageId("2a"), "127.0.0.1:4052", incarnation, InitialMembers: 7);
}
