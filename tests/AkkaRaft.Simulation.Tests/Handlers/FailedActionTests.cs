using AkkaRaft.Simulation.Tests.Reads;

namespace AkkaRaft.Simulation.Tests.Handlers;

/// <summary>A timer or an outbox result is consumed only by its handler's success, or by a refusal.</summary>
public sealed class FailedActionTests
{
    readonly List<TimeSpan> _runs = [];
    Func<int, Exception?> _errorOfRun = _ => new TimeoutException("The service is busy.");
    int _deliveries;

    [Fact]
    public void A_timer_whose_handler_throws_is_retried_with_backoff_and_takes_effect_once()
    {
        _errorOfRun = run => run <= 3 ? new TimeoutException("The service is busy.") : null;
        using var group = Started(new Begin("timer"));

        group.Cluster.RunFor(30.Seconds());

        _runs.Zip(_runs.Skip(1), (run, next) => Math.Round((next - run).TotalSeconds)).ShouldBe([1, 2, 4]);
        (group.Ask(1, new Ended()).Value, group.Status().Actions.Timers).ShouldBe((1, 0));
    }

    [Fact, Slow]
    public void A_timer_that_keeps_failing_under_several_leaders_is_held_until_it_is_released()
    {
        using var group = Started(new Begin("timer"));
        group.Lead(2);

        group.Cluster.RunFor(TimeSpan.FromHours(1.2));

        (_runs.Count, group.Status().Actions.HeldTimers).ShouldBe((20, 1));
        _errorOfRun = run => run == 21 ? new TimeoutException("The service is busy.") : null;
        group.Cluster.World.ClientAt(1).Run(client => _ = client.ResumeTimers(RaftSelection.Held));
        group.Settle();
        group.Ask(1, new Ended()).Value.ShouldBe(1);
    }

    [Fact]
    public void A_recurring_timer_keeps_its_schedule_after_a_retry()
    {
        _errorOfRun = run => run <= 2 ? new TimeoutException("The service is busy.") : null;
        using var group = Started(new Begin("every"));

        group.Cluster.RunFor(35.Seconds());

        _runs.Select(run => Math.Round((run - _runs[0]).TotalSeconds)).ShouldBe([0, 1, 3, 10, 20]);
    }

    [Fact]
    public void A_result_whose_handler_throws_is_retried_without_another_delivery()
    {
        _errorOfRun = run => run <= 2 ? new TimeoutException("The service is busy.") : null;
        using var group = Started(new Begin("message"));

        group.Cluster.RunFor(30.Seconds());

        (_runs.Count, _deliveries).ShouldBe((3, 1));
        (group.Ask(1, new Ended()).Value, group.Status().Actions.OutboxMessages).ShouldBe((1, 0));
    }

    [Fact]
    public void A_message_whose_result_keeps_failing_is_kept_as_failed()
    {
        using var group = Started(new Begin("message"));

        group.Cluster.RunFor(60.Seconds());

        (_runs.Count, _deliveries, group.Status().Actions.FailedMessages).ShouldBe((4, 1, 1));
        group.Ask(1, new Ended()).Value.ShouldBe(0, "the message was delivered, so onFailure does not run");
    }

    [Theory, InlineData("timer", false), InlineData("timer", true), InlineData("message", false)]
    [InlineData("message", true)]
    public void A_refusal_consumes_it(string what, bool isDeclared)
    {
        _errorOfRun = _ => isDeclared ? new KeyNotFoundException() : new RequestRefusedException("It is gone.");
        using var group = Started(new Begin(what));

        group.Cluster.RunFor(30.Seconds());

        var actions = group.Status().Actions;
        (_runs.Count, actions.Timers + actions.OutboxMessages).ShouldBe((1, 0));
    }

