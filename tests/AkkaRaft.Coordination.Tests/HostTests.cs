using System.Collections.Concurrent;
using Akka.Hosting;
using AkkaRaft.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.Coordination.Tests;

public sealed class HostTests
{
    static readonly TimeSpan Patience = CoordinationHost.Patience;

    [Fact]
    public async Task A_host_without_the_group_does_not_start()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddRaftCoordination();
        using var host = builder.Build();

        (await Should.ThrowAsync<InvalidOperationException>(host.StartAsync())).Message
            .ShouldContain("WithRaftCoordination");
    }

    [Fact]
    public async Task A_leader_that_is_registered_before_Akka_resigns_while_the_group_runs()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddRaftCoordination().AddSingleton<Boss>()
            .AddHostedService(all => all.GetRequiredService<Boss>());
        builder.Services.AddAkka("test", akka => akka.WithRaftCoordination()
            .AddHocon("akka { loglevel = ERROR, stdout-loglevel = OFF }", HoconAddMode.Append));
        builder.Services.UseInMemoryRaft();
        using var host = builder.Build();
        await host.StartAsync();
        var boss = host.Services.GetRequiredService<Boss>();
        await boss.Leads.Task.WaitAsync(Patience);

        await host.StopAsync();

        boss.HolderAtTheEnd.ShouldNotBeNull().Name.ShouldBe("boss");
    }

    [Fact, Slow]
    public async Task A_wait_for_a_group_without_a_leader_is_logged()
    {
        var log = new Lines();
        var group = new Leases.Connection(
            (_, _) => throw new NotLeaderException("Nobody answers.", null), new CoordinationOptions()) { Log = log };
        using var locks = new RaftLocks(group);

        await Should.ThrowAsync<NotLeaderException>(locks.Acquire("lock", TimeSpan.FromSeconds(2)));

        log.All.ShouldHaveSingleItem().ShouldContain("Nobody answers.");
    }

    [Fact]
    public async Task A_wait_for_an_overloaded_group_is_logged()
    {
        var log = new Lines();
        using var locks = new RaftLocks(
            new Leases.Connection((_, _) => throw new OverloadedException("Too busy."), null) { Log = log });
        using var cancel = new CancellationTokenSource();

        var waiting = locks.Acquire("lock", cancellationToken: cancel.Token);

        await Eventually.Holds("a warning", () => log.All.Any(line => line.Contains("Too busy.")));
        await cancel.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(waiting);
    }

    sealed class Boss(RaftLocks locks, IServiceProvider services) : LeaderService(locks, "boss")
    {
        public TaskCompletionSource Leads { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public LockHolder? HolderAtTheEnd { get; private set; }

        protected override async Task Lead(RaftLock leadership, CancellationToken cancellationToken)
        {
            Leads.TrySetResult();
            await new TaskCompletionSource().Task.WaitAsync(cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            HolderAtTheEnd = await services.GetRequiredService<RaftLocks>().GetHolder("boss", CancellationToken.None);
        }
    }

    internal sealed class Lines : ILogger
    {
        public ConcurrentQueue<string> All { get; } = [];

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => All.Enqueue(formatter(state, exception));
    }
}
