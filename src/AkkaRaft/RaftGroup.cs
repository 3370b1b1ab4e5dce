using Akka.Actor;
using AkkaRaft.Client;
using AkkaRaft.Dispatch;
using AkkaRaft.Metrics;
using AkkaRaft.Node;
using AkkaRaft.Transport;

namespace AkkaRaft;

/// <summary>This process's node of a group, and the group's operations.</summary>
public sealed class RaftGroup : IRaftClient
{
    readonly IActorRef _group;

    internal RaftGroup(ExtendedActorSystem system, RaftSettings settings, OwnReplica replica, Props node,
        NodeActivity activity, IDisposable? storage, MachineLiveness liveness)
    {
        System = system;
        Settings = settings;
        Liveness = liveness;
        var ready = new TaskCompletionSource<RaftNodeReady>(TaskCreationOptions.RunContinuationsAsynchronously);
        var stopped = new TaskCompletionSource<RaftNodeStopped>(TaskCreationOptions.RunContinuationsAsynchronously);
        WhenReady = ready.Task;
        WhenStopped = stopped.Task;
        Client = RaftClient.CreateShared(system, RaftClientSettings.OfNode(system, settings, replica.Address), replica);
        _group = system.SystemActorOf(
            RaftDispatcher.Run(GroupActor.Props(settings, node, activity, storage, ready, stopped)),
            NodePath.GroupName(settings.GroupId));
    }

    internal ActorSystem System { get; }

    internal MachineLiveness Liveness { get; }

    /// <summary>The settings of the node.</summary>
    public RaftSettings Settings { get; }

    /// <summary>A client of the group, in this process. It finds the leader on any node.</summary>
    public RaftClient Client { get; }

    /// <inheritdoc cref="RaftClient.ActorRef" />
    public IActorRef ActorRef => Client.ActorRef;

    /// <summary>Completes when the node has replayed its journals and takes part in the group.</summary>
    /// <remarks>It fails with the cause if the node cannot, and is cancelled if the node stops before.</remarks>
    public Task<RaftNodeReady> WhenReady { get; }

    /// <summary>Completes when the node has stopped; the result says why. Never fails.</summary>
    public Task<RaftNodeStopped> WhenStopped { get; }

