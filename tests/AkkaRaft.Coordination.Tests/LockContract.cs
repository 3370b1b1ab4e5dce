using AkkaRaft.Tests.Journals;
using Medallion.Threading;
using Medallion.Threading.Postgres;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Coordination.Tests;

/// <summary>What code that was written for DistributedLock expects of any provider.</summary>
internal static class LockContract
{
    static readonly TimeSpan Short = TimeSpan.FromMilliseconds(50);

    static readonly Dictionary<string, Func<IDistributedLock, Task>> Rules = new()
    {
        ["it is exclusive, not reentrant, and free after its release"] = async @lock =>
        {
            await using (await @lock.AcquireAsync()) (await @lock.TryAcquireAsync()).ShouldBeNull();
            await (await @lock.TryAcquireAsync()).ShouldNotBeNull().DisposeAsync();
        },
        ["the blocking methods do the same"] = @lock => Task.Run(() =>
        {
            using (@lock.Acquire()) @lock.TryAcquire().ShouldBeNull();
            @lock.TryAcquire().ShouldNotBeNull().Dispose();
        }),
        ["a timeout gives null or TimeoutException"] = async @lock =>
        {
            await using var held = await @lock.AcquireAsync();
            (await @lock.TryAcquireAsync(Short)).ShouldBeNull();
            await Should.ThrowAsync<TimeoutException>(async () => await @lock.AcquireAsync(Short));
            await Should.ThrowAsync<TimeoutException>(async () => await @lock.AcquireAsync(TimeSpan.Zero));
        },
        ["a negative timeout is refused"] = @lock =>
            Should.ThrowAsync<ArgumentOutOfRangeException>(async () => await @lock.TryAcquireAsync(-Short)),
        ["a canceled waiter takes nothing"] = async @lock =>
        {
            var held = await @lock.AcquireAsync();
            using var cancel = new CancellationTokenSource(Short);
            await Should.ThrowAsync<OperationCanceledException>(async () =>
                await @lock.AcquireAsync(null, cancel.Token));
            await held.DisposeAsync();
            await Should.ThrowAsync<OperationCanceledException>(async () =>
                await @lock.AcquireAsync(null, cancel.Token));
            await (await @lock.AcquireAsync()).DisposeAsync();
        },
        ["a second dispose does not release the next holder"] = async @lock =>
        {
            var first = await @lock.AcquireAsync();
            await first.DisposeAsync();
            await using var second = await @lock.AcquireAsync();
            await first.DisposeAsync();
            (await @lock.TryAcquireAsync()).ShouldBeNull();
        },
        ["the lost token works until the release, which does not cancel it"] = async @lock =>
        {
            var held = await @lock.AcquireAsync();
            var lost = held.HandleLostToken;
            await held.DisposeAsync();
            (lost.CanBeCanceled, lost.IsCancellationRequested).ShouldBe((true, false));
            Should.Throw<ObjectDisposedException>(() => held.HandleLostToken);
        },
        ["contenders take turns"] = async @lock =>
        {
            var inside = 0;
            await Task.WhenAll(Enumerable.Range(0, 10).Select(async _ =>
            {
                await using var held = await @lock.AcquireAsync();
                Interlocked.Increment(ref inside).ShouldBe(1);
                await Task.Yield();
                Interlocked.Decrement(ref inside);
            }));
        },
    };

    public static TheoryData<string> Names => [.. Rules.Keys];

    public static Task Check(IDistributedLockProvider provider, string rule) =>
        Rules[rule](provider.CreateLock(rule)).WaitAsync(CoordinationHost.Patience);
}

public sealed class RaftLockContractTests(CoordinationHost host) : IClassFixture<CoordinationHost>
{
    [Theory, MemberData(nameof(LockContract.Names), MemberType = typeof(LockContract))]
    public Task Holds(string rule) =>
        LockContract.Check(host.Services.GetRequiredService<IDistributedLockProvider>(), rule);
}

public sealed class PostgresLockContractTests(PostgresServer server) : IClassFixture<PostgresServer>
{
    [TheoryWith(Needs.PostgreSql), MemberData(nameof(LockContract.Names), MemberType = typeof(LockContract)), Slow]
    public Task Holds(string rule) =>
        LockContract.Check(new PostgresDistributedSynchronizationProvider(server.ConnectionString("postgres")), rule);
}
