using AkkaRaft.Simulation.Tests.Machines.Acting;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>When timers fire, in whole clusters on virtual time.</summary>
public sealed class TimerTests
{
    [Fact, Trait("Category", "Properties"), Slow]
    public void A_long_timer_fires_although_all_nodes_restart_every_hour()
    {
        var hours = PropertyHunt.IsLong ? 24 : 3;
        // Fewer heartbeats make the time pass sooner.
        using var cluster = Started(settings => settings.WithHeartbeatInterval(TimeSpan.FromSeconds(2))
            .WithElectionTimeoutMin(TimeSpan.FromSeconds(10)).WithElectionTimeoutMax(TimeSpan.FromSeconds(20)));
        cluster.SendUntilDone(new Alarm(TimeSpan.FromHours(hours), IsTimeOfDay: false));

        // Each restart costs the group clock an election and up to a minute.
        for (var hour = 1; hour <= hours; hour++)
        {
            cluster.RunFor(TimeSpan.FromHours(1));
            Rung(cluster).ShouldBe(0);
            for (var node = 1; node <= 3; node++) cluster.Crash(node);
            for (var node = 1; node <= 3; node++) cluster.Restart(node);
        }

        cluster.RunFor(hours * TimeSpan.FromMinutes(2.5));

        Rung(cluster).ShouldBe(1);
    }

    [Fact]
    public void A_timer_wakes_a_quiescent_group_on_time()
    {
        using var cluster = Started();
        cluster.SendUntilDone(new Alarm(TimeSpan.FromSeconds(30.5), IsTimeOfDay: false));

        cluster.RunFor(TimeSpan.FromSeconds(30.4));
        Rung(cluster).ShouldBe(0);
        cluster.RunFor(TimeSpan.FromSeconds(0.15));

        Rung(cluster).ShouldBe(1);
    }

    [Theory, InlineData(1), InlineData(-1)]
    public void The_leaders_wrong_wall_clock_neither_hastens_nor_delays_a_time_of_day(int hoursAhead)
    {
        using var cluster = Started();
        cluster.SendUntilDone(new Alarm(TimeSpan.FromSeconds(30), IsTimeOfDay: true));
        cluster.SetClockSkew(cluster.Leader!.Value, TimeSpan.FromHours(hoursAhead));

        cluster.RunFor(TimeSpan.FromSeconds(29));
        Rung(cluster).ShouldBe(0);
        cluster.RunFor(TimeSpan.FromSeconds(1.2));

        Rung(cluster).ShouldBe(1);
    }

    static SimulatedCluster Started(Func<RaftSettings, RaftSettings>? settings = null)
    {
        var cluster = new SimulatedCluster(1,
            new ClusterOptions { StateMachine = () => new Alarms(), Settings = settings ?? (same => same) });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        return cluster;
    }

    static int Rung(SimulatedCluster cluster) => cluster.AllNodes.Max(node => (node.Machine as Alarms)?.Rung ?? 0);

    public sealed record Alarm(TimeSpan Delay, bool IsTimeOfDay);

    public sealed class Alarms : RaftStateMachine
    {
        public Alarms()
        {
            Command<Alarm>(alarm =>
            {
                if (alarm.IsTimeOfDay) At(Entry.Time + alarm.Delay, "alarm", new Expire(""));
                else After(alarm.Delay, "alarm", new Expire(""));
            });
            Command<Expire>(_ => Rung++);
            Snapshot(() => Rung, rung => Rung = rung);
        }

        public int Rung { get; private set; }
    }
}
