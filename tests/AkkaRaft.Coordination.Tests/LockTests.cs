using AkkaRaft.Coordination.Machine;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Coordination.Tests;

public sealed class LockTests(CoordinationHost host) : IClassFixture<CoordinationHost>
{
    static readonly TimeSpan Patience = CoordinationHost.Patience;

    [Fact]
    public async Task An_observer_sees_each_holder_and_tokens_grow()
    {
        using var first = host.NewLocks();
        using var second = host.NewLocks();
        using var limit = new CancellationTokenSource(Patience);
        await using var observer = first.Observe("observed").GetAsyncEnumerator(limit.Token);
        (await Next()).ShouldBeNull();

        var ann = await first.Acquire("observed", owner: "ann");
        var waiting = second.Acquire("observed", Patience, "bob");
        (await first.ListHolders().ToListAsync()).ShouldContain(new LockHolder("observed", "ann", ann.FencingToken));
        await ann.DisposeAsync();
        await using var bob = await waiting;

        (ann.IsHeld, ann.Lost.IsCancellationRequested, bob.IsHeld).ShouldBe((false, true, true));
        bob.FencingToken.ShouldBeGreaterThan(ann.FencingToken);
        (await Next())?.Owner.ShouldBe("ann");
        // The lock was free in between if the release overtook the claim.
        (await Next() ?? await Next()).ShouldBe(await second.GetHolder("observed"));

        async Task<LockHolder?> Next() => await observer.MoveNextAsync() ? observer.Current : throw new IOException();
    }

    [Fact]
    public async Task A_paused_owner_knows_at_once_that_it_has_lost_the_lock()
    {
        var time = new PausedTime();
        using var paused = host.NewLocks(time, TimeSpan.FromSeconds(1));
        using var other = host.NewLocks();
        var lost = await paused.Acquire("paused");

        await using var taken = await other.Acquire("paused", Patience);
        time.Passed = TimeSpan.FromSeconds(1);

        lost.IsHeld.ShouldBeFalse();
        await lost.DisposeAsync();
        (await other.GetHolder("paused"))?.FencingToken.ShouldBe(taken.FencingToken);
    }

    [Fact]
    public async Task The_token_fires_before_the_lease_can_have_expired()
    {
        var time = new FakeTimeProvider();
        using var locks = host.NewLocks(time);
        await using var held = await locks.Acquire("unrenewed");

        time.Advance(Patience / 1.1);

        (held.IsHeld, held.Lost.IsCancellationRequested).ShouldBe((false, true));
    }

    [Fact]
    public async Task A_service_runs_on_one_process_and_moves_when_that_stops()
    {
        using var firstLocks = host.NewLocks();
        using var secondLocks = host.NewLocks();
        using var first = new Leader(firstLocks);
        using var second = new Leader(secondLocks);
        await first.StartAsync(default);
        await Eventually.Holds("the first leads", () => first.Token > 0);
        await second.StartAsync(default);
        second.Token.ShouldBe(0);

        await first.StopAsync(default);

        await Eventually.Holds("the second leads", () => second.Token > first.Token);
        await second.StopAsync(default);
    }

    [Fact]
    public async Task A_callback_that_blocks_does_not_delay_the_end_of_a_leadership()
    {
        using var locks = host.NewLocks();
        using var leader = new BlockingLeader(locks);
        await leader.StartAsync(default);
        await leader.Started.Task.WaitAsync(Patience);

        locks.Dispose();

        await leader.Stopped.Task.WaitAsync(Patience / 2);
        leader.Stopped.Task.IsCompletedSuccessfully.ShouldBeTrue();
    }

    [Fact]
    public async Task A_claim_that_is_canceled_in_flight_is_withdrawn_without_a_tombstone()
    {
        using var locks = host.NewLocks();
        await (await locks.Acquire("canceled")).DisposeAsync();
        var grant = await host.Client.Changes<LockChanged>(CoordinationMachine.LockFeed)
            .FirstAsync(change => change.Value.Name == "canceled");
        using var cancel = new CancellationTokenSource();

        var claim = locks.Acquire("canceled", cancellationToken: cancel.Token);
        cancel.Cancel();
        await ((Task)claim).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (claim.IsCompletedSuccessfully) await (await claim).DisposeAsync();

        await host.Client.Changes<LockChanged>(CoordinationMachine.LockFeed, grant.Position)
            .Where(change => change.Value is { Name: "canceled", Holder: null }).Take(2).ToListAsync().AsTask()
            .WaitAsync(Patience);
        var again = new ClaimLock(grant.Value.Lease, grant.Value.Request + 1, "canceled", "me", Waits: false);
        (await host.Client.Propose(again)).State.ShouldBe(ClaimState.Granted);
    }

    [Fact, Slow]
    public async Task A_lock_that_is_granted_to_a_stopped_actor_becomes_free()
    {
        using var holder = host.NewLocks();
        using var actors = host.NewLocks(duration: TimeSpan.FromSeconds(5));
        var system = host.Services.GetRequiredService<ActorSystem>();
        var held = await holder.Acquire("stopped");
        var waiter = system.ActorOf(Props.Create(() => new Waiter(actors)));
        await waiter.Ask<string>("stopped", Patience);
        system.Stop(waiter);
        await waiter.WatchAsync();
        using var limit = new CancellationTokenSource(Patience);
        var granted = holder.Observe("stopped", limit.Token).FirstAsync(next => next?.Owner == "actor").AsTask();
        await holder.GetHolder("stopped");

        await held.DisposeAsync();
        await granted;

        await using var next = await holder.Acquire("stopped", Patience);
        next.IsHeld.ShouldBeTrue();
    }

    sealed class Waiter : ReceiveActor
    {
        public Waiter(RaftLocks locks) => ReceiveAsync<string>(async name =>
        {
            // The lease is granted first, so that the claim is sent at once.
            await (await locks.Acquire($"{name} before")).DisposeAsync();
            var acquiring = locks.Acquire(name, owner: "actor");
            Sender.Tell("waiting");
            await using var held = await acquiring;
        });
    }

    sealed class BlockingLeader(RaftLocks locks) : LeaderService(locks, "blocking")
    {
        public TaskCompletionSource Started { get; } = new();

        public TaskCompletionSource Stopped { get; } = new();

        protected override Task Lead(RaftLock leadership, CancellationToken cancellationToken)
        {
            leadership.Lost.Register(() => Stopped.Task.Wait(Patience, CancellationToken.None));
            cancellationToken.Register(Stopped.SetResult);
            Started.SetResult();
            return Task.CompletedTask;
        }
    }

    sealed class Leader(RaftLocks locks) : LeaderService(locks, "service")
    {
        public long Token { get; private set; }

        protected override Task Lead(RaftLock leadership, CancellationToken cancellationToken)
        {
            Token = leadership.FencingToken;
            return Task.CompletedTask;
        }
    }

    /// <summary>Its timers never fire.</summary>
    sealed class PausedTime : FakeTimeProvider
    {
        public TimeSpan Passed { get; set; }

        public override long GetTimestamp() => Passed.Ticks;
    }
}
