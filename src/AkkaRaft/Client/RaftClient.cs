using System.Runtime.CompilerServices;
using Akka.Actor;
using AkkaRaft.Client;
using AkkaRaft.Serialization;

namespace AkkaRaft;

/// <summary>
/// Sends commands and queries to a group, from any ActorSystem that can reach the nodes. It finds the leader and
/// follows it. It is thread-safe, and batches concurrent operations.
/// </summary>
/// <remarks>
/// <para>Operations that run at the same time have no order. To order them, await each before the next, or
/// send them to <see cref="ActorRef"/>.</para>
/// <para>
/// Commands are applied once, in a session (thesis 6.3): an unanswered command is retried until its timeout. If its
/// outcome is still not known then, or its session has expired, it ends with <see cref="OutcomeUnknownException"/>.
/// Proposing it again creates a new command, unless it has an idempotency key (<see cref="IdempotentCommands"/>). An
/// unused session lasts for the nodes' <c>akka.raft.sessions.timeout</c>, or until the client is disposed of.
/// </para>
/// <para>
/// Every error is an <see cref="IRaftFailure"/>, whose <see cref="IRaftFailure.Outcome"/> says whether the operation
/// was applied. The exceptions are argument errors and <see cref="OperationCanceledException"/>: a cancelled command
/// may still be applied.
/// </para>
/// </remarks>
public sealed class RaftClient : IRaftClient, IAsyncDisposable
{
    /// <summary>The longest timeout: 1 day. <see cref="Timeout.InfiniteTimeSpan"/> is allowed too.</summary>
    public static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(1);

    /// <summary>How long a backup without a timeout may go without receiving any data: 1 hour.</summary>
    public static readonly TimeSpan DefaultBackupTimeout = TimeSpan.FromHours(1);

    // Weak, because a client need not be disposed of.
    static readonly ConditionalWeakTable<RaftClient, object?> Created = [];

    readonly DataClient _data;
    readonly MembershipClient _membership;
    readonly BackupClient _backups;
    readonly ActionsClient _actions;

    internal RaftClient(IPayloadCodec codec, RequestChannel channel)
    {
        Channel = channel;
        Status = new StatusClient(channel);
        _data = new DataClient(channel, codec);
        Watches = new WatchClient(channel, _data);
        _membership = new MembershipClient(channel, Status);
        _backups = new BackupClient(channel, Status, _membership);
        _actions = new ActionsClient(channel, codec);
        Inspector = new RaftInspector(channel, Status);
    }

    /// <summary>The settings that the client was created with.</summary>
    public RaftClientSettings Settings => Channel.Settings;

    /// <summary>Reads the group's rows and log entries as JSON, for operators.</summary>
    public RaftInspector Inspector { get; }

    /// <summary>The group as an actor, for <c>Tell</c>, <c>Forward</c> and <c>Ask</c> (docs/actors.md).</summary>
    /// <remarks>
    /// <para>
    /// A message that implements <see cref="IRaftQuery{TResult}"/> is a query, and any other is a command. Commands run
    /// in the order of the mailbox, each at most once, also across a failover. A query sees all commands before it,
    /// unless their outcome is unknown.
    /// </para>
    /// <para>
    /// Each sender gets its replies in order: the result, <see cref="Akka.Actor.Status.Success"/> if that is null or
    /// absent, or <see cref="Akka.Actor.Status.Failure"/>. A failure does not stop later messages, and is logged if its
    /// message has no sender. The actor stops with the client.
    /// </para>
    /// </remarks>
    /// <exception cref="ClientClosedException">The system is terminating.</exception>
    public IActorRef ActorRef => Channel.Proxy.Actor;

    /// <summary>The open clients of this process, except simulated ones. Each local node has one.</summary>
    internal static IEnumerable<RaftClient> OfThisProcess =>
        Created.Select(client => client.Key).Where(client => client.Channel.IsOpen);

    internal RequestChannel Channel { get; }

    internal StatusClient Status { get; }

    internal PurgeClient Purges => new(Channel, Status, Inspector);

    /// <summary>Creates a client. It connects when it is first used.</summary>
    /// <param name="system">An ActorSystem with Akka.Remote, so that nodes can answer.</param>
    /// <param name="settings">The cluster, its contact points, and limits.</param>
    /// <exception cref="RaftSettingsException">Lists what is wrong, also with the system's settings.</exception>
    /// <exception cref="ClientClosedException">The system is terminating.</exception>
    public static RaftClient Create(ActorSystem system, RaftClientSettings settings) =>
        Create(system, settings, isShared: false);

