using System.Diagnostics.CodeAnalysis;
using Akka;
using Akka.Streams.Dsl;
using AkkaRaft;
using AkkaRaft.Client;

/// <summary>The overloads and the Akka.Streams stages of every <see cref="IRaftClient"/>.</summary>
/// <remarks>
/// The class has no namespace, so that its methods are found wherever a member would be. For example, a file that
/// injects an <c>IRaft&lt;T&gt;</c> needs only <c>using AkkaRaft.Hosting</c>.
/// </remarks>
[SuppressMessage("Design", "CA1050", Justification = "Its callers need no using directive.")]
public static class AkkaRaftClientExtensions
{
    /// <inheritdoc cref="IRaftClient.ProposeDetailed"/>
    public static Task<RaftResult<T>> ProposeDetailed<T>(this IRaftClient raft, IRaftCommand<T> command,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Required(raft).ProposeDetailed<T>(command, timeout, cancellationToken);

    /// <summary>Asks the state machine a query, which changes nothing.</summary>
    /// <typeparam name="T">The type of the answer.</typeparam>
    /// <param name="raft">The group.</param>
    /// <param name="query">Its type must be known to the payload serializer.</param>
    /// <param name="consistency">How current the answer must be.</param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <inheritdoc cref="IRaftClient.Query" path="/returns"/>
    public static Task<T> Query<T>(this IRaftClient raft, object query,
        ReadConsistency consistency = ReadConsistency.Linearizable, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Required(raft).Query<T>(query, OptionsOf(consistency), timeout, cancellationToken);

    /// <inheritdoc cref="Query{T}(IRaftClient, object, ReadConsistency, TimeSpan?, CancellationToken)"/>
    public static Task<T> Query<T>(this IRaftClient raft, IRaftQuery<T> query,
        ReadConsistency consistency = ReadConsistency.Linearizable, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Required(raft).Query<T>(query, OptionsOf(consistency), timeout, cancellationToken);

    /// <inheritdoc cref="IRaftClient.Query"/>
    public static Task<T> Query<T>(this IRaftClient raft, IRaftQuery<T> query, ReadOptions options,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Required(raft).Query<T>(query, options, timeout, cancellationToken);

    /// <summary>As <c>Query</c>, with the index that the answer reflects and the node that answered.</summary>
    /// <inheritdoc cref="Query{T}(IRaftClient, object, ReadConsistency, TimeSpan?, CancellationToken)"
    ///   path="/*[not(self::summary)]"/>
    public static Task<RaftResult<T>> QueryDetailed<T>(this IRaftClient raft, object query,
        ReadConsistency consistency = ReadConsistency.Linearizable, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Required(raft).QueryDetailed<T>(query, OptionsOf(consistency), timeout, cancellationToken);

    /// <inheritdoc cref="QueryDetailed{T}(IRaftClient, object, ReadConsistency, TimeSpan?, CancellationToken)"/>
    public static Task<RaftResult<T>> QueryDetailed<T>(this IRaftClient raft, IRaftQuery<T> query,
        ReadConsistency consistency = ReadConsistency.Linearizable, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Required(raft).QueryDetailed<T>(query, OptionsOf(consistency), timeout, cancellationToken);

    /// <inheritdoc cref="IRaftClient.QueryDetailed"/>
    public static Task<RaftResult<T>> QueryDetailed<T>(this IRaftClient raft, IRaftQuery<T> query, ReadOptions options,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Required(raft).QueryDetailed<T>(query, options, timeout, cancellationToken);

    /// <inheritdoc cref="IRaftClient.Watch" path="/*[not(self::param[@name='timeout'])]"/>
    public static IAsyncEnumerable<T> Watch<T>(this IRaftClient raft, object query,
        CancellationToken cancellationToken = default) => Required(raft).Watch<T>(query, null, cancellationToken);

    /// <inheritdoc cref="IRaftClient.Watch" path="/*[not(self::param[@name='timeout'])]"/>
    public static IAsyncEnumerable<T> Watch<T>(this IRaftClient raft, IRaftQuery<T> query,
        CancellationToken cancellationToken = default) => Required(raft).Watch<T>(query, null, cancellationToken);

    /// <inheritdoc cref="IRaftClient.Watch"/>
    public static IAsyncEnumerable<T> Watch<T>(this IRaftClient raft, IRaftQuery<T> query, TimeSpan? timeout,
        CancellationToken cancellationToken = default) => Required(raft).Watch<T>(query, timeout, cancellationToken);

    /// <summary>The same as <see cref="IRaftClient.Changes"/>, as an Akka.Streams source with backpressure.</summary>
    /// <inheritdoc cref="IRaftClient.Changes" path="/typeparam|/param[@name='feed' or @name='after']" />
    public static Source<Change<T>, NotUsed> ChangeSource<T>(this IRaftClient raft, string feed,
        ChangePosition after = default)
    {
        var changes = Required(raft).Changes<T>(feed, after);
        return Source.From(() => changes);
    }

    /// <summary>Proposes a stream of commands in its order, with backpressure, and emits their results.</summary>
    /// <typeparam name="TCommand">The type of the commands.</typeparam>
    /// <typeparam name="TResult">The type of their results.</typeparam>
    /// <param name="raft">The group.</param>
    /// <param name="parallelism">
    /// The most commands in flight, from 1 to 256. A failed command fails the stream, but those behind it that are in
    /// flight may still be applied. With 1, none is.
    /// </param>
    public static Flow<TCommand, RaftResult<TResult>, NotUsed> ProposeFlow<TCommand, TResult>(this IRaftClient raft,
        int parallelism = GroupProxy.Window) where TCommand : notnull =>
        ProposeFlows.OfResults<TCommand, TResult>(ClientOf(Required(raft)), parallelism);

    /// <summary>Proposes a stream of commands in its order, with backpressure, and emits each once applied.</summary>
    /// <typeparam name="TCommand">The type of the commands.</typeparam>
    /// <inheritdoc cref="ProposeFlow{TCommand, TResult}" path="/param"/>
    public static Flow<TCommand, TCommand, NotUsed> ProposeFlow<TCommand>(this IRaftClient raft,
        int parallelism = GroupProxy.Window) where TCommand : notnull =>
        ProposeFlows.OfCommands<TCommand>(ClientOf(Required(raft)), parallelism);

    static IRaftClient Required(IRaftClient raft) => raft ?? throw new ArgumentNullException(nameof(raft));

    static Func<Task<RaftClient>> ClientOf(IRaftClient raft) => () => raft.GetClient();

    static ReadOptions OptionsOf(ReadConsistency consistency) => consistency == ReadConsistency.Linearizable
        ? ReadOptions.Default
        : new ReadOptions { Consistency = consistency };
}
