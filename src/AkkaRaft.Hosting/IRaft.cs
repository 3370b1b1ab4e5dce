using System.Runtime.CompilerServices;

namespace AkkaRaft.Hosting;

/// <summary>A Raft group, to be injected into services, endpoints and actors.</summary>
/// <remarks><para>It can be used at once: an operation waits for the start of the group within its timeout.</para>
/// <para>Where one type identifies several groups, <c>[FromKeyedServices("eu")]</c> names the group.</para>
/// <para>Local reads are answered by this process's node, if it has one. In an HTTP request behind <c>UseRaft</c>, a
/// watch or the reading of a change feed is canceled when the host has drained.</para>
/// </remarks>
/// <typeparam name="T">The type that <c>WithRaft</c> or <c>WithRaftClient</c> was called with.</typeparam>
public interface IRaft<T> : IRaftClient
{
    /// <summary>The group with this process's node.</summary>
    /// <param name="timeout">How long to wait for the start. Default 5 s.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>Fails with <see cref="GroupNotRunningException"/> if the group does not start in time, or runs in other
    /// processes only.</returns>
    Task<RaftGroup> GetGroup(TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <inheritdoc />
    IAsyncEnumerable<TAnswer> IRaftClient.Watch<TAnswer>(object query, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);

        // The query is serialized only when the group has started, and its caller may have changed it by then.
        var copy = Starting.RequestCopy.Of(query)!;
        return UntilDrained((client, end) => client.Watch<TAnswer>(copy, timeout, end), cancellationToken);
    }

    /// <inheritdoc />
    IAsyncEnumerable<Change<TChange>> IRaftClient.Changes<TChange>(string feed, ChangePosition after,
        CancellationToken cancellationToken) =>
        UntilDrained((client, end) => client.Changes<TChange>(feed, after, end), cancellationToken);

    private async IAsyncEnumerable<TItem> UntilDrained<TItem>(
        Func<RaftClient, CancellationToken, IAsyncEnumerable<TItem>> read,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(
            cancellationToken, Stopping.HostDrain.BeginFeed.Value?.Invoke() ?? default);
        var client = await GetClient(Timeout.InfiniteTimeSpan, end.Token).NoContext();
        await foreach (var item in read(client, end.Token).NoContext()) yield return item;
    }
}
