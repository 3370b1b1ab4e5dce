using AkkaRaft.Coordination.Leases;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Coordination.Tests;

public sealed class RenewedLeaseTests(CoordinationHost host) : IClassFixture<CoordinationHost>
{
    static readonly TimeSpan AnswerTakes = TimeSpan.FromSeconds(5);

    /// <summary>The owner relies on 51.8 s of a minute's lease, and renews it after a fifth of that.</summary>
    [Fact]
    public async Task A_renewal_counts_from_before_it_was_sent()
    {
        var time = new SlowAnswers();
        var group = new Connection(host.Client, new CoordinationOptions { TimeProvider = time });
        var lease = await RenewedLease.Grant(group, TimeSpan.FromMinutes(1), default);
        var granted = await Stored();
        time.IsApplied = () => Task.Run(Stored).GetAwaiter().GetResult() != granted;
        lease.StartRenewing(() => { }, () => false);
        await Eventually.Holds("the timers of the deadline and the renewal", () => time.Timers == 2);

        time.Advance(TimeSpan.FromSeconds(11));
        await Eventually.Holds("the timer of the next renewal", () => time.Timers == 3);

        time.Paused = TimeSpan.FromSeconds(51) - AnswerTakes;
        lease.IsValid.ShouldBeTrue();
        time.Paused = TimeSpan.FromSeconds(52) - AnswerTakes;
        lease.IsValid.ShouldBeFalse();

        async Task<string> Stored() => (await host.Client.Inspector.Rows("leases").SingleAsync()).Value;
    }

    /// <summary>Jumps ahead as soon as the group has applied the renewal.</summary>
    sealed class SlowAnswers : FakeTimeProvider
    {
        int _timers;

        public Func<bool> IsApplied { get; set; } = () => false;

        /// <summary>Time that has passed without firing a timer.</summary>
        public TimeSpan Paused { get; set; }

        public int Timers => Volatile.Read(ref _timers);

        public override long GetTimestamp() =>
            base.GetTimestamp() + Paused.Ticks + (IsApplied() ? AnswerTakes.Ticks : 0);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            Interlocked.Increment(ref _timers);
            return timer;
        }
    }
}
