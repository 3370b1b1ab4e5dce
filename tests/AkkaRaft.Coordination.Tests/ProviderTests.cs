using System.Runtime.CompilerServices;
using Medallion.Threading;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Coordination.Tests;

/// <summary>Careless uses that DistributedLock's own providers allow.</summary>
public sealed class ProviderTests(CoordinationHost host) : IClassFixture<CoordinationHost>
{
    readonly RaftLocks _locks = host.Services.GetRequiredService<RaftLocks>();

    [Fact]
    public async Task No_continuation_is_posted_to_the_callers_context()
    {
        var (context, keys) = (new CountingContext(), host.Services.GetRequiredService<KeyValueStore>());
        var @lock = _locks.CreateLock("context");

        var held = await context.Call(() => @lock.AcquireAsync());
        (await context.Call(() => @lock.TryAcquireAsync())).ShouldBeNull();
        await context.Call(held.DisposeAsync);
        await context.Call(() => keys.Put("context", "value"));
        await using var watch = keys.Watch("context", 0).GetAsyncEnumerator();
        await context.Call(watch.MoveNextAsync);
        await context.Call(() => host.Client.Verify());

        context.Posts.ShouldBe(0);
    }

    [Fact]
    public async Task The_only_thread_of_a_scheduler_can_block_on_an_acquire()
    {
        using var held = await Task.Factory.StartNew(() => Block(_locks.CreateLock("scheduler")), default, default,
            new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler).WaitAsync(CoordinationHost.Patience);

        (await _locks.GetHolder("scheduler")).ShouldNotBeNull();
    }

    [Fact]
    public async Task Any_text_names_a_lock_of_its_own()
    {
        var longest = new string('n', KeyValueStore.MaxKeyBytes);
        string[] names = ["", longest, longest + "a", longest + "b", "\ud800", "\ud801"];
        List<IDistributedSynchronizationHandle> held = [];

        foreach (var name in names) held.Add((await _locks.CreateLock(name).TryAcquireAsync()).ShouldNotBeNull());

        foreach (var name in names) (await _locks.CreateLock(name).TryAcquireAsync()).ShouldBeNull();
        _locks.CreateLock(longest).Name.ShouldBe(longest);
        _locks.CreateLock("\ud800").Name
            .ShouldBe("sha256:205022e3428b7c8276cf247b36e4e512db5651e5cb3472c253d9ee893a8ac750");
        held.ForEach(handle => handle.Dispose());
    }

    [Fact]
    public async Task A_leaked_handle_releases_its_lock_and_cancels_its_token()
    {
        await using var kept = await _locks.CreateLock("kept").AcquireAsync();
        var lost = Leak(_locks.CreateLock("leaked"));

        await Eventually.Holds("the release", async () =>
        {
            GC.Collect();
            return await _locks.GetHolder("leaked") is null;
        });

        (lost.IsCancellationRequested, kept.HandleLostToken.IsCancellationRequested).ShouldBe((true, false));
    }

    static IDistributedSynchronizationHandle Block(IDistributedLock @lock) => @lock.AcquireAsync().AsTask().Result;

    [MethodImpl(MethodImplOptions.NoInlining)]
    static CancellationToken Leak(IDistributedLock @lock) => @lock.Acquire().HandleLostToken;

    sealed class CountingContext : SynchronizationContext
    {
        public int Posts { get; private set; }

        public T Call<T>(Func<T> call)
        {
            var before = Current;
            SetSynchronizationContext(this);
            var result = call();
            SetSynchronizationContext(before);
            return result;
        }

        public override void Post(SendOrPostCallback d, object? state)
        {
            Posts++;
            base.Post(d, state);
        }
    }
}
