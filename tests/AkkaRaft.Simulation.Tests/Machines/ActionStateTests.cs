using System.Text.Json;

namespace AkkaRaft.Simulation.Tests.Machines.Acting;

/// <summary>Timers, outbox and feeds as replicated state, on one machine.</summary>
public sealed class ActionStateTests
{
    static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Fact]
    public void Timers_fire_in_the_order_of_their_times_and_not_a_tick_early()
    {
        using var tester = new MachineTester<Actor>();
        tester.Apply(new Do("after"));
        tester.Apply(new Do("at"));
        tester.Apply(new Do("every"));

        tester.AdvanceTime(Minute - TimeSpan.FromTicks(1));
        tester.Changes<string>("log").ShouldBeEmpty();
        tester.Restore(tester.Snapshot());
        tester.AdvanceTime((4 * Minute) + TimeSpan.FromTicks(1));

        tester.Changes<string>("log").ShouldBe(["after 1", "every 2", "at 3", "every 4"]);
        tester.Timers().ShouldBe(["every"]);
    }

    [Fact]
    public void A_timer_of_the_same_name_replaces_the_first()
    {
        using var tester = new MachineTester<Actor>();
        tester.Apply(new Do("after"));
        tester.AdvanceTime(Minute / 2);
        tester.Apply(new Do("after"));

        tester.AdvanceTime(10 * Minute);

        tester.Changes<string>("log").ShouldBe(["after 1.5"]);
    }

    [Fact]
    public void A_command_that_fails_leaves_nothing_and_cancels_nothing()
    {
        using var tester = new MachineTester<Actor>();
        tester.Apply(new Do("after"));

        Should.Throw<CommandFailedException>(() => tester.Apply(new Do("all, then throw")));
        tester.Apply(new Do("nothing"));

        tester.Timers().ShouldBe(["after"]);
        tester.Outbox<Do>().ShouldBeEmpty();
        tester.Changes<string>("log").ShouldBeEmpty();
    }

    [Fact, Slow]
    public void A_timer_or_a_result_whose_handler_throws_is_kept()
    {
        using var tester = new MachineTester<Actor>();
        tester.Apply(new Do("throw later"));

        Should.Throw<CommandFailedException>(() => tester.AdvanceTime(Minute));
        Should.Throw<CommandFailedException>(() => tester.Deliver((Do message) => message));

        tester.Timers().ShouldBe(["later"]);
        tester.Machine.Replicated.View.Outbox.Failed.ShouldBe(1);
    }

    [Theory]
    [InlineData("no handler", "no command handler")]
    [InlineData("too large", "may have 65536")]
    [InlineData("no name", "1 to 256 characters")]
    [InlineData("no period", "period")]
    [InlineData("position", "Read it in a query")]
    [InlineData("infinite", "call CancelTimer")]
    [InlineData("local time", "is not UTC")]
    public void A_mistake_fails_its_command(string mistake, string error)
    {
        using var tester = new MachineTester<Actor>();

        Should.Throw<CommandFailedException>(() => tester.Apply(new Do(mistake))).Message.ShouldContain(error);
    }

    [Fact]
    public void A_failed_message_blocks_later_ones_with_its_key()
    {
        using var tester = new MachineTester<Actor>();
        tester.Apply(new Do("keyed"));
        tester.Apply(new Do("keyed"));

        tester.Deliver<Do>(_ => throw new IOException()).ShouldBe(1);
        tester.Deliver<Do>(_ => null).ShouldBe(0);
    }

    [Fact]
    public void The_tester_names_a_result_that_is_not_a_command_and_a_feed_of_another_type()
    {
        using var tester = new MachineTester<Actor>();
        tester.Apply(new Do("keyed"));

        Should.Throw<InvalidOperationException>(() => tester.Deliver<Do>(_ => true)).Message
            .ShouldContain("not a command");
        Should.Throw<ArgumentException>(
            () => tester.Changes<Uri>(tester.Machine.Definition.Actions.Feeds.Keys.First()));
    }

    [Fact]
    public void A_position_survives_JSON()
    {
        var position = ChangePosition.Parse("00000000000000ab-7-2");

        JsonSerializer.Deserialize<ChangePosition>(JsonSerializer.Serialize(position)).ShouldBe(position);
    }

    [Fact]
    public void A_query_cannot_act()
    {
        using var tester = new MachineTester<Actor>();

        Should.Throw<QueryFailedException>(() => tester.Query(new Do("after"))).Message
            .ShouldContain("outside a command handler");
    }

    [Fact]
    public void A_build_without_the_handler_of_a_pending_timer_refuses_the_snapshot()
    {
        using var old = new MachineTester<Actor>();
        old.Apply(new Do("after"));
        using var next = new MachineTester<MigrationTests.Guests>(types: types => types.Register<Ring>());

        Should.Throw<Exception>(() => next.Restore(old.Snapshot())).Message.ShouldContain("no command handler for it");
    }

    [Fact]
    public void A_machine_with_fields_sets_a_timer_in_a_version_step()
    {
        using var tester = new MachineTester<InFields>(version: 1);
        tester.Upgrade();
        tester.Restore(tester.Snapshot());

        tester.AdvanceTime(3 * Minute);

        tester.Machine.Rings.ShouldBe(3);
    }

    public sealed record Do(string What);

    public sealed record Ring(string Name);

    public sealed class Actor : TableStateMachine
    {
        readonly Outbox<Do> _outbox;
        readonly ChangeFeed<string> _log;

        public Actor()
        {
            (_outbox, _log) = (Outbox<Do>(), ChangeFeed<string>("log"));
            Command<Do>(Act);
            Query<Do>(query =>
            {
                Act(query);
                return null;
            });
            Command<Ring>(ring => _log.Publish(
                string.Create(CultureInfo.InvariantCulture, $"{ring.Name} {Entry.GroupClock.TotalMinutes}")));
        }

        void Act(Do command)
        {
            switch (command.What)
            {
                case "after":
                    After(Minute, "after", new Ring("after"));
                    break;
                case "at":
                    At(Entry.Time + (3 * Minute), "at", new Ring("at"));
                    break;
                case "every":
                    Every(2 * Minute, "every", new Ring("every"));
                    break;
                case "throw later":
                    After(Minute, "later", new Do("all, then throw"));
                    _outbox.Send(new Do("all, then throw"));
                    break;
                case "all, then throw":
                    CancelTimer("after");
                    After(Minute, "other", new Ring("other"));
                    _outbox.Send(command);
                    _log.Publish("lost");
                    throw new InvalidOperationException("broken");
                case "no handler":
                    After(Minute, "x", 5);
                    break;
                case "too large":
                    _log.Publish(new string('x', 70_000));
                    break;
                case "no name":
                    CancelTimer("");
                    break;
                case "no period":
                    Every(TimeSpan.Zero, "x", command);
                    break;
                case "infinite":
                    After(Timeout.InfiniteTimeSpan, "x", command);
                    break;
                case "local time":
                    At(new DateTime(2030, 1, 1), "x", command);
                    break;
                case "keyed":
                    _outbox.Send(command, key: "one");
                    break;
                case "position":
                    _log.Publish($"{FeedPosition}");
                    break;
            }
        }
    }

    public sealed class InFields : RaftStateMachine
    {
        public InFields()
        {
            Version(2, () => Every(Minute, "tick", new Ring("tick")));
            Command<Ring>(_ => Rings++);
            Snapshot(() => Rings, rings => Rings = rings);
        }

        public int Rings { get; private set; }
    }
}
