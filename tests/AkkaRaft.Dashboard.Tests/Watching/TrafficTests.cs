using AkkaRaft.Dashboard.Watching;

namespace AkkaRaft.Dashboard.Tests.Watching;

public sealed class TrafficTests
{
    static readonly DateTimeOffset s_start = DateTimeOffset.UnixEpoch;

    readonly TrafficHistory _history = new();

    [Fact]
    public void A_point_has_what_all_nodes_have_counted_since_the_last_one()
    {
        _history.Add(s_start,
            [Told("1", 10, committed: 500, refused: 4, fast: 500), Told("2", 7, committed: 90, fast: 90)]);

        var points = _history.Add(s_start.AddSeconds(2), [Told("1", 12, committed: 700, refused: 8, fast: 698, slow: 2),
            Told("2", 9, committed: 90, fast: 90)]);

        points.ShouldBe([new TrafficData(s_start.AddSeconds(2).UtcDateTime, 100, 2, 2, 2, 0)]);
    }

    [Fact]
    public void The_99th_percentile_is_shown()
    {
        _history.Add(s_start, [Told("1", 10)]);

        _history.Add(s_start.AddSeconds(1), [Told("1", 11, committed: 100, fast: 98, slow: 2)])
            .ShouldHaveSingleItem().ShouldSatisfyAllConditions(point => point.P50Ms.ShouldBe(2), point =>
                point.P99Ms.ShouldBe(50));
    }

    [Fact]
    public void A_late_answer_from_an_unhealthy_node_still_counts()
    {
        _history.Add(s_start, [Told("1", 10), Told("2", 10)]);
        _history.Add(s_start.AddSeconds(1), [Told("2", 11)]);

        _history.Add(s_start.AddSeconds(5), [Told("1", 15, refused: 500), Told("2", 15)])[^1].RefusedPerSecond.ShouldBe(
            100);
    }

    [Fact]
    public void A_restart_resets_the_counters_and_a_pause_is_a_gap()
    {
        _history.Add(s_start, [Told("1", 100, committed: 5000)]);
        _history.Add(s_start.AddSeconds(1), [Told("1", 0.5, committed: 3, startedAt: s_start)]).ShouldBeEmpty();
        _history.Add(s_start.AddSeconds(60), [Told("1", 59.5, committed: 3000, startedAt: s_start)]).ShouldBeEmpty();
        _history.Add(s_start.AddSeconds(61), [Told("1", 60.5, committed: 3007, startedAt: s_start)])
            .ShouldHaveSingleItem().WritesPerSecond.ShouldBe(7);
    }

    [Fact]
    public void Points_are_kept_for_five_minutes()
    {
        for (var second = 0; second < 1000; second++) _history.Add(s_start.AddSeconds(second), [Told("1", second + 1)]);

        _history.Add(s_start.AddSeconds(1000), []).Count.ShouldBe(300);
    }

    static RaftActivity Told(string node, double uptime, long committed = 0, long refused = 0, long fast = 0,
        long slow = 0, DateTimeOffset? startedAt = null) =>
        new(new NodeId(node), startedAt ?? s_start.AddHours(-1), TimeSpan.FromSeconds(uptime))
        {
            Traffic = new RaftTraffic
            {
                Committed = committed, Refused = refused,
                CommitTimes = [new RaftTimeCount(TimeSpan.FromMilliseconds(2), fast),
                    new RaftTimeCount(TimeSpan.FromMilliseconds(50), slow)],
            },
        };
}
