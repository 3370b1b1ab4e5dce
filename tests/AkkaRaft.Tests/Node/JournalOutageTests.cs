namespace AkkaRaft.Tests.Node;

public sealed class JournalOutageTests
{
    readonly JournalOutage _outage = new(RaftSettings.Create(RaftSettings.ReferenceConfig.GetConfig("akka.raft")));

    [Fact]
    public void An_outage_is_logged_at_doubling_intervals_and_at_least_every_hour()
    {
        var logged = new List<double>();
        for (var second = 0; second < 24 * 3600; second += 5)
        {
            if (_outage.Failed("down", TimeSpan.FromSeconds(second), openSince: null) is { } time)
                logged.Add(time.TotalMinutes);
        }

        logged.Take(7).ShouldBe([0, 1, 3, 7, 15, 31, 63]);
        logged.Count.ShouldBeInRange(25, 31);
    }

    /// <summary>It can be read, so only the first write fails.</summary>
    [Fact]
    public void A_full_disk_is_one_outage()
    {
        var logged = 0;
        for (var second = 10; second < 60; second += 5)
        {
            var now = TimeSpan.FromSeconds(second);
            if (_outage.Failed("full", now, openSince: now - TimeSpan.FromMilliseconds(100)) is not null) logged++;
        }

        logged.ShouldBe(1);
        _outage.IsOngoing.ShouldBeTrue();
        _outage.IsOver(TimeSpan.FromSeconds(61), openSince: TimeSpan.FromSeconds(60)).ShouldBeNull();
        _outage.IsOver(TimeSpan.FromSeconds(65), openSince: TimeSpan.FromSeconds(60))
            .ShouldBe(TimeSpan.FromSeconds(50));
        _outage.IsOngoing.ShouldBeFalse();
    }

    [Fact]
    public void The_backoff_grows_to_its_limit_and_resets_after_a_healthy_period()
    {
        var pauses = new List<double>();
        for (var second = 0; second < 8; second++)
        {
            _outage.Failed("down", TimeSpan.FromSeconds(second), openSince: null);
            pauses.Add(_outage.Pause.TotalMilliseconds);
        }

        pauses.ShouldBe([200, 400, 800, 1600, 3200, 5000, 5000, 5000]);
        _outage.IsOver(TimeSpan.FromSeconds(20), openSince: TimeSpan.FromSeconds(10))
            .ShouldBe(TimeSpan.FromSeconds(10));
        _outage.Failed("down", TimeSpan.FromSeconds(100), openSince: TimeSpan.FromSeconds(10)).ShouldBe(TimeSpan.Zero);
        _outage.Pause.ShouldBe(TimeSpan.FromMilliseconds(200));
    }
}