    [Theory, InlineData(false, 1), InlineData(true, 0)]
    public void A_deterministic_machine_keeps_both_on_every_node_and_after_a_replay(bool refuses, int kept)
    {
        _errorOfRun = _ => refuses ? new RequestRefusedException("It is gone.") : new TimeoutException("It is busy.");
        using var cluster = new SimulatedCluster(1,
            new ClusterOptions { StateMachine = () => new DeterministicTrials(this), Outbox = (_, _) => new End() });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        cluster.SendUntilDone(new Begin(""));
        cluster.RunFor(20.Seconds());

        // The next build succeeds, but a replay repeats the recorded failures.
        cluster.Crash(3);
        _errorOfRun = _ => null;
        cluster.Restart(3);
        cluster.RunFor(3.Seconds());

        foreach (var view in cluster.AllNodes.Select(node => node.View.Actions()!))
            (view.Timers.ByClock.Count, view.Outbox.Failed).ShouldBe((kept, kept));
        cluster.RunFor(30.Seconds());
        cluster.AllNodes.ShouldAllBe(node => node.View.Actions()!.Timers.All.Count == 0);
    }

    [Fact]
    public void Before_format_8_a_timer_is_held_at_once()
    {
        using var group = Started(new Begin("timer"), format: Formats.SafeDefaults - 1);

        group.Cluster.RunFor(30.Seconds());

        (_runs.Count, group.Status().Actions.HeldTimers).ShouldBe((1, 1));
    }

    [Fact]
    public void Before_format_8_a_recurring_timer_fires_again_at_its_next_period()
    {
        using var group = Started(new Begin("every"), format: Formats.SafeDefaults - 1);

        group.Cluster.RunFor(35.Seconds());

        _runs.Select(run => Math.Round((run - _runs[0]).TotalSeconds)).ShouldBe([0, 10, 20]);
    }

    [Fact]
    public void Before_format_8_a_deterministic_machine_consumes_both_as_older_releases_do()
    {
        using var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            StateMachine = () => new DeterministicTrials(this),
            Outbox = (_, _) => new End(),
            Settings = settings => settings.WithMaxFormat(Formats.SafeDefaults - 1),
        });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        cluster.SendUntilDone(new Begin(""));

        cluster.RunFor(20.Seconds());

        cluster.AllNodes.ShouldAllBe(node => node.View.Actions()!.IsEmpty);
    }

    BoardCluster Started(Begin begin, int format = Formats.Newest)
    {
        var group = new BoardCluster(all => all with
        {
            StateMachine = () => new Trials(this),
            Settings = settings => settings.WithOutboxMaxAttempts(4).WithMaxFormat(format),
        });
        group.Cluster.Actions.Script = (_, attempt) =>
        {
            _deliveries++;
            group.Cluster.Actions.OnReceived(attempt.Context.IdempotencyKey);
            attempt.End(new End(), null);
        };
        group.Cluster.SendUntilDone(begin);
        return group;
    }

    void Run(TimeSpan clock)
    {
        _runs.Add(clock);
        if (_errorOfRun(_runs.Count) is { } error) throw error;
    }

    public sealed record Begin(string What);

    public sealed record End;

    public sealed record Ended;

    sealed class Trials : Board
    {
        public Trials(FailedActionTests test)
        {
            var ended = Cell("ended", 0);
            var notes = Outbox<Note>(onFailure: (_, _) => ended.Value = -1);
            Refuse<KeyNotFoundException>();
            Command((Begin begin) =>
            {
                if (begin.What == "timer") After(1.Seconds(), "end", new End());
                if (begin.What == "every") Every(10.Seconds(), "end", new End());
                if (begin.What == "message") notes.Send(new Note("charge"));
            });
            Command((End _) =>
            {
                ended.Value++;
                test.Run(Entry.GroupClock);
            });
            Query((Ended _) => ended.Value);
        }
    }

    sealed class DeterministicTrials : TableStateMachine
    {
        public DeterministicTrials(FailedActionTests test)
        {
            var notes = Outbox<Note>();
            Command<Begin>(_ =>
            {
                After(1.Seconds(), "end", new End());
                notes.Send(new Note("charge"));
            });
            Command<End>(_ => test.Run(Entry.GroupClock));
        }
    }
}