    /// <inheritdoc />
    public Task<T> Propose<T>(object command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Client.Propose<T>(command, timeout, cancellationToken);

    /// <inheritdoc />
    public Task<T> Propose<T>(IRaftCommand<T> command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Client.Propose<T>(command, timeout, cancellationToken);

    /// <inheritdoc />
    public Task Propose(object command, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Client.Propose(command, timeout, cancellationToken);

    /// <inheritdoc />
    public Task<RaftResult<T>> ProposeDetailed<T>(object command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Client.ProposeDetailed<T>(command, timeout, cancellationToken);

    /// <inheritdoc />
    /// <remarks><see cref="ReadOptions.From"/> says when this process's node answers.</remarks>
    public Task<T> Query<T>(object query, ReadOptions options, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Client.Query<T>(query, WithOwnNode(options), timeout, cancellationToken);

    /// <inheritdoc />
    /// <remarks><see cref="ReadOptions.From"/> says when this process's node answers.</remarks>
    public Task<RaftResult<T>> QueryDetailed<T>(object query, ReadOptions options, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Client.QueryDetailed<T>(query, WithOwnNode(options), timeout, cancellationToken);

    Task<RaftClient> IRaftClient.GetClient(TimeSpan? timeout, CancellationToken cancellationToken) =>
        Task.FromResult(Client);

    /// <summary>The status of this node.</summary>
    /// <param name="timeout">How long to wait for its answer; null for <c>akka.raft.client.request-timeout</c>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public Task<RaftStatus> GetStatus(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Client.GetStatus(Settings.NodeId, timeout, cancellationToken);

    /// <summary>This node's view of why there is no leader, or why nothing is committed.</summary>
    /// <param name="timeout">As for <see cref="GetStatus"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public Task<RaftExplanation> Explain(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Client.Explain(Settings.NodeId, timeout, cancellationToken);

    /// <inheritdoc cref="RaftClient.Diagnose" />
    public Task<RaftDiagnosis> Diagnose(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Client.Diagnose(timeout, cancellationToken);

    /// <inheritdoc cref="RaftClient.TransferLeadership" />
    public Task<LeaderInfo> TransferLeadership(NodeId? to = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Client.TransferLeadership(to, timeout, cancellationToken);

    /// <inheritdoc cref="RaftClient.GetConfiguration" />
    public Task<RaftConfiguration> GetConfiguration(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Client.GetConfiguration(timeout, cancellationToken);

    /// <inheritdoc />
    public IAsyncEnumerable<T> Watch<T>(object query, TimeSpan? timeout,
        CancellationToken cancellationToken = default) => Client.Watch<T>(query, timeout, cancellationToken);

    /// <inheritdoc />
    public IAsyncEnumerable<Change<T>> Changes<T>(string feed, ChangePosition after = default,
        CancellationToken cancellationToken = default) => Client.Changes<T>(feed, after, cancellationToken);

    /// <summary>Its scheduled backups, which end soon after the node. CoordinatedShutdown waits for them.</summary>
    internal Task Backups { get; set; } = Task.CompletedTask;

    /// <summary>A leader transfers its leadership; completes after two election timeouts at most.</summary>
    internal Task TransferBeforeStop()
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _group.Tell(new TransferBeforeStop(done));
        return Task.WhenAny(done.Task, WhenStopped);
    }

    /// <summary>The node's progress; also while it replays its journals, and when it has stopped.</summary>
    internal Task<NodeProgress> GetProgress(CancellationToken cancellationToken)
    {
        var answer = new TaskCompletionSource<NodeProgress>(TaskCreationOptions.RunContinuationsAsynchronously);
        return Ask(new TellProgress(answer), answer, cancellationToken);
    }

    /// <summary>Reads committed entries; null unless this node leads.</summary>
    internal Task<CommittedPage?> Read(ReadCommitted read, CancellationToken cancellationToken) =>
        Ask(read, read.Answer, cancellationToken);

    /// <summary>Lets all members compact what the log archive has.</summary>
    internal void OnArchived(LogIndex last) => _group.Tell(new SegmentStored(last));

    /// <summary>Passes on a node's address from an address book; null if it was removed there.</summary>
    internal void Hint(NodeId node, string? address) => _group.Tell(new PeerAddressHint(node, address));

    internal Task<RaftNodeStopped> StopWithoutTransfer()
    {
        _group.Tell(StopNode.WithoutTransfer);
        return WhenStopped;
    }

    /// <summary>Stops the node; CoordinatedShutdown does it too, after the application's actors.</summary>
    /// <remarks>A leader first transfers its leadership. The journals finish their writes, within
    /// <c>akka.raft.stop-timeout</c>. Waiting requests end with what is known of them.</remarks>
    /// <returns>Completes when the node has stopped.</returns>
    public Task Stop()
    {
        _group.Tell(StopNode.Instance);
        return WhenStopped;
    }

    ReadOptions WithOwnNode(ReadOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        var isHere = options.From is null
            ? options.Consistency == ReadConsistency.Local
            : options.From == ReadFrom.LocalNode;
        return isHere ? options with { From = ReadFrom.Node(Settings.NodeId) } : options;
    }

    // Not Task.WaitAsync, which would continue on the thread pool, and so escape a simulation.
    async Task<T> Ask<T>(object message, TaskCompletionSource<T> answer, CancellationToken cancellation)
    {
        using var canceling = cancellation.Register(() => answer.TrySetCanceled(cancellation));
        _group.Tell(message);
        return await answer.Task.NoContext();
    }
}
