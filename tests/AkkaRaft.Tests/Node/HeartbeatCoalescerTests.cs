namespace AkkaRaft.Tests.Node;

/// <summary>Two processes, A and B, without a network between them.</summary>
public sealed class HeartbeatCoalescerTests : Akka.TestKit.Xunit2.TestKit
{
    static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(300);

    readonly HeartbeatCoalescer _here = new("a:1", start: 7);
    readonly Akka.TestKit.TestProbe _node;
    readonly QuiescentNode _quiescent;

    TimeSpan _now = TimeSpan.FromSeconds(100);

    public HeartbeatCoalescerTests()
    {
        _node = CreateTestProbe();
        _quiescent = _here.Enter(_node.Ref, incarnation: 1, Interval, Patience);
        Beats();
    }

    /// <summary>A leader tells of its rest before all followers do, and has its own timer until then.</summary>
    [Fact]
    public void A_node_that_hangs_while_it_falls_asleep_keeps_nobody_quiet()
    {
        _here.Tell(_quiescent, ["b:1"], rests: false, _now);
        Beats().ToSend.ShouldHaveSingleItem().Pulse.Quiescent.ShouldNotBeEmpty();

        for (var beat = 0; beat < 2 * HeartbeatCoalescer.QuiescentTick / Interval; beat++) Beats();

        Beats().ToSend.SelectMany(sent => sent.Pulse.Quiescent).ShouldBeEmpty();
    }

    [Fact]
    public void One_pulse_names_all_nodes_that_rest()
    {
        var other = _here.Enter(CreateTestProbe().Ref, incarnation: 2, Interval, Patience);

        Tells(_quiescent);
        _here.Tell(other, ["b:1"], rests: false, _now);

        var sent = Beats().ToSend.ShouldHaveSingleItem();
        sent.To.ShouldBe("b:1");
        sent.Pulse.Quiescent.ShouldBe([1ul, 2ul]);
        (sent.Pulse.From, sent.Pulse.Start, sent.Pulse.SentAt).ShouldBe(("a:1", 7ul, _now));
    }

    [Fact]
    public void When_nobody_rests_any_more_it_says_so_some_times_and_falls_silent()
    {
        Tells(_quiescent);
        Beats();
        _here.Tell(_quiescent, [], rests: false, _now);

        List<HeartbeatWork> beats = [.. Enumerable.Range(0, 5).Select(_ => Beats())];

        beats.SelectMany(beat => beat.ToSend).Select(sent => sent.Pulse.Quiescent.Count).ShouldBe([0, 0, 0]);
    }

    [Fact]
    public void The_answer_to_a_pulse_goes_at_once_and_takes_the_place_of_the_next()
    {
        Tells(_quiescent);
        Beats();
        _now += Interval * 0.9;

        Hears(1).ToSend.ShouldHaveSingleItem();
        Hears(1).ToSend.ShouldBeEmpty();

        _now += Interval * 0.2;
        _here.OnTick(_now).ToSend.ShouldBeEmpty();
    }

    [Fact]
    public void A_node_is_told_what_the_processes_of_its_peers_say()
    {
        Look().Peers.ShouldBeEmpty();
        Hears(1, 5);
        var heartbeat = Look().Peers.ShouldHaveSingleItem();
        (heartbeat.Node.Value, heartbeat.Arrival).ShouldBe(("b", new Arrival(_now, _now)));

        Hears(1);
        Look().Peers.ShouldBeEmpty("the peer rests no more");
    }

    [Fact]
    public void A_pulse_that_was_overtaken_says_nothing()
    {
        Rests();
        var late = new CoalescedHeartbeat("b:1", 9, _now, [5ul]);
        _now += Interval;
        Hears(1);

        _here.OnHeartbeat(late, _now);

        Look().Peers.ShouldBeEmpty();
    }

    [Fact]
    public void A_peer_that_rests_no_more_wakes_the_node()
    {
        Rests();

        Hears(1, 5).ToTick.ShouldBeEmpty();
        Hears(1).ToTick.ShouldBe([_node.Ref]);
    }

    [Fact]
    public void A_silent_process_wakes_the_node_before_anybody_may_stand()
    {
        Rests();
        var waited = 0;
        while (Beats().ToTick.Count == 0) waited++;
        (waited * Interval).ShouldBe(Patience);
    }

    [Fact]
    public void A_node_that_does_not_take_its_ticks_keeps_nobody_quiet()
    {
        Rests();
        var (ticks, told) = (0, 1);
        while (ticks < 2)
        {
            HeartbeatWork[] done = [Hears(1, 5), Beats()];
            ticks += done.Sum(work => work.ToTick.Count);
            if (done.SelectMany(work => work.ToSend).LastOrDefault().Pulse is { } heartbeat) told = heartbeat.Quiescent.Count;
            told.ShouldBe(ticks < 2 ? 1 : 0);
        }
    }

    [Fact]
    public void After_a_pause_nobody_rests_before_it_has_looked_and_learns_when_the_process_last_worked()
    {
        Rests();
        var worked = _now;
        _now += TimeSpan.FromSeconds(5);

        // The first thing may be a pulse that has waited.
        var work = _here.OnHeartbeat(new CoalescedHeartbeat("b:1", 9, worked + Interval, [5ul]), _now);

        work.ToTick.ShouldBe([_node.Ref]);
        work.ToSend.ShouldAllBe(sent => sent.Pulse.Quiescent.Count == 0);
        var heard = Look();
        heard.RanUntil.ShouldBe(worked);
        heard.Peers.ShouldHaveSingleItem().Arrival.ShouldBe(new Arrival(worked, _now));
        Look().RanUntil.ShouldBe(_now);
    }

    [Fact]
    public void A_node_that_leaves_is_gone_from_the_next_pulse_on()
    {
        Rests();

        _here.Leave(_quiescent);

        Beats().ToSend.ShouldHaveSingleItem().Pulse.Quiescent.ShouldBeEmpty();
    }

    /// <summary>It relies on node b, incarnation 5, at the process B.</summary>
    void Rests()
    {
        Look();
        Hears(1, 5);
        Look();
        Tells(_quiescent);
    }

    void Tells(QuiescentNode quiescent) => _here.Tell(quiescent, ["b:1"], rests: true, _now);

    HeartbeatsHeard Look() => _here.Look(_quiescent, [new PeerStart(new NodeId("b"), "b:1", 5)], _now);

    HeartbeatWork Hears(params ulong[] resting)
    {
        _now += TimeSpan.FromTicks(1);
        return _here.OnHeartbeat(new CoalescedHeartbeat("b:1", 9, _now, resting), _now);
    }

    HeartbeatWork Beats()
    {
        _now += Interval;
        return _here.OnTick(_now);
    }
}
