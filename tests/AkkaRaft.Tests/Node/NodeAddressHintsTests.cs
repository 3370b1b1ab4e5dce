using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Node;

/// <summary>An address file never changes the membership (B92).</summary>
public sealed class NodeAddressHintsTests : NodeTestKit
{
    const string Moved = "127.0.0.1:4009";

    readonly TestProbe _there;

    public NodeAddressHintsTests(ITestOutputHelper output) : base(output) => _there = CreateTestProbe("there");

    [Fact]
    [Trait("RaftBug", "B92")]
    public void An_address_hint_is_used_once_the_peer_has_sent_from_there()
    {
        var node = StartLeader(Settings(3), NodeAt);
        Drain();

        node.Tell(new PeerAddressHint(Node(2), Moved));
        AfterHandshake(Peers[Address(2)]).ShouldBeTrue("it may be there still");
        AfterHandshake(_there).ShouldBeTrue();
        Ticks(5);
        IsAppendedTo(Peers[Address(2)]).ShouldBeTrue("an address book may be wrong");
        IsAppendedTo(_there).ShouldBeFalse();

        node.Tell(new Handshake(FromMoved(), IsReply: true));
        Drain();
        Ticks(5);
        IsAppendedTo(_there).ShouldBeTrue();
        IsAppendedTo(Peers[Address(2)]).ShouldBeFalse();
        var status = StatusOf(node);
        status.Peers.Single(peer => peer.Node == Node(2)).Address.ShouldBe(Moved);
        status.Configuration.ShouldNotBeNull().Find(Node(2)).ShouldNotBeNull()
            .Address.ShouldBe(Address(2), "only the log says who belongs to the group");

        node.Tell(new PeerAddressHint(Node(2), null));
        Drain();
        Ticks(5);
        IsAppendedTo(Peers[Address(2)]).ShouldBeTrue();
        IsAppendedTo(_there).ShouldBeFalse();
    }

    [Fact]
    public void A_silent_hinted_address_gets_only_periodic_handshakes()
    {
        var node = StartLeader(Settings(3), NodeAt);
        Drain();
        node.Tell(new PeerAddressHint(Node(2), Moved));
        Drain();
        // A message from its old address shows that it is there.
        node.Tell(new Handshake(FromMoved() with { FromAddress = Address(2) }, IsReply: true));

        for (var second = 0; second < 3; second++)
        {
            Ticks(44);
            AfterHandshake(_there).ShouldBeTrue();
        }

        StatusOf(node).Peers.Single(peer => peer.Node == Node(2)).Address.ShouldBe(Address(2));
    }

    [Fact]
    public void A_hint_that_comes_while_the_node_recovers_is_used_when_it_is_ready()
    {
        var node = StartNode(Settings(3), NodeAt);
        OpenChildren();
        node.Tell(new PeerAddressHint(Node(2), Moved));
        node.Tell(new PeerAddressHint(Node(3), "no address"));
        _there.HasMessages.ShouldBeFalse();

        Recover(Settings(3), term: 4);

        _there.ExpectMsg<Handshake>().Header.To.ShouldBe(Node(2));
        foreach (var peer in Peers.Values) peer.ExpectMsg<Handshake>();
    }

    /// <summary>The first message of either side opens the connection.</summary>
    [Fact]
    public void A_hint_of_the_known_address_triggers_a_handshake_at_once()
    {
        var node = StartNode(Settings(3), NodeAt);
        OpenChildren();
        Recover(Settings(3), term: 4);
        Drain();

        node.Tell(new PeerAddressHint(Node(3), Address(3)));

        Peers[Address(3)].ExpectMsg<Handshake>().IsReply.ShouldBeFalse();
        Peers[Address(2)].HasMessages.ShouldBeFalse();
        node.Tell(new PeerAddressHint(Node(9), Moved));
        _there.HasMessages.ShouldBeFalse("who is not a member is not greeted");
    }

    /// <summary>One of the two moved peers has not come back yet.</summary>
    [Fact]
    public void A_leader_appends_only_the_new_addresses_that_members_have_sent_from()
    {
        using var folder = new TempFolder();
        var settings = Settings(3).WithDataDir(folder.Path);
        Addresses = AddressFile.Open(settings)!;
        Addresses.Store([new MovedMember(Node(2), Address(2), Moved), new MovedMember(Node(3), Address(3),
            "127.0.0.1:4010"), new MovedMember(Node(1), "127.0.0.1:1", Address(1))]);
        var node = StartLeader(settings, address =>
            address is Moved or "127.0.0.1:4010" ? _there.Ref : Peers[address].Ref);
        var noOp = ExpectAppend();
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(noOp.WriteId, noOp.Entries[^1].Id)));
        var term = noOp.Entries[^1].Term;
        node.Tell(new PeerMessage(FromMoved(), Accepted(term, noOp.Entries[^1].Index)));
        Ticks(1);

        var change = ExpectAppend().Entries.ShouldHaveSingleItem().ShouldBeOfType<ConfigurationEntry>().Configuration;
        change.Members.Select(member => member.Address).ShouldBe([Address(1), Moved, Address(3)]);
        change.Voters.Length.ShouldBe(3);
        AddressFile.Open(settings)!.Moved.Select(moved => moved.Id)
            .ShouldBe([Node(2), Node(3)], "the log has node 1 elsewhere than when that was said: it is void");

        static AppendEntriesReply Accepted(Term term, LogIndex upTo) =>
            AppendEntriesReply.Accepted(Node(2), term, 0, upTo, upTo);
    }

    // 25 ms each: a heartbeat is due after four ticks, an election not yet.
    void Ticks(int ticks)
    {
        for (var tick = 0; tick < ticks; tick++) Advance(25);
    }

    ICanTell NodeAt(string address) => address == Moved ? _there.Ref : Peers[address].Ref;

    static PeerHeader FromMoved() => FromPeer(2, new AppendEntries(Node(2), new Term(4), 1, EntryId.Zero, [],
        LogIndex.Zero)).Header with { FromAddress = Moved };

    RaftStatus StatusOf(IActorRef node)
    {
        Client.Send(node, new StatusRequest(Cluster, GroupName));
        return Client.ExpectMsg<StatusReply>().Status;
    }

    void Drain()
    {
        foreach (var probe in Peers.Values.Append(_there)) _ = All(probe);
    }

    static bool AfterHandshake(TestProbe probe) => All(probe).Any(message => message is Handshake { IsReply: false });

    static bool IsAppendedTo(TestProbe probe) =>
        All(probe).Any(message => message is PeerMessage { Message: AppendEntries });

    static List<object> All(TestProbe probe)
    {
        var messages = new List<object>();
        while (probe.HasMessages) messages.Add(probe.ReceiveOne());
        return messages;
    }
}
