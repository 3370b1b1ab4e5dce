using AkkaRaft.Node;
using AkkaRaft.Serialization;
using AkkaRaft.Simulation.Tests.Reads;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Simulation.Tests.Handlers;

/// <summary>When a node stops a run, on virtual time, and what it does after that.</summary>
public sealed class HandlerLimitTests
{
    const int Forever = 0;

    [Theory]
    [InlineData(3, 1, "command", 5, 10), InlineData(3, 1, "command", 30, 30), InlineData(3, 1, "command", Forever, 60)]
    [InlineData(3, 1, "query", 2, 2), InlineData(3, 1, "query", 30, 10), InlineData(3, 2, "query", 30, 30)]
    [InlineData(3, 2, "query", Forever, 60), InlineData(1, 1, "command", 5, 60), InlineData(3, 1, "timer", Forever, 10)]
    [InlineData(1, 1, "timer", Forever, 60)]
    public void A_run_is_stopped_at_its_limit_and_no_leadership_moves(int nodes, int node, string kind, int timeout,
        int limit)
    {
        using var group = new BoardCluster(all => all with { Nodes = nodes });

        // An idle node has a tick every second.
        RunUntilStopped(group, node, kind, timeout).TotalSeconds.ShouldBeInRange(limit, limit + 2.1);

        group.Settle();
        group.Cluster.Leader.ShouldBe(1);
    }

    [Fact]
    public void A_leader_hands_over_if_a_run_ignores_its_stop()
    {
        using var group = new BoardCluster();

        var run = Begin(group, 1, "command", timeout: 5);
        group.RunUntil(() => group.Cluster.Leader is not (null or 1));

        run.IsStopped.ShouldBeTrue();
        group.Cluster.AllNodes[0].View.Machines.ShouldBe(1);
    }

    [Theory, InlineData("query"), InlineData("command")]
    public void A_second_stop_pauses_the_type_for_a_minute(string kind)
    {
        using var group = new BoardCluster();
        RunUntilStopped(group, 1, kind, timeout: 5);
        Error().ShouldBeNull();
        group.Status().Machine.Trouble!.ShouldContain("has had to stop");

        RunUntilStopped(group, 1, kind, timeout: 5);

        Error()!.ShouldContain("paused its type");
        group.Status().Machine.Trouble!.ShouldContain($"has paused the handler of {kind}");
        group.Ask(1, new Padding()).Value.ShouldBe("");
        group.Cluster.RunFor(60.Seconds());
        Error().ShouldBeNull();
        group.Cluster.RunFor(60.Seconds());
        group.Status().Machine.Trouble.ShouldBeNull();

        string? Error() => kind == "query" ? Record.Exception(() => group.Ask(1))?.Message
            : group.Cluster.SendUntilDone(new Pin("new")).Result!.Error;
    }

    [Fact]
    public void A_watch_waits_for_the_end_of_a_pause()
    {
        using var group = new BoardCluster();
        for (var stops = 0; stops < 2; stops++) RunUntilStopped(group, 1, "query", timeout: 5);

        var client = group.Cluster.World.Clients[0];
        var watcher = new Watching.Watcher<string>(client.Host, client.Client, new Look(), readingTime: default);
        group.Cluster.RunFor(65.Seconds());

        watcher.Answers.ShouldBe(["old"]);
    }

    [Fact]
    public void Impatient_callers_pause_nothing()
    {
        using var group = new BoardCluster();

        for (var call = 0; call < 3; call++) RunUntilStopped(group, 1, "query", timeout: 1);

        group.Ask(1).Value.ShouldBe("old");
        group.Status().Machine.Trouble.ShouldBeNull();
    }

    // Only the run of a client's request is stopped, so this also shows that such a run knows its caller.
    [Theory, InlineData(false), InlineData(true)]
    public void The_simulator_stops_a_handler_at_a_table_access(bool hasKey)
    {
        using var group = new BoardCluster();
        object command = hasKey ? new Pin("new").WithIdempotencyKey("key") : new Pin("new");

        group.Cluster.StopNextHandler(1);

        group.Cluster.SendUntilDone(command).Result!.Error!.ShouldContain("has stopped the handler");
        group.Ask(1).Value.ShouldBe("old");
        group.Cluster.Counters.StoppedHandlers.ShouldBe(1);
    }

    static TimeSpan RunUntilStopped(BoardCluster group, int node, string kind, int timeout)
    {
        var began = group.Cluster.Now;
        var (run, at) = (Begin(group, node, kind, timeout), group.Cluster.AllNodes[node - 1]);
        group.Cluster.RunUntil(new Condition("the stop", _ => run.IsStopped), 100.Seconds());
        var took = group.Cluster.Now - began;
        at.Group!.Liveness.WhyHung.ShouldBeNull();
        at.Machine!.Replica.Entries.Activity.Watch(null);
        // Ticks may come before the machine's next work. They must not take the stopped run's time for a hang.
        group.Cluster.RunFor(1200.Milliseconds());
        at.Machine.Replica.Entries.Activity.End();
        at.Host!.MachineStall.End();
        group.Cluster.RunFor(2.Seconds());
        return took;
    }

    // A simulated handler ends in an instant, so the machine is stalled, and its node is shown a run.
    static HandlerRun Begin(BoardCluster group, int node, string kind, int timeout)
    {
        var at = group.Cluster.AllNodes[node - 1];
        var (activity, now) = (at.Machine!.Replica.Entries.Activity, at.View.Monotonic());
        var request = new PendingRequest(0, ActorRefs.Nobody, 0, default) { Deadline = new(now, timeout.Seconds()) };
        request.TryBegin(now);
        var run = new HandlerRun { Claim = kind == "timer" ? null : request };
        var manifest = PayloadCodec.Get(at.Host!.System!).Encode(new Pin(""), Formats.Newest).Manifest;
        group.Cluster.StallStateMachine(node, 100.Seconds());
        activity.Prepare(HandlerRunId.OfType(manifest), LogIndex.Zero);
        activity.Watch(run);
        if (kind == "query") activity.Begin(MachineWork.Query, 0, typeof(Look));
        else activity.Begin(MachineWork.Transaction, 1, typeof(Pin));
        return run;
    }
}
