namespace AkkaRaft;

/// <summary>
/// Sends commands and queries to a group, and reads its change feeds. <see cref="RaftClient"/>, <c>RaftGroup</c> and
/// the injected <c>IRaft&lt;T&gt;</c> implement it, so code that takes this interface works with all three.
/// </summary>
/// <remarks><c>AkkaRaftClientExtensions</c> adds the other overloads, and Akka.Streams stages.</remarks>
public interface IRaftClient
{
    /// <summary>Proposes a command, and completes when it is committed and applied (thesis 6.3).</summary>
    /// <typeparam name="T">The type of the state machine's result.</typeparam>
    /// <param name="command">Its type must be known to the payload serializer.</param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait; the command may still be applied.</param>
    /// <returns>
    /// The result. The task fails with <see cref="NotLeaderException"/>, <see cref="OverloadedException"/>,
    /// <see cref="CommandRejectedException"/> or <see cref="CommandNotAgreedException"/> (definitely not applied),
    /// <see cref="OutcomeUnknownException"/>, or <see cref="ResultUnavailableException"/> (applied).
    /// </returns>
    Task<T> Propose<T>(object command, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>Proposes a command that names its result type, and completes when it is applied.</summary>
    /// <inheritdoc cref="Propose{T}(object, TimeSpan?, CancellationToken)" path="/*[not(self::summary)]"/>
    // As an extension method it would never be called: the compiler would prefer the member that ignores the result.
    Task<T> Propose<T>(IRaftCommand<T> command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Propose<T>((object)command, timeout, cancellationToken);

    /// <summary>Proposes a command, and ignores its result.</summary>
    /// <inheritdoc cref="Propose{T}(object, TimeSpan?, CancellationToken)" path="/param"/>
    /// <returns>Fails as <c>Propose&lt;T&gt;</c>, but never with <see cref="ResultUnavailableException"/>.</returns>
    Task Propose(object command, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>As <c>Propose&lt;T&gt;</c>, with the command's index and the node that answered.</summary>
    /// <inheritdoc cref="Propose{T}(object, TimeSpan?, CancellationToken)" path="/*[not(self::summary)]"/>
    Task<RaftResult<T>> ProposeDetailed<T>(object command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>Asks the state machine a query, which changes nothing.</summary>
    /// <typeparam name="T">The type of the answer.</typeparam>
    /// <param name="query">Its type must be known to the payload serializer.</param>
    /// <param name="options">How fresh the answer must be, and which node gives it.</param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>
    /// The answer. The task fails with <see cref="NotLeaderException"/> (no leader in time),
    /// <see cref="OutcomeUnknownException"/> (no answer in time), <see cref="OverloadedException"/>,
    /// <see cref="QueryFailedException"/>, or <see cref="ResultUnavailableException"/>. With options, it may also fail
    /// with <see cref="TooStaleException"/>, or with <see cref="NodeUnreachableException"/> if the named node does not
    /// answer.
    /// </returns>
    /// <exception cref="ArgumentException">The options contradict each other.</exception>
    Task<T> Query<T>(object query, ReadOptions options, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>As <c>Query</c>, with the index that the answer reflects and the node that answered.</summary>
    /// <inheritdoc cref="Query" path="/*[not(self::summary)]"/>
    Task<RaftResult<T>> QueryDetailed<T>(object query, ReadOptions options, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Gives a query's answer, and then a new one whenever a committed write has changed it (docs/watches.md). It
    /// continues through failovers and outages until it is canceled. A slow reader skips answers, and gets the latest.
    /// </summary>
    /// <typeparam name="T">The type of the answer.</typeparam>
    /// <param name="query">Any query of the state machine.</param>
    /// <param name="timeout">For each run; null for <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <returns>
    /// The enumeration fails as a query does if the handler refuses or throws, and with
    /// <see cref="ClientClosedException"/> when the client is closed.
    /// </returns>
    IAsyncEnumerable<T> Watch<T>(object query, TimeSpan? timeout, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads a change feed in order, with no gap or repeat, and then waits for further changes. It continues through
    /// failovers and outages until it is canceled. A slow consumer slows only itself.
    /// </summary>
    /// <typeparam name="T">The type with which the feed is declared.</typeparam>
    /// <param name="feed">Its name.</param>
    /// <param name="after">The position of the last change that the reader has processed, or a query's
    /// <c>FeedPosition</c>.</param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <returns>The enumeration fails with <see cref="ChangesUnavailableException"/> if the feed cannot continue from
    /// the position, and with <see cref="QueryFailedException"/> for a wrong name or type.</returns>
    IAsyncEnumerable<Change<T>> Changes<T>(string feed, ChangePosition after = default,
        CancellationToken cancellationToken = default);

    /// <summary>The group's client, for membership changes, backups and other operations.</summary>
    /// <param name="timeout">How long to wait for the start of a hosted group. Default 5 s.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>Fails with <c>GroupNotRunningException</c> if a hosted group does not start in time.</returns>
    Task<RaftClient> GetClient(TimeSpan? timeout = null, CancellationToken cancellationToken = default);
}
