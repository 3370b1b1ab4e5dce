using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.Coordination.Leases;

/// <summary>The connection to the coordination group, which may start later than its users.</summary>
internal sealed class Connection(Func<TimeSpan?, CancellationToken, Task<RaftClient>> find,
    CoordinationOptions? options)
{
    static readonly TimeSpan BetweenRetries = TimeSpan.FromMilliseconds(100);

    static readonly TimeSpan BetweenWarnings = TimeSpan.FromSeconds(30);

    static readonly Action<ILogger, string, Exception?> Warning =
        LoggerMessage.Define<string>(LogLevel.Warning, default, "{Warning}");

    static readonly Action<ILogger, string, Exception?> Waits = LoggerMessage.Define<string>(LogLevel.Warning,
        default, "Locks, registrations or watches are waiting for the coordination group, and keep retrying. {Cause}");

    RaftClient? _client;
    long _warnedAt;

    public Connection(RaftClient client, CoordinationOptions? options)
        : this((_, _) => Task.FromResult(client), options) =>
        ArgumentNullException.ThrowIfNull(client);

    public CoordinationOptions Options { get; } = (options ?? new CoordinationOptions()).Checked();

    public ILogger? Log { get; init; } = options?.Logger;

    public TimeProvider Time => Options.TimeProvider;

    /// <summary>The timestamp from which the periods of renewals are counted.</summary>
    public long Origin { get; } = (options?.TimeProvider ?? TimeProvider.System).GetTimestamp();

    /// <summary>Whether an idempotent call may succeed later.</summary>
    public static bool IsTransient(Exception error) => error is NotLeaderException or OverloadedException
        or OutcomeUnknownException or CommandNotAgreedException or GroupNotRunningException
        or ResultUnavailableException { IsQuery: false };

    /// <summary>Observes the failure of a task that may never be awaited.</summary>
    public static TTask Observed<TTask>(TTask task) where TTask : Task
    {
        _ = task.ContinueWith(static failed => failed.Exception, CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
        return task;
    }

    public async Task<T> Propose<T>(IRaftCommand<T> command, TimeSpan? timeout, CancellationToken cancellationToken) =>
        await (await Client(timeout, cancellationToken).NoContext()).Propose(command, timeout, cancellationToken)
            .NoContext();

    public Task<T> Propose<T>(byte[] command, CancellationToken cancellationToken)
    {
        return _client?.Propose<T>(command, null, cancellationToken) ?? Later();

        async Task<T> Later() =>
            await (await Client(null, cancellationToken).NoContext()).Propose<T>(command, null, cancellationToken)
                .NoContext();
    }

    public async Task Propose(object command, TimeSpan? timeout, CancellationToken cancellationToken) =>
        await (await Client(timeout, cancellationToken).NoContext()).Propose(command, timeout, cancellationToken)
            .NoContext();

    public async Task<T> Query<T>(IRaftQuery<T> query, CancellationToken cancellationToken,
        ReadConsistency consistency = ReadConsistency.Linearizable) =>
        await (await Client(null, cancellationToken).NoContext()).Query(query, consistency, null, cancellationToken)
            .NoContext();

    /// <summary>
    /// Asks for fewer rows, down to <paramref name="least"/>, while the answer is too large. Only the node knows that
    /// limit: its machine and its clients do not.
    /// </summary>
    /// <returns>The page, and the limit with which it was read.</returns>
    public async Task<(T Page, int Limit)> QueryPage<T>(Func<int, IRaftQuery<T>> query, int limit, int least,
        CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return (await Query(query(limit), cancellationToken).NoContext(), limit);
            }
            catch (ResultUnavailableException) when (limit > least)
            {
                limit = Math.Clamp(limit / 4, least, 1000);
            }
        }
    }

    /// <summary>Retries through outages until it is canceled, or another cluster has replaced the group.</summary>
    public async Task<T> QueryWithRetries<T>(IRaftQuery<T> query, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await Query(query, cancellationToken).NoContext();
            }
            catch (Exception error) when (IsTransient(error)
                && error is not NotLeaderException { IsOtherCluster: true })
            {
                await Pause(error, cancellationToken).NoContext();
            }
        }
    }

    public async IAsyncEnumerable<Change<T>> Changes<T>(string feed, ChangePosition after,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var client = await Client(Timeout.InfiniteTimeSpan, cancellationToken).NoContext();
        await foreach (var change in client.Changes<T>(feed, after, cancellationToken).NoContext()) yield return change;
    }

    /// <summary>Waits before a retry, and logs the cause: a caller without a timeout would never see it.</summary>
    public Task Pause(Exception cause, CancellationToken cancellationToken)
    {
        if (Log is not null && (_warnedAt == 0 || Time.GetElapsedTime(_warnedAt) > BetweenWarnings))
        {
            _warnedAt = Time.GetTimestamp();
            Waits(Log, cause.Message, null);
        }

        return Task.Delay(BetweenRetries, Time, cancellationToken);
    }

    /// <summary>Logs in the background: a logger that blocks or throws must not harm a timer or finalizer.</summary>
    public void Warn(string text)
    {
        if (Log is not { } log) return;
        _ = Detach(() =>
        {
            Warning(log, text, null);
            return Task.CompletedTask;
        });
    }

    /// <summary>Runs work that outlives the call, without the caller's scheduler and async-local state.</summary>
    public Task<T> Detach<T>(Func<Task<T>> work) => Observed(Start(work).Unwrap());

    /// <inheritdoc cref="Detach{T}" />
    public Task Detach(Func<Task> work) => Observed(Start(work).Unwrap());

    Task<T> Start<T>(Func<T> work)
    {
        using var _ = ExecutionContext.SuppressFlow();
        return Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.None, Options.Scheduler);
    }

    async ValueTask<RaftClient> Client(TimeSpan? timeout, CancellationToken cancellationToken) =>
        _client ??= await find(timeout, cancellationToken).NoContext();
}
