using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tests.StateMachine;

public sealed class TimerSectionTests
{
    /// <summary>The leader has appended the firing behind a command that replaces the timer.</summary>
    [Theory, InlineData(8, 100), InlineData(7, 200)]
    public void A_firing_of_another_timer_or_period_is_ignored(long setAt, long due)
    {
        var timers = new TimerSection();
        timers.Set("a"u8, new Proto.Timer { SetAt = setAt, Due = due });

        timers.Fire(new TimerFired("a", new LogIndex(7), 100), TimeSpan.FromTicks(300)).ShouldBeNull();

        timers.View.ByClock.Count.ShouldBe(1);
    }

    [Fact]
    public void The_checksum_depends_on_the_timers_and_not_on_their_history()
    {
        Checksum(("a", 1), ("b", 2), ("a", 3), ("c", 4), ("c", null)).ShouldBe(Checksum(("b", 2), ("a", 3)));
        new[] { Checksum(), Checksum(("a", 1)), Checksum(("a", 2)), Checksum(("b", 1)) }.ShouldBeUnique();

        static ulong Checksum(params (string Name, long? Due)[] changes)
        {
            var timers = new TimerSection();
            foreach (var (name, due) in changes)
                timers.Set(System.Text.Encoding.UTF8.GetBytes(name), due is { } at ? new() { Due = at } : null);
            return timers.View.Checksum;
        }
    }
}
