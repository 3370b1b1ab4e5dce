namespace AkkaRaft.Tests.Node;

/// <summary>Nodes and clients before release 0.6.</summary>
public sealed class UnsupportedReleaseTests(ITestOutputHelper output) : NodeTestKit(output)
{
    const string UpgradeStep = "Upgrade all nodes to 0.6 first";

    [Fact]
    public void A_node_of_release_0_5_is_ignored_until_it_starts_with_a_supported_release()
    {
        var node = StartFollower();
        var old = Append(term: 9);
        var handshake = new Handshake(old.Header, IsReply: false) { Release = "0.5.0" };

        EventFilter.Warning(contains: UpgradeStep).ExpectOne(() =>
        {
            node.Tell(handshake);
            node.Tell(old);
        });

        StatusOf(node).Dropped.ShouldBe([new("of node 2, which runs a release of AkkaRaft before 0.6", 2)]);
        node.Tell(old with { Header = old.Header with { Incarnation = 2 } });
        TermJournal.ExpectMsg<Write>().Effect.ShouldBeOfType<PersistTerm>().Term.ShouldBe(new Term(9));
        StatusOf(node).Dropped.ShouldBeEmpty();
    }

    [Fact]
    public void A_node_among_such_peers_is_told_to_upgrade_and_not_to_check_its_network()
    {
        var node = StartFollower();
        node.Tell(new Handshake(Append(term: 9).Header, IsReply: true) { Release = "0.5.0" });

        EventFilter.Warning(contains: "cannot reach node 2").Expect(0, TimeSpan.FromMilliseconds(1), () =>
        {
            for (var i = 0; i < 600; i++) Advance(25);
        });

        NodeTroubles.Of(StatusOf(node)).ShouldHaveSingleItem().ToDo!.ShouldContain(UpgradeStep);
    }

    [Fact]
    public void An_earlier_node_is_known_by_any_message()
    {
        var node = StartFollower();
        var old = Append(term: 9);

        EventFilter.Warning(contains: UpgradeStep).ExpectOne(
            () => node.Tell(old with { Header = old.Header with { HighestFormat = Formats.Containment } }));

        StatusOf(node).Term.ShouldBe(new Term(4));
    }

    /// <summary>Release 0.6 sends one to tell its history.</summary>
    [Fact]
    public void A_handshake_with_nothing_but_a_header_proves_nothing()
    {
        var node = StartFollower();

        node.Tell(new Handshake(Append(term: 9).Header, IsReply: true));

        StatusOf(node).Dropped.ShouldBeEmpty();
    }

    [Fact]
    public void The_requests_of_a_client_before_format_7_are_rejected_with_the_upgrade_step()
    {
        var node = StartFollower();

        Client.Send(node, Proposals((1, "a")) with { HighestFormat = Formats.Containment });

        var reply = Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem();
        reply.Outcome.ShouldBe(ClientOutcome.Rejected);
        reply.Error!.ShouldContain("Upgrade the client");
    }

    [Theory, InlineData(null, true), InlineData("0.5.0", true), InlineData("0.6.0", false), InlineData("1.0.0", false)]
    public void The_tool_knows_a_leader_by_its_number(string? number, bool isUnsupported) =>
        UnsupportedRelease.Is(new RaftReleaseStatus(number, Formats.Oldest, 1)).ShouldBe(isUnsupported);

    static PeerMessage Append(long term) =>
        FromPeer(2, new AppendEntries(Node(2), new Term(term), 1, EntryId.Zero, [], LogIndex.Zero));

    IActorRef StartFollower()
    {
        var node = StartNode(Settings(3));
        OpenChildren();
        Recover(Settings(3), term: 4);
        Group.ExpectMsg<NodeIsReady>();
        return node;
    }

    RaftStatus StatusOf(IActorRef node)
    {
        Client.Send(node, new StatusRequest(Cluster, GroupName));
        return Client.ExpectMsg<StatusReply>().Status;
    }
}
