namespace AkkaRaft.Tests.Node;

public sealed class SilentPeerTests(ITestOutputHelper output) : NodeTestKit(output)
{
    /// <summary>Akka.Remote may keep a connection open that nobody reads on the other side.</summary>
    [Fact]
    public void A_peer_whose_actor_system_does_not_answer_gets_another_connection()
    {
        StartNode(Settings(3), address => address == Address(2) ? new Unread() : Peers[address].Ref);
        OpenChildren();
        Recover(Settings(3));

        Pass(seconds: 35);

        Reconnected.ShouldBe([Address(2)], "node 3 is as silent, but its actor system answers");
        Pass(seconds: 20);
        Reconnected.ShouldBe([Address(2), Address(2)]);
    }

    /// <summary>The application's messages to a paused peer are queued in that connection.</summary>
    [Fact]
    public void The_connection_of_a_silent_peer_is_kept_for_as_long_as_the_transport_keeps_it()
    {
        ReconnectAfter = TimeSpan.FromSeconds(40);
        StartNode(Settings(3), address => address == Address(2) ? new Unread() : Peers[address].Ref);
        OpenChildren();
        Recover(Settings(3));

        Pass(seconds: 39);
        Reconnected.ShouldBeEmpty();
        Pass(seconds: 3);
        Reconnected.ShouldBe([Address(2)]);
    }

    /// <summary>After two nodes have dialed each other at once, one of them may read nothing of the other.</summary>
    [Fact]
    public void A_peer_that_asks_for_votes_and_reads_nothing_gets_another_connection_within_a_few_elections()
    {
        ReconnectAfter = TimeSpan.FromMinutes(2);
        var node = StartNode(Settings(3), address => address == Address(2) ? new Unread() : Peers[address].Ref);
        OpenChildren();
        Recover(Settings(3));

        for (var election = 0; election < 5; election++)
        {
            foreach (var peer in (int[])[2, 3]) node.Tell(PreVoteOf(peer));
            Pass(seconds: 1);
        }

        Reconnected.ShouldBe([Address(2)], "node 3 asks as often, but its actor system answers");
    }

    /// <summary>Behind a burst of the application's messages, a probe waits as long as they do.</summary>
    /// <param name="growth">Of the traffic at each campaign. Null while bytes wait to be sent.</param>
    [Theory, InlineData(100_000), InlineData(-1), InlineData(null)]
    public void A_peer_that_asks_for_votes_keeps_a_connection_that_may_have_a_backlog(int? growth)
    {
        long? bytes = 1_000_000;
        (ReconnectAfter, Traffic) = (TimeSpan.FromSeconds(20), () => bytes += growth);
        var node = StartNode(Settings(3), address => address == Address(2) ? new Unread() : Peers[address].Ref);
        OpenChildren();
        Recover(Settings(3));

        Campaign(seconds: 19);
        Reconnected.ShouldBeEmpty();
        Campaign(seconds: 3);
        Reconnected.ShouldBe([Address(2)]);

        void Campaign(int seconds)
        {
            for (var election = 0; election < seconds; election++)
            {
                node.Tell(PreVoteOf(2));
                Pass(seconds: 1);
            }
        }
    }

    [Fact]
    public void Requests_that_arrive_together_after_a_pause_replace_no_connection()
    {
        var node = StartNode(Settings(3), _ => new Unread());
        OpenChildren();
        Recover(Settings(3));
        Pass(seconds: 2);

        for (var election = 0; election < 10; election++) node.Tell(PreVoteOf(2));

        Reconnected.ShouldBeEmpty();
    }

    /// <summary>Neither of two nodes may read the other.</summary>
    [Fact]
    public void A_candidate_replaces_the_connection_of_a_peer_that_has_fallen_silent()
    {
        var node = StartNode(Settings(3), address => address == Address(2) ? new Unread() : Peers[address].Ref);
        OpenChildren();
        Recover(Settings(3));
        node.Tell(PreVoteOf(2));

        Pass(seconds: 25);

        Reconnected.ShouldBe([Address(2)]);
    }

    [Fact]
    public void The_probe_of_an_earlier_outage_does_not_count_against_the_connection()
    {
        var node = StartNode(Settings(3), address => address == Address(2) ? new Unread() : Peers[address].Ref);
        OpenChildren();
        Recover(Settings(3), term: 1);
        node.Tell(PreVoteOf(2));
        Pass(seconds: 15);
        node.Tell(FromPeer(3, new AppendEntries(Node(3), new Term(1), 1, EntryId.Zero, [], default)));

        Pass(seconds: 15);
        Reconnected.ShouldBeEmpty();
        Pass(seconds: 10);
        Reconnected.ShouldBe([Address(2)]);
    }

    [Fact]
    public void An_outage_gets_one_warning_and_a_reminder_after_ten_minutes()
    {
        StartNode(Settings(3), _ => new Unread());
        OpenChildren();
        Recover(Settings(3));

        foreach (var seconds in (int[])[590, 60])
        {
            EventFilter.Warning(contains: "cannot reach node 2").ExpectOne(() =>
            {
                for (var second = 0; second < seconds; second++) Advance(1000);
            });
        }
    }

    static PeerMessage PreVoteOf(int peer) =>
        FromPeer(peer, new VoteRequest(Node(peer), Term.Zero, ElectionKind.PreVote, 1, EntryId.Zero));

    void Pass(int seconds)
    {
        for (var tick = 0; tick < 40 * seconds; tick++) Advance(25);
    }

    sealed class Unread : ICanTell
    {
        public void Tell(object message, IActorRef sender)
        {
        }
    }
}
