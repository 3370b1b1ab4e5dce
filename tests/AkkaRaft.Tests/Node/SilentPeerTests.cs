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
