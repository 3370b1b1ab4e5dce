using AkkaRaft.Actions;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tests.StateMachine;

public sealed class TimerSectionTests
{
    /// <summary>The leader has appended the firing behind a command that replaces the timer.</summary>
    [Theory, InlineData(8, 100), InlineData(7, 200)]
    public void A_firing_of_another_timer_or_turn_is_ignored(long setAt, long due)
    {
        var timers = new TimerSection();
        timers.Set("a"u8, new Proto.Timer { SetAt = setAt, Due = due });

        timers.Fire(new TimerFired("a", new LogIndex(7), 100), TimeSpan.FromTicks(300)).ShouldBeNull();

        timers.View.ByClock.Count.ShouldBe(1);
    }
}
