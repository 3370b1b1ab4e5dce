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

    /// <summary>A leader tells of its rest before all followers do, and has its own timer until then.</summary>
    [Fact]
    public void A_node_that_hangs_while_it_falls_asleep_keeps_nobody_quiet()
    {
        _here.Advertise(_quiescent, ["b:1"], isQuiescent: false, _now);
        Beat().ToSend.ShouldHaveSingleItem().Heartbeat.Quiescent.ShouldNotBeEmpty();

        for (var beat = 0; beat < 2 * HeartbeatCoalescer.QuiescentTick / Interval; beat++) Beat();

        Beat().ToSend.SelectMany(sent => sent.Heartbeat.Quiescent).ShouldBeEmpty();
    }

    [Fact]
    public void One_pulse_names_all_nodes_that_rest()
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
    public void When_nobody_rests_any_more_it_says_so_some_times_and_falls_silent()
    {
        Advertise(_quiescent);
        Beat();
        _here.Advertise(_quiescent, [], isQuiescent: false, _now);

        List<HeartbeatWork> beats = [.. Enumerable.Range(0, 5).Select(_ => Beat())];

        beats.SelectMany(beat => beat.ToSend).Select(sent => sent.Heartbeat.Quiescent.Count).ShouldBe([0, 0, 0]);
    }

    [Fact]
    public void The_answer_to_a_pulse_goes_at_once_and_takes_the_place_of_the_next()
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
    public void A_node_is_told_what_the_processes_of_its_peers_say()
    {
        Watch().Peers.ShouldBeEmpty();
        Receive(1, 5);
        var heartbeat = Watch().Peers.ShouldHaveSingleItem();
        (heartbeat.Node.Value, heartbeat.Arrival).ShouldBe(("b", new Arrival(_now, _now)));

        Receive(1);
        Watch().Peers.ShouldBeEmpty("the peer isQuiescent no more");
    }

    [Fact]
    public void A_pulse_that_was_overtaken_says_nothing()
    {
        Quiesce();
        var late = new CoalescedHeartbeat("b:1", 9, _now, [5ul]);
        _now += Interval;
        Receive(1);

        _here.OnHeartbeat(late, _now);

        Watch().Peers.ShouldBeEmpty();
    }

    [Fact]
    public void A_peer_that_rests_no_more_wakes_the_node()
    {
        Quiesce();

        Receive(1, 5).ToTick.ShouldBeEmpty();
        Receive(1).ToTick.ShouldBe([_node.Ref]);
    }

    [Fact]
    public void A_silent_process_wakes_the_node_before_anybody_may_stand()
    {
        Quiesce();
        var waited = 0;
        while (Beat().ToTick.Count == 0) waited++;
        (waited * Interval).ShouldBe(Timeout);
    }

    [Fact]
    public void A_node_that_does_not_take_its_ticks_keeps_nobody_quiet()
    {
        Quiesce();
        var (ticks, listed) = (0, 1);
        while (ticks < 2)
        {
            HeartbeatWork[] done = [Receive(1, 5), Beat()];
            ticks += done.Sum(work => work.ToTick.Count);
            if (done.SelectMany(work => work.ToSend).LastOrDefault().Heartbeat is { } heartbeat) listed = heartbeat.Quiescent.Count;
            listed.ShouldBe(ticks < 2 ? 1 : 0);
        }
    }

    [Fact]
    public void After_a_pause_nobody_rests_before_it_has_looked_and_learns_when_the_process_last_worked()
    {
        Quiesce();
        var worked = _now;
        _now += TimeSpan.FromSeconds(5);

        // The first thing may be a pulse that has waited.
        var work = _here.OnHeartbeat(new CoalescedHeartbeat("b:1", 9, worked + Interval, [5ul]), _now);

        work.ToTick.ShouldBe([_node.Ref]);
        work.ToSend.ShouldAllBe(sent => sent.Heartbeat.Quiescent.Count == 0);
        var heard = Watch();
        heard.RanUntil.ShouldBe(worked);
        heard.Peers.ShouldHaveSingleItem().Arrival.ShouldBe(new Arrival(worked, _now));
        Watch().RanUntil.ShouldBe(_now);
    }

    [Fact]
    public void A_node_that_leaves_is_gone_from_the_next_pulse_on()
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
