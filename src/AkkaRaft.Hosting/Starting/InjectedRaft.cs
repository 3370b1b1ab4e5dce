using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Hosting.Starting;

/// <summary>The injected <see cref="IRaft{T}"/>. Creating it starts nothing and does not wait for the group.</summary>
internal class InjectedRaft<T>(HostedGroups groups) : IRaft<T>
{
    static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(1);

    volatile HostedGroup? _known;

    /// <summary>The group's name; null if the type has one group.</summary>
    protected virtual string? Name => null;

    public async Task<TResult> Propose<TResult>(object command, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        var (group, left) = await Started(ref command, timeout, cancellationToken).NoContext();
        return await group.Client.Propose<TResult>(command, left, cancellationToken).NoContext();
    }

    public async Task Propose(object command, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var (group, left) = await Started(ref command, timeout, cancellationToken).NoContext();
        await group.Client.Propose(command, left, cancellationToken).NoContext();
    }

    public async Task<RaftResult<TResult>> ProposeDetailed<TResult>(object command, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        var (group, left) = await Started(ref command, timeout, cancellationToken).NoContext();
        return await group.Client.ProposeDetailed<TResult>(command, left, cancellationToken).NoContext();
    }

    public Task<TResult> Query<TResult>(object query, ReadOptions options, TimeSpan? timeout,
        CancellationToken cancellationToken) => _known is { } group
        ? group.Reader.Query<TResult>(query, options, timeout, cancellationToken)
        : ValueOf(QueryDetailed<TResult>(query, options, timeout, cancellationToken));

    public async Task<RaftResult<TResult>> QueryDetailed<TResult>(object query, ReadOptions options, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        var (group, left) = await Started(ref query, timeout, cancellationToken).NoContext();
        return await group.Reader.QueryDetailed<TResult>(query, options, left, cancellationToken).NoContext();
    }

    public async Task<RaftClient> GetClient(TimeSpan? timeout, CancellationToken cancellationToken) =>
        (await Started(timeout, cancellationToken).NoContext()).Group.Client;

    public async Task<RaftGroup> GetGroup(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var (group, _) = await Started(timeout, cancellationToken).NoContext();
        return group.Node ?? throw new GroupNotRunningException($"No node of group \"{group.Id}\" runs in this "
            + "process: WithRaftClient connects it to nodes elsewhere. Use GetClient.", group.Id, []);
    }

    static async Task<TResult> ValueOf<TResult>(Task<RaftResult<TResult>> answer) => (await answer.NoContext()).Value;

    // A call that has to wait returns before its request is serialized, and its caller may then change that request.
    ValueTask<(HostedGroup Group, TimeSpan? Left)> Started(ref object request, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        var started = Started(timeout, cancellationToken);
        if (!started.IsCompleted) request = RequestCopy.Of(request)!;
        return started;
    }

    /// <summary>Waits for the group to start; returns it and what is left of the timeout.</summary>
    async ValueTask<(HostedGroup Group, TimeSpan? Left)> Started(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        if (_known is { } known) return (known, timeout);
        var began = groups.Time.GetTimestamp();
        var search = groups.Find(typeof(T), Name, timeout ?? RaftClientSettings.Default.RequestTimeout,
            cancellationToken);
        var hadStarted = search.IsCompletedSuccessfully;
        var group = _known = await search.NoContext();
        if (hadStarted || timeout == Timeout.InfiniteTimeSpan) return (group, timeout);
        var left = (timeout ?? group.Client.Settings.RequestTimeout) - groups.Time.GetElapsedTime(began);
        return (group, left > ShortestWait ? left : ShortestWait);
    }
}

/// <summary>The <see cref="IRaft{T}"/> of a keyed service, whose key is the name of the group.</summary>
internal sealed class InjectedRaftOfKey<T>([ServiceKey] string name, HostedGroups groups) : InjectedRaft<T>(groups)
{
    protected override string? Name => name;
}
