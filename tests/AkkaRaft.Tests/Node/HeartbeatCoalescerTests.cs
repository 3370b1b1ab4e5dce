namespace AkkaRaft.Tests.Node;

/// <summary>Two processes, A and B, without a network between them.</summary>
public sealed class HeartbeatCoalescerTests : Akka.TestKit.Xunit2.TestKit
{
    static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(300);

    readonly HeartbeatCoalescer _here = new("a:1", start: 7);
    readonly Akka.TestKit.TestProbe _node;
    readonly QuiescentNode _quiescent;

    TimeSpan _now = TimeSpan.FromSeconds(100);

    public HeartbeatCoalescerTests()
    {
        _node = CreateTestProbe();
        _quiescent = _here.Enter(_node.Ref, incarnation: 1, Interval, Timeout);
        Beat();
    }

    /// <summary>A leader is listed as quiescent before all followers are, and has its own timer until then.</summary>
    [Fact]
    public void A_node_that_hangs_while_it_quiesces_is_no_longer_listed()
    {
        _here.Advertise(_quiescent, ["b:1"], isQuiescent: false, _now);
        Beat().ToSend.ShouldHaveSingleItem().Heartbeat.Quiescent.ShouldNotBeEmpty();

        for (var beat = 0; beat < 2 * HeartbeatCoalescer.QuiescentTick / Interval; beat++) Beat();

        Beat().ToSend.SelectMany(sent => sent.Heartbeat.Quiescent).ShouldBeEmpty();
    }

    [Fact]
    public void One_heartbeat_lists_all_quiescent_nodes()
    {
        var other = _here.Enter(CreateTestProbe().Ref, incarnation: 2, Interval, Timeout);

        Advertise(_quiescent);
        _here.Advertise(other, ["b:1"], isQuiescent: false, _now);

        var sent = Beat().ToSend.ShouldHaveSingleItem();
        sent.To.ShouldBe("b:1");
        sent.Heartbeat.Quiescent.ShouldBe([1ul, 2ul]);
        (sent.Heartbeat.From, sent.Heartbeat.Start, sent.Heartbeat.SentAt).ShouldBe(("a:1", 7ul, _now));
    }

    [Fact]
    public void Heartbeats_stop_after_three_empty_ones()
    {
        Advertise(_quiescent);
        Beat();
        _here.Advertise(_quiescent, [], isQuiescent: false, _now);

        List<HeartbeatWork> beats = [.. Enumerable.Range(0, 5).Select(_ => Beat())];

        beats.SelectMany(beat => beat.ToSend).Select(sent => sent.Heartbeat.Quiescent.Count).ShouldBe([0, 0, 0]);
    }

    [Fact]
    public void A_heartbeat_is_answered_at_once_instead_of_at_the_next_tick()
    {
        Advertise(_quiescent);
        Beat();
        _now += Interval * 0.9;

        Receive(1).ToSend.ShouldHaveSingleItem();
        Receive(1).ToSend.ShouldBeEmpty();

        _now += Interval * 0.2;
        _here.OnTick(_now).ToSend.ShouldBeEmpty();
    }

    [Fact]
    public void A_node_sees_which_of_its_peers_are_quiescent()
    {
        Watch().Peers.ShouldBeEmpty();
        Receive(1, 5);
        var heartbeat = Watch().Peers.ShouldHaveSingleItem();
        (heartbeat.Node.Value, heartbeat.Arrival).ShouldBe(("b", new Arrival(_now, _now)));

        Receive(1);
        Watch().Peers.ShouldBeEmpty("the peer isQuiescent no more");
    }

    [Fact]
    public void An_overtaken_heartbeat_is_ignored()
    {
        Quiesce();
        var late = new CoalescedHeartbeat("b:1", 9, _now, [5ul]);
        _now += Interval;
        Receive(1);

        _here.OnHeartbeat(late, _now);

        Watch().Peers.ShouldBeEmpty();
    }

    [Fact]
    public void A_peer_that_leaves_quiescence_wakes_the_node()
    {
        Quiesce();

        Receive(1, 5).ToTick.ShouldBeEmpty();
        Receive(1).ToTick.ShouldBe([_node.Ref]);
    }

    [Fact]
    public void A_silent_process_wakes_the_node_before_any_election_timeout()
    {
        Quiesce();
        var waited = 0;
        while (Beat().ToTick.Count == 0) waited++;
        (waited * Interval).ShouldBe(Timeout);
    }

    [Fact]
    public void A_node_that_does_not_handle_its_ticks_is_no_longer_listed()
    {
        Quiesce();
        var (ticks, listed) = (0, 1);
        while (ticks < 2)
        {
            HeartbeatWork[] done = [Receive(1, 5), Beat()];
            ticks += done.Sum(work => work.ToTick.Count);
            if (done.SelectMany(work => work.ToSend).LastOrDefault().Heartbeat is { } heartbeat) listed =
                heartbeat.Quiescent.Count;
            listed.ShouldBe(ticks < 2 ? 1 : 0);
        }
    }

    [Fact]
    public void After_a_pause_a_node_is_unlisted_and_learns_when_the_process_last_ran()
    {
        Quiesce();
        var worked = _now;
        _now += TimeSpan.FromSeconds(5);

        // The first event after the pause may be a heartbeat that was queued.
        var work = _here.OnHeartbeat(new CoalescedHeartbeat("b:1", 9, worked + Interval, [5ul]), _now);

        work.ToTick.ShouldBe([_node.Ref]);
        work.ToSend.ShouldAllBe(sent => sent.Heartbeat.Quiescent.Count == 0);
        var heard = Watch();
        heard.RanUntil.ShouldBe(worked);
        heard.Peers.ShouldHaveSingleItem().Arrival.ShouldBe(new Arrival(worked, _now));
        Watch().RanUntil.ShouldBe(_now);
    }

    [Fact]
    public void A_node_that_leaves_is_not_in_the_next_heartbeat()
    {
        Quiesce();

        _here.Leave(_quiescent);

        Beat().ToSend.ShouldHaveSingleItem().Heartbeat.Quiescent.ShouldBeEmpty();
    }

    /// <summary>It relies on node b, incarnation 5, at the process B.</summary>
    void Quiesce()
    {
        Watch();
        Receive(1, 5);
        Watch();
        Advertise(_quiescent);
    }

    void Advertise(QuiescentNode quiescent) => _here.Advertise(quiescent, ["b:1"], isQuiescent: true, _now);

    HeartbeatsHeard Watch() => _here.Watch(_quiescent, [new PeerStart(new NodeId("b"), "b:1", 5)], _now);

    HeartbeatWork Receive(params ulong[] quiescent)
    {
        _now += TimeSpan.FromTicks(1);
        return _here.OnHeartbeat(new CoalescedHeartbeat("b:1", 9, _now, quiescent), _now);
    }

    HeartbeatWork Beat()
    {
        _now += Interval;
        return _here.OnTick(_now);
    }
}