    /// <summary>A client that outlives the application's actors, which may use it while they stop.</summary>
    internal static RaftClient CreateShared(ActorSystem system, RaftClientSettings settings,
        OwnReplica? replica = null) => Create(system, settings, isShared: true, replica);

    static RaftClient Create(ActorSystem system, RaftClientSettings settings, bool isShared, OwnReplica? replica = null)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(settings);
        settings = ClientStartChecks.Check(system, settings);
        RegisteredSerializers.Ensure(system);
        var client = new RaftClient(PayloadCodec.Get(system),
            new RequestChannel(system, settings, isShared, replica: replica));
        if (!RaftSetup.Of(system).IsSimulated) Created.Add(client, null);
        return client;
    }

    /// <inheritdoc />
    public Task<T> Propose<T>(object command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => _data.Propose<T>(command, timeout, cancellationToken);

    /// <inheritdoc />
    public Task<T> Propose<T>(IRaftCommand<T> command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => _data.Propose<T>(command, timeout, cancellationToken);

    /// <inheritdoc />
    public Task Propose(object command, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _data.Propose(command, timeout, cancellationToken);

    /// <inheritdoc />
    public Task<RaftResult<T>> ProposeDetailed<T>(object command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _data.ProposeDetailed<T>(command, timeout, cancellationToken);

    /// <inheritdoc />
    public Task<T> Query<T>(object query, ReadOptions options, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _data.Query<T>(query, options, timeout, cancellationToken);

    /// <inheritdoc />
    public Task<RaftResult<T>> QueryDetailed<T>(object query, ReadOptions options, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _data.QueryDetailed<T>(query, options, timeout, cancellationToken);

    Task<RaftClient> IRaftClient.GetClient(TimeSpan? timeout, CancellationToken cancellationToken) =>
        Task.FromResult(this);

    /// <summary>Finds the leader. Completes when a node confirms, after this call, that it leads.</summary>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The leader. The task fails with <see cref="NotLeaderException"/> if none answers in time.</returns>
    public Task<LeaderInfo> FindLeader(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Channel.FindLeader(timeout, cancellationToken);

    /// <summary>
    /// Asks the leader to transfer its leadership (thesis 3.10). Writes wait for some tens of milliseconds and go to
    /// the new leader. If the target does not lead within <c>akka.raft.election-timeout-max</c>, the old leader stays.
    /// </summary>
    /// <param name="to">
    /// The next leader; null for the most up-to-date voter of the highest <c>akka.raft.election-priority</c>.
    /// </param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait; leadership may still change.</param>
    /// <returns>
    /// The new leader, in rare cases not the target. The task fails with <see cref="LeadershipTransferException"/> (the
    /// old leader stays), <see cref="NotLeaderException"/> (no leader was found), or
    /// <see cref="OutcomeUnknownException"/>.
    /// </returns>
    public Task<LeaderInfo> TransferLeadership(NodeId? to = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _membership.TransferLeadership(to, timeout, cancellationToken);

    /// <summary>Has all members compare their states at one index (docs/troubleshooting.md). Writes continue.</summary>
    /// <param name="timeout">Default 10 minutes: each member reads its whole state.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>
    /// What was found. The task fails with <see cref="NotLeaderException"/>, or with
    /// <see cref="OutcomeUnknownException"/> if the check takes too long.
    /// </returns>
    public Task<RaftStateCheck> Verify(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Status.Verify(timeout, cancellationToken);

    /// <summary>
    /// Replaces a member's state by that of another one, after they have diverged. The member keeps its log, term and
    /// vote, and takes no part for as long as it needs to restore the state. A leader transfers its leadership first.
    /// </summary>
    /// <param name="node">The member whose state is wrong.</param>
    /// <param name="from">The member whose state is right.</param>
    /// <param name="saveTo">A file that does not exist. The wrong state is written there first, as a backup.</param>
    /// <param name="timeout">Default <see cref="DefaultBackupTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait; the state may still be replaced.</param>
    /// <returns>
    /// The backup of the old state. The task fails as <c>Backup</c> does, with <see cref="ResyncFailedException"/>, or
    /// with <see cref="OutcomeUnknownException"/>.
    /// </returns>
    /// <exception cref="ArgumentException">The two are not different members.</exception>
    public Task<RaftBackup> Resync(NodeId node, NodeId from, string saveTo, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _backups.Resync(node, from, saveTo, timeout, cancellationToken);

    /// <summary>Asks one node for its status, whether it leads or not.</summary>
    /// <param name="node">A contact point, or the leader that this client has found.</param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>
    /// The status. The task fails with <see cref="NodeUnreachableException"/>, at once if the node's address is not
    /// known.
    /// </returns>
    public Task<RaftStatus> GetStatus(NodeId node, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Status.GetStatus(node, null, timeout, cancellationToken);

    /// <summary>
    /// Asks one node why there is no leader, or why nothing is committed. <see cref="Diagnose"/> asks all.
    /// </summary>
    /// <inheritdoc cref="GetStatus" path="/param"/>
    /// <returns>The node's evidence. The task fails as that of <see cref="GetStatus"/>.</returns>
    public Task<RaftExplanation> Explain(NodeId node, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Status.Explain(node, null, timeout, cancellationToken);

    /// <summary>Asks one node for its last events, and how many commands it has committed and refused.</summary>
    /// <inheritdoc cref="GetStatus" path="/param"/>
    /// <returns>The answer, also without a leader. The task fails as that of <see cref="GetStatus"/>.</returns>
    public Task<RaftActivity> GetActivity(NodeId node, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Status.GetActivity(node, null, timeout, cancellationToken);

    /// <summary>
    /// Asks all contact points, and then the voters that they name, why there is no leader, or why nothing is
    /// committed.
    /// </summary>
    /// <param name="timeout">For each node; default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The findings with their evidence. Never fails because nodes do not answer.</returns>
    public Task<RaftDiagnosis> Diagnose(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Status.Diagnose(timeout, cancellationToken);

    /// <summary>Asks the leader for the members of the group.</summary>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>
    /// The current configuration, committed or not. The task fails with <see cref="NotLeaderException"/> if no leader
    /// is found in time, and with <see cref="NodeUnreachableException"/> if it does not answer.
    /// </returns>
    public Task<RaftConfiguration> GetConfiguration(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => _membership.GetConfiguration(timeout, cancellationToken);

    /// <summary>
    /// Changes any number of members at once (Raft 6), through a joint configuration if more than one voter changes.
    /// </summary>
    /// <param name="change">The members, and the configuration that is to be changed.</param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait, not the change.</param>
    /// <returns>
    /// The new configuration, which is committed. The task fails with <see cref="MembershipChangeException"/> or
    /// <see cref="NotLeaderException"/> (nothing was changed), <see cref="OutcomeUnknownException"/> (see
    /// <see cref="GetConfiguration"/>), or <see cref="ResultUnavailableException"/> (the members were changed, but
    /// could not be read).
    /// </returns>
    /// <exception cref="ArgumentException">No group can have these members.</exception>
    public Task<RaftConfiguration> ChangeMembers(RaftMembershipChange change, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => _membership.ChangeMembers(change, timeout, cancellationToken);

    /// <summary>
    /// Adds a node that was started empty (<see cref="RaftSettings.Join"/>). It is a learner first, and the leader
    /// makes it a voter when it has caught up. Completes when it is a learner; see <see cref="WaitUntilVoter"/>. May be
    /// called again.
    /// </summary>
    /// <param name="member">Its id and canonical address.</param>
    /// <param name="learner">Whether it stays a learner.</param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait, not the change.</param>
    /// <returns>The configuration with the node. Fails as <see cref="ChangeMembers"/> does.</returns>
    /// <exception cref="ArgumentException">
    /// A member has this id and another address (see <see cref="MoveMember"/>), or this address and another id.
    /// </exception>
    public Task<RaftConfiguration> AddMember(RaftMember member, bool learner = false, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _membership.AddMember(member, learner, timeout, cancellationToken);

    /// <summary>
    /// Makes a learner a voter now; a voter stays one. The leader refuses if too many voters would lack the log.
    /// </summary>
    /// <param name="node">The member.</param>
    /// <param name="force">Whether to do it even if most voters are unreachable, or no leader has heard from the
    /// node.</param>
    /// <param name="timeout">Default <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait, not the change.</param>
    /// <returns>The new configuration. Fails as <see cref="ChangeMembers"/> does.</returns>
    /// <exception cref="ArgumentException">There is no such member.</exception>
    public Task<RaftConfiguration> PromoteMember(NodeId node, bool force = false, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _membership.PromoteMember(node, force, timeout, cancellationToken);

    /// <summary>Makes a voter a learner, which does not vote. For a learner, cancels a pending promotion.</summary>
    /// <inheritdoc cref="PromoteMember" path="/param|/returns"/>
    /// <exception cref="ArgumentException">There is no such member, or it is the only voter.</exception>
    public Task<RaftConfiguration> DemoteMember(NodeId node, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => _membership.DemoteMember(node, timeout, cancellationToken);

    /// <summary>
    /// Removes a node, which can be stopped then. A removed leader transfers its leadership when its removal is
    /// committed. Another node may reuse the id. Succeeds if the node is not a member.
    /// </summary>
    /// <inheritdoc cref="PromoteMember" path="/param|/returns"/>
    /// <exception cref="ArgumentException">It is the only voter.</exception>
    public Task<RaftConfiguration> RemoveMember(NodeId node, bool force = false, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _membership.RemoveMember(node, force, timeout, cancellationToken);

    /// <summary>Gives a member another address. The node may run there already, with its storage.</summary>
    /// <inheritdoc cref="AddMember" path="/param|/returns"/>
    /// <exception cref="ArgumentException">There is no such member, or another one has that address.</exception>
    public Task<RaftConfiguration> MoveMember(RaftMember member, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => _membership.MoveMember(member, timeout, cancellationToken);

    /// <summary>
    /// Replaces one node by another: adds the new one, waits until it votes, and then removes the old one. After a
    /// failure, call it again: it resumes where it stopped.
    /// </summary>
    /// <param name="old">The node to remove. It may have been removed already.</param>
    /// <param name="by">The new node, with another id, started empty.</param>
    /// <param name="progress">Receives the new node's progress at each poll.</param>
    /// <param name="timeout">For the entire replacement: a large state takes minutes. Default
    /// <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait, not the change.</param>
    /// <returns>The configuration without the old node. Fails as <see cref="ChangeMembers"/> does.</returns>
    /// <exception cref="ArgumentException">Both have the same id: remove that node, then add it again.</exception>
    public Task<RaftConfiguration> ReplaceMember(NodeId old, RaftMember by,
        IProgress<RaftMemberProgress>? progress = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _membership.ReplaceMember(old, by, progress, timeout, cancellationToken);

    /// <summary>Waits until a node that is to be promoted votes.</summary>
    /// <param name="node">The learner.</param>
    /// <param name="progress">Receives the node's progress about ten times a second.</param>
    /// <param name="timeout">A large state takes minutes. Default
    /// <see cref="RaftClientSettings.RequestTimeout"/>.</param>
    /// <param name="cancellationToken">Ends the wait, not the change.</param>
    /// <returns>
    /// The configuration with the voter. The task fails with <see cref="MembershipChangeException"/> if the node is not
    /// a member or stays a learner, and with <see cref="OutcomeUnknownException"/> if it does not vote in time; the
    /// leader still promotes it.
    /// </returns>
    public Task<RaftConfiguration> WaitUntilVoter(NodeId node, IProgress<RaftMemberProgress>? progress = null,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        _membership.WaitUntilVoter(node, progress, timeout, cancellationToken);

    /// <summary>
    /// Writes a backup of the running group to a file: its state at one log index, with every write that was
    /// acknowledged before this call. The file appears when it is complete and durable.
    /// </summary>
    /// <param name="path">Until the file is complete, its name ends with <c>.partial</c>.</param>
    /// <param name="options">From which node, and whether a file may be overwritten.</param>
    /// <param name="progress">Receives the number of bytes transferred.</param>
    /// <param name="timeout">For the entire backup, including the wait for a leader and for unreachable nodes. After
    /// <see cref="RaftClientSettings.RequestTimeout"/> without a reply, another node is asked. By default, the backup
    /// fails after <see cref="DefaultBackupTimeout"/> without progress, or early if the group does not answer.</param>
    /// <param name="cancellationToken">Ends the backup; no partial file remains.</param>
    /// <returns>
    /// What was written. The task fails with <see cref="RaftBackupException"/>, or, if no leader answers, with
    /// <see cref="NotLeaderException"/> or <see cref="NodeUnreachableException"/>.
    /// </returns>
    /// <exception cref="ArgumentException">The node in the options is not a member.</exception>
    public Task<RaftBackup> Backup(string path, RaftBackupOptions? options = null,
        IProgress<RaftBackupProgress>? progress = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _backups.Backup(path, options, set: null, progress, timeout, cancellationToken);

    /// <summary>Writes one file of a backup of several groups.</summary>
    internal Task<RaftBackup> BackupInSet(string path, RaftBackupOptions options, Backups.BackupSetMark? set,
        IProgress<RaftBackupProgress> progress, TimeSpan? timeout) =>
        _backups.Backup(path, options, set, progress, timeout, CancellationToken.None);

    /// <summary>
    /// Writes a backup of the running group to a stream, which stays open. Discard what a failed backup has written.
    /// Failing over to another node requires a seekable stream.
    /// </summary>
    /// <inheritdoc path="/*[not(self::summary)]"
    ///   cref="Backup(string, RaftBackupOptions?, IProgress{RaftBackupProgress}?, TimeSpan?, CancellationToken)"/>
    public Task<RaftBackup> Backup(Stream stream, RaftBackupOptions? options = null,
        IProgress<RaftBackupProgress>? progress = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _backups.Backup(stream, options, progress, timeout, cancellationToken);

    /// <inheritdoc cref="BackupClient.Backup(IBackupStore, Func{LogIndex, string}, CancellationToken)" />
    internal Task<RaftBackup> BackupTo(IBackupStore store, Func<LogIndex, string> nameOf,
        CancellationToken cancellation) => _backups.Backup(store, nameOf, cancellation);

    internal WatchClient Watches { get; }

    /// <inheritdoc />
    public IAsyncEnumerable<T> Watch<T>(object query, TimeSpan? timeout,
        CancellationToken cancellationToken = default) => Watches.Watch<T>(query, timeout, cancellationToken);

    /// <inheritdoc />
    public IAsyncEnumerable<Change<T>> Changes<T>(string feed, ChangePosition after = default,
        CancellationToken cancellationToken = default) => _actions.Changes<T>(feed, after, cancellationToken);

    /// <summary>Lists the timers by name, from the leader, a page at a time.</summary>
    /// <param name="timeout">For each page.</param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    public IAsyncEnumerable<RaftTimer> ListTimers(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => _actions.ListTimers(timeout, cancellationToken);

    /// <summary>Lists the undelivered outbox messages, oldest first, from the leader, a page at a time.</summary>
    /// <inheritdoc cref="ListTimers" path="/param" />
    public IAsyncEnumerable<RaftOutboxMessage> ListOutbox(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => _actions.ListOutbox(timeout, cancellationToken);

    /// <summary>Resumes timers that a restore or recovery has paused (held). Overdue ones fire at once.</summary>
    /// <param name="selection">Which ones.</param>
    /// <param name="timeout">Default: the request timeout.</param>
    /// <param name="cancellationToken">Ends the wait; the change may still be made.</param>
    /// <returns>How many were selected. After a failover it may be 0 although the change was made.</returns>
    public Task<long> ResumeTimers(RaftSelection selection, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _actions.Order(new(false, false, selection), timeout, cancellationToken);

    /// <summary>Deletes timers, so that they never fire.</summary>
    /// <inheritdoc cref="ResumeTimers" path="/param|/returns" />
    public Task<long> DropTimers(RaftSelection selection, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _actions.Order(new(false, true, selection), timeout, cancellationToken);

    /// <summary>Delivers failed or paused (held) outbox messages again, with their idempotency keys.</summary>
    /// <inheritdoc cref="ResumeTimers" path="/param|/returns" />
    public Task<long> RetryOutbox(RaftSelection selection, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _actions.Order(new(true, false, selection), timeout, cancellationToken);

    /// <summary>Deletes outbox messages. The state machine gets no result for them.</summary>
    /// <inheritdoc cref="ResumeTimers" path="/param|/returns" />
    public Task<long> DropOutbox(RaftSelection selection, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _actions.Order(new(true, true, selection), timeout, cancellationToken);

    /// <summary>Ends one kind of hold.</summary>
    /// <returns>How many timers or messages were released.</returns>
    internal Task<long> Release(RaftHoldKind kind, TimeSpan? timeout = null) =>
        _actions.Order(ActionOrder.Release(kind), timeout, CancellationToken.None);

    /// <summary>Makes a projection continue after an offset.</summary>
    /// <inheritdoc cref="ActionsClient.SetProjection" path="/returns" />
    internal Task<bool> SetProjection(string name, string journal, long offset, TimeSpan? timeout = null) =>
        _actions.SetProjection(name, journal, offset, timeout);

    /// <summary>Closes the client. Completes when all operations have ended: as not applied, or as unknown.</summary>
    public async ValueTask DisposeAsync() => await Channel.Close().NoContext();

    /// <summary>A second client of the same group, which still works when this one is at its limits.</summary>
    internal RaftClient Another() =>
        new(PayloadCodec.Get(Channel.System), new RequestChannel(Channel.System, Settings, isShared: false));
}
