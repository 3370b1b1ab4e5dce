using System.ComponentModel;
using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Settings;

namespace AkkaRaft;

/// <summary>One group's settings on one node, from <c>akka.raft</c> in HOCON and <c>With...</c>. Immutable.</summary>
/// <remarks>hocon/raft.conf explains each key. Invalid values are rejected only by <see cref="Validate"/>, which runs
/// when a node starts, so <c>With...</c> can still correct them.</remarks>
public sealed class RaftSettings
{
    internal const string Section = "akka.raft";

    /// <summary>The most bytes that an AppendEntries adds to a single command.</summary>
    internal const int EntryOverhead = 4 * 1024;

    /// <summary>The limit of <see cref="MaxPayloadSize"/>.</summary>
    internal const int LargestPayload = 16 * 1024 * 1024;

    static readonly Lazy<Config> Reference =
        new(() => ConfigurationFactory.FromResource<RaftSettings>("AkkaRaft.reference.conf"));

    readonly SettingValues _values;
    readonly IReadOnlyList<string> _misread;

    RaftSettings(SettingValues values, IReadOnlyList<string> misread) => (_values, _misread) = (values, misread);

    /// <summary>The defaults of all settings. A node also needs at least its cluster, its id and the members.</summary>
    public static RaftSettings Default => field ??= Create(ReferenceConfig.GetConfig(Section));

    /// <summary>hocon/raft.conf, the fallback of an application's configuration.</summary>
    internal static Config ReferenceConfig => Reference.Value;

    /// <summary>The cluster's name, in every message and data folder. Required.</summary>
    public ClusterId ClusterId => Get(SettingKeys.ClusterId);

    /// <inheritdoc cref="ClusterId" />
    public RaftSettings WithClusterId(ClusterId value) => With(SettingKeys.ClusterId, value);

    /// <summary>The replicated state machine's name. Default <c>default</c>.</summary>
    public GroupId GroupId => Get(SettingKeys.GroupId);

    /// <inheritdoc cref="GroupId" />
    public RaftSettings WithGroupId(GroupId value) => With(SettingKeys.GroupId, value);

    /// <summary>This node's stable id. Required; with <see cref="AutoJoin"/> the default is the host name.</summary>
    public NodeId NodeId =>
        Get(SettingKeys.NodeId) is { Value: null } && AutoJoin ? LocalMember.NodeIdOfHost : Get(SettingKeys.NodeId);

    /// <inheritdoc cref="NodeId" />
    public RaftSettings WithNodeId(NodeId value) => With(SettingKeys.NodeId, value);

    /// <summary>
    /// All initial members, identical on every node. A new group begins once all of them run. Required unless
    /// <see cref="Join"/>.
    /// </summary>
    public IReadOnlyList<RaftMember> Members => Get(SettingKeys.Members);

    /// <inheritdoc cref="Members" />
    public RaftSettings WithMembers(params IEnumerable<RaftMember> value) =>
        With(SettingKeys.Members, value.ToList().AsReadOnly());

    /// <summary>
    /// Whether an empty node waits until <c>RaftClient.AddMember</c> adds it to a group, whatever <see cref="Members"/>
    /// lists. Default false.
    /// </summary>
    public bool Join => Get(SettingKeys.Join);

    /// <inheritdoc cref="Join" />
    public RaftSettings WithJoin(bool value) => With(SettingKeys.Join, value);

    /// <summary>
    /// Whether all nodes have one configuration: <see cref="Members"/> are three or more initial members, which
    /// bootstrap the cluster once, and any empty node joins it by itself. Default false.
    /// </summary>
    public bool AutoJoin => Get(SettingKeys.AutoJoin);

    /// <inheritdoc cref="AutoJoin" />
    public RaftSettings WithAutoJoin(bool value) => With(SettingKeys.AutoJoin, value);

    /// <summary>
    /// How long a member must be unreachable before a node with its id and a new disk replaces it. Default 10 s.
    /// </summary>
    public TimeSpan ReplaceAfter => Get(SettingKeys.ReplaceAfter);

    /// <inheritdoc cref="ReplaceAfter" />
    public RaftSettings WithReplaceAfter(TimeSpan value) => With(SettingKeys.ReplaceAfter, value);

    /// <summary>The service in Akka.Discovery that gives further addresses of nodes. Default empty: none.</summary>
    public string Discovery => Get(SettingKeys.Discovery);

    /// <inheritdoc cref="Discovery" />
    public RaftSettings WithDiscovery(string value) => With(SettingKeys.Discovery, value ?? "");

    /// <summary>This node's folder for its journals. Required without <see cref="JournalPluginId"/>.</summary>
    public string DataDir => Get(SettingKeys.DataDir);

    /// <inheritdoc cref="DataDir" />
    public RaftSettings WithDataDir(string value) => With(SettingKeys.DataDir, value);

    /// <summary>The time between a leader's heartbeats. Default 100 ms.</summary>
    public TimeSpan HeartbeatInterval => Get(SettingKeys.HeartbeatInterval);

    /// <inheritdoc cref="HeartbeatInterval" />
    public RaftSettings WithHeartbeatInterval(TimeSpan value) => With(SettingKeys.HeartbeatInterval, value);

    /// <summary>The shortest election timeout; at least 4 × <see cref="HeartbeatInterval"/>. Default 600 ms.</summary>
    public TimeSpan ElectionTimeoutMin => Get(SettingKeys.ElectionTimeoutMin);

    /// <inheritdoc cref="ElectionTimeoutMin" />
    public RaftSettings WithElectionTimeoutMin(TimeSpan value) => With(SettingKeys.ElectionTimeoutMin, value);

    /// <summary>The longest election timeout, from 1.5 × <see cref="ElectionTimeoutMin"/>. Default 1.2 s.</summary>
    public TimeSpan ElectionTimeoutMax => Get(SettingKeys.ElectionTimeoutMax);

    /// <inheritdoc cref="ElectionTimeoutMax" />
    public RaftSettings WithElectionTimeoutMax(TimeSpan value) => With(SettingKeys.ElectionTimeoutMax, value);

    /// <summary>The node's clock tick: 10 ms to half of <see cref="HeartbeatInterval"/>. Default 25 ms.</summary>
    public TimeSpan TickInterval => Get(SettingKeys.TickInterval);

    /// <inheritdoc cref="TickInterval" />
    public RaftSettings WithTickInterval(TimeSpan value) => With(SettingKeys.TickInterval, value);

    /// <summary>How long a group must be idle before it quiesces and stops its heartbeats. Default 1 s.</summary>
    public TimeSpan RestAfter => Get(SettingKeys.RestAfter);

    /// <inheritdoc cref="RestAfter" />
    public RaftSettings WithRestAfter(TimeSpan value) => With(SettingKeys.RestAfter, value);

    /// <summary>
    /// Whether a leader hands over to a voter with a higher <see cref="ElectionPriority"/>, or to one whose process
    /// leads fewer groups. Default true.
    /// </summary>
    public bool Rebalance => Get(SettingKeys.Rebalance);

    /// <inheritdoc cref="Rebalance" />
    public RaftSettings WithRebalance(bool value) => With(SettingKeys.Rebalance, value);

    /// <summary>How long a voter must be healthy before <see cref="Rebalance"/> lets it lead. Default 30 s.</summary>
    public TimeSpan RebalanceAfter => Get(SettingKeys.RebalanceAfter);

    /// <inheritdoc cref="RebalanceAfter" />
    public RaftSettings WithRebalanceAfter(TimeSpan value) => With(SettingKeys.RebalanceAfter, value);

    /// <summary>How often the node verifies the checksums of its data in the data folder. Default 1 h.</summary>
    public TimeSpan ScrubInterval => Get(SettingKeys.ScrubInterval);

    /// <inheritdoc cref="ScrubInterval" />
    public RaftSettings WithScrubInterval(TimeSpan value) => With(SettingKeys.ScrubInterval, value);

    /// <summary>What happens when a command handler throws and the state is not in tables. Default: stop.</summary>
    public RaftHandlerError OnHandlerError => Get(SettingKeys.OnHandlerError);

    /// <inheritdoc cref="OnHandlerError" />
    public RaftSettings WithOnHandlerError(RaftHandlerError value) => With(SettingKeys.OnHandlerError, value);

    /// <summary>Where this node keeps the state machine's tables. Default: in memory.</summary>
    public RaftTableStore TableStore => Get(SettingKeys.TableStore);

    /// <inheritdoc cref="TableStore" />
    public RaftSettings WithTableStore(RaftTableStore value) => With(SettingKeys.TableStore, value);

    /// <summary>
    /// A state machine whose handler has not returned for this long is reported as stalled. After twice this time a
    /// leader stops a transactional handler, and transfers leadership if it cannot. Default 5 s.
    /// </summary>
    public TimeSpan StallTimeout => Get(SettingKeys.StallTimeout);

    /// <inheritdoc cref="StallTimeout" />
    public RaftSettings WithStallTimeout(TimeSpan value) => With(SettingKeys.StallTimeout, value);

    /// <summary>
    /// How long a leader may run the <c>Version</c> steps of a migration before it transfers leadership. Default 10
    /// minutes.
    /// </summary>
    public TimeSpan MigrationTimeout => Get(SettingKeys.MigrationTimeout);

    /// <inheritdoc cref="MigrationTimeout" />
    public RaftSettings WithMigrationTimeout(TimeSpan value) => With(SettingKeys.MigrationTimeout, value);

    /// <summary>Whether the replicas compare their states in the background. Default: for tables.</summary>
    public RaftStateCheckMode StateCheck => Get(SettingKeys.StateCheck);

    /// <inheritdoc cref="StateCheck" />
    public RaftSettings WithStateCheck(RaftStateCheckMode value) => With(SettingKeys.StateCheck, value);

    /// <summary>The shortest time between two background checks. Default 10 s.</summary>
    public TimeSpan StateCheckInterval => Get(SettingKeys.StateCheckInterval);

    /// <inheritdoc cref="StateCheckInterval" />
    public RaftSettings WithStateCheckInterval(TimeSpan value) => With(SettingKeys.StateCheckInterval, value);

    /// <summary>
    /// The number of undelivered outbox messages at which commands that send are refused. Default 100,000.
    /// </summary>
    public int OutboxMaxMessages => Get(SettingKeys.OutboxMaxMessages);

    /// <inheritdoc cref="OutboxMaxMessages" />
    public RaftSettings WithOutboxMaxMessages(int value) => With(SettingKeys.OutboxMaxMessages, value);

    /// <summary>The bytes of undelivered messages at which commands that send are refused. Default 64 MiB.</summary>
    public long OutboxMaxBytes => Get(SettingKeys.OutboxMaxBytes);

    /// <inheritdoc cref="OutboxMaxBytes" />
    public RaftSettings WithOutboxMaxBytes(long value) => With(SettingKeys.OutboxMaxBytes, value);

    /// <summary>How long an idempotency key and its result are kept, by the group clock. Default 24 h.</summary>
    public TimeSpan IdempotencyRetention => Get(SettingKeys.IdempotencyRetention);

    /// <inheritdoc cref="IdempotencyRetention" />
    public RaftSettings WithIdempotencyRetention(TimeSpan value) => With(SettingKeys.IdempotencyRetention, value);

    /// <summary>
    /// The bytes of idempotency keys and results at which new keys are refused. The default, which 0 selects, is
    /// 256 MiB for tables in memory and 16 GiB for tables on disk.
    /// </summary>
    public long IdempotencyMaxBytes => Get(SettingKeys.IdempotencyMaxBytes) is not 0 and var given ? given
        : TableStore == RaftTableStore.Disk ? 16L << 30 : 256L << 20;

    /// <inheritdoc cref="IdempotencyMaxBytes" />
    public RaftSettings WithIdempotencyMaxBytes(long value) => With(SettingKeys.IdempotencyMaxBytes, value);

    /// <summary>How many handlers of each outbox run at a time; 0 pauses delivery. Default 16.</summary>
    public int OutboxMaxConcurrent => Get(SettingKeys.OutboxMaxConcurrent);

    /// <inheritdoc cref="OutboxMaxConcurrent" />
    public RaftSettings WithOutboxMaxConcurrent(int value) => With(SettingKeys.OutboxMaxConcurrent, value);

    /// <summary>The time limit of one delivery attempt. Default 30 s.</summary>
    public TimeSpan OutboxTimeout => Get(SettingKeys.OutboxTimeout);

    /// <inheritdoc cref="OutboxTimeout" />
    public RaftSettings WithOutboxTimeout(TimeSpan value) => With(SettingKeys.OutboxTimeout, value);

    /// <summary>After this many failed attempts a message is kept for an operator. Default 20.</summary>
    public int OutboxMaxAttempts => Get(SettingKeys.OutboxMaxAttempts);

    /// <inheritdoc cref="OutboxMaxAttempts" />
    public RaftSettings WithOutboxMaxAttempts(int value) => With(SettingKeys.OutboxMaxAttempts, value);

    /// <summary>The delay before the first retry; it doubles each time. Default 1 s.</summary>
    public TimeSpan OutboxBackoffMin => Get(SettingKeys.OutboxBackoffMin);

    /// <inheritdoc cref="OutboxBackoffMin" />
    public RaftSettings WithOutboxBackoffMin(TimeSpan value) => With(SettingKeys.OutboxBackoffMin, value);

    /// <summary>The longest delay between two attempts. Default 5 minutes.</summary>
    public TimeSpan OutboxBackoffMax => Get(SettingKeys.OutboxBackoffMax);

    /// <inheritdoc cref="OutboxBackoffMax" />
    public RaftSettings WithOutboxBackoffMax(TimeSpan value) => With(SettingKeys.OutboxBackoffMax, value);

    /// <summary>How many changes each feed retains. Default 1,000,000.</summary>
    public int FeedMaxChanges => Get(SettingKeys.FeedMaxChanges);

    /// <inheritdoc cref="FeedMaxChanges" />
    public RaftSettings WithFeedMaxChanges(int value) => With(SettingKeys.FeedMaxChanges, value);

    /// <summary>How many bytes of changes each feed retains. Default 64 MiB.</summary>
    public long FeedMaxBytes => Get(SettingKeys.FeedMaxBytes);

    /// <inheritdoc cref="FeedMaxBytes" />
    public RaftSettings WithFeedMaxBytes(long value) => With(SettingKeys.FeedMaxBytes, value);

    /// <summary>How long each feed retains a change, by the group clock. Default 7 days.</summary>
    public TimeSpan FeedMaxAge => Get(SettingKeys.FeedMaxAge);

    /// <inheritdoc cref="FeedMaxAge" />
    public RaftSettings WithFeedMaxAge(TimeSpan value) => With(SettingKeys.FeedMaxAge, value);

    /// <summary>
    /// The most bytes of a serialized command, query or answer that is sent in fragments, up to 16 MiB. Default 0:
    /// commands and queries are not fragmented. Answers and results may always have 2 MiB.
    /// </summary>
    public int MaxPayloadSize => Get(SettingKeys.MaxPayloadSize);

    /// <inheritdoc cref="MaxPayloadSize" />
    public RaftSettings WithMaxPayloadSize(int value) => With(SettingKeys.MaxPayloadSize, value);

    /// <summary>The most bytes of a serialized command or query. Default 64 KiB.</summary>
    public int MaxCommandSize => Get(SettingKeys.MaxCommandSize);

    /// <inheritdoc cref="MaxCommandSize" />
    public RaftSettings WithMaxCommandSize(int value) => With(SettingKeys.MaxCommandSize, value);

    /// <summary>The most bytes of a command or query, in fragments or not.</summary>
    internal int LargestRequest => Math.Max(MaxCommandSize, MaxPayloadSize);

    /// <summary>The limit of an answer or result. Its minimum holds 1 MiB of data with the overhead of JSON.</summary>
    internal int LargestAnswer => Math.Max(2 << 20, Math.Max(AppendMaxBytes, MaxPayloadSize));

    /// <summary>The size of one part of a large command or transaction in the log.</summary>
    internal int FragmentBytes => Math.Clamp(AppendMaxBytes - EntryOverhead, 2048, 64 * 1024);

    /// <summary>The most entries in one AppendEntries. Default 1000.</summary>
    public int AppendMaxEntries => Get(SettingKeys.AppendMaxEntries);

    /// <inheritdoc cref="AppendMaxEntries" />
    public RaftSettings WithAppendMaxEntries(int value) => With(SettingKeys.AppendMaxEntries, value);

    /// <summary>The most bytes of entries in one AppendEntries. Default 72 KiB.</summary>
    /// <remarks>At least <see cref="MaxCommandSize"/> + 4 KiB.</remarks>
    public int AppendMaxBytes => Get(SettingKeys.AppendMaxBytes);

    /// <inheritdoc cref="AppendMaxBytes" />
    public RaftSettings WithAppendMaxBytes(int value) => With(SettingKeys.AppendMaxBytes, value);

    /// <summary>The most unanswered AppendEntries to one follower. Default 64.</summary>
    public int MaxInflightAppends => Get(SettingKeys.MaxInflightAppends);

    /// <inheritdoc cref="MaxInflightAppends" />
    public RaftSettings WithMaxInflightAppends(int value) => With(SettingKeys.MaxInflightAppends, value);

    /// <summary>The most unanswered bytes to one follower, from <see cref="AppendMaxBytes"/>. Default 2 MiB.</summary>
    public int MaxInflightAppendBytes => Get(SettingKeys.MaxInflightAppendBytes);

    /// <inheritdoc cref="MaxInflightAppendBytes" />
    public RaftSettings WithMaxInflightAppendBytes(int value) => With(SettingKeys.MaxInflightAppendBytes, value);

    /// <summary>The most proposals without an answer. Default 20,000.</summary>
    public int MaxPendingProposals => Get(SettingKeys.MaxPendingProposals);

    /// <inheritdoc cref="MaxPendingProposals" />
    public RaftSettings WithMaxPendingProposals(int value) => With(SettingKeys.MaxPendingProposals, value);

    /// <summary>The most bytes of proposals without an answer. Default 32 MiB.</summary>
    /// <remarks>At least <see cref="MaxCommandSize"/> + 4 KiB.</remarks>
    public long MaxPendingProposalBytes => Get(SettingKeys.MaxPendingProposalBytes);

    /// <inheritdoc cref="MaxPendingProposalBytes" />
    public RaftSettings WithMaxPendingProposalBytes(long value) => With(SettingKeys.MaxPendingProposalBytes, value);

    /// <summary>The most waiting reads. Default 20,000.</summary>
    public int MaxPendingReads => Get(SettingKeys.MaxPendingReads);

    /// <inheritdoc cref="MaxPendingReads" />
    public RaftSettings WithMaxPendingReads(int value) => With(SettingKeys.MaxPendingReads, value);

    /// <summary>The most bytes of unconfirmed answers to all clients. Default 64 MiB.</summary>
    public long MaxInflightAnswerBytes => Get(SettingKeys.MaxInflightAnswerBytes);

    /// <inheritdoc cref="MaxInflightAnswerBytes" />
    public RaftSettings WithMaxInflightAnswerBytes(long value) => With(SettingKeys.MaxInflightAnswerBytes, value);

    /// <summary>Whether this leader answers <see cref="ReadConsistency.Lease"/> by its lease. Default false.</summary>
    public bool LeaseReads => Get(SettingKeys.LeaseReads);

    /// <inheritdoc cref="LeaseReads" />
    public RaftSettings WithLeaseReads(bool value) => With(SettingKeys.LeaseReads, value);

    /// <summary>How much faster one node's clock may run than another's: 0.001 to 1. Default 0.1.</summary>
    /// <remarks>A lease lasts <see cref="ElectionTimeoutMin"/> / (1 + this).</remarks>
    public double ClockDriftBound => Get(SettingKeys.ClockDriftBound);

    /// <inheritdoc cref="ClockDriftBound" />
    public RaftSettings WithClockDriftBound(double value) => With(SettingKeys.ClockDriftBound, value);

    /// <summary>The most entries that the state machine gets at a time. Default 4096.</summary>
    public int ApplyMaxEntries => Get(SettingKeys.ApplyMaxEntries);

    /// <inheritdoc cref="ApplyMaxEntries" />
    public RaftSettings WithApplyMaxEntries(int value) => With(SettingKeys.ApplyMaxEntries, value);

    /// <summary>The most peer messages queued while a new term is being persisted. Default 256.</summary>
    public int MaxDeferredMessages => Get(SettingKeys.MaxDeferredMessages);

    /// <inheritdoc cref="MaxDeferredMessages" />
    public RaftSettings WithMaxDeferredMessages(int value) => With(SettingKeys.MaxDeferredMessages, value);

    /// <summary>The newest data format version that the group may switch to. Default 7, the newest.</summary>
    public int MaxFormat => Get(SettingKeys.MaxFormat);

    /// <inheritdoc cref="MaxFormat" />
    public RaftSettings WithMaxFormat(int value) => With(SettingKeys.MaxFormat, value);

    /// <summary>The most requests that wait for the next batch. Default 20,000.</summary>
    public int MaxBufferedRequests => Get(SettingKeys.MaxBufferedRequests);

    /// <inheritdoc cref="MaxBufferedRequests" />
    public RaftSettings WithMaxBufferedRequests(int value) => With(SettingKeys.MaxBufferedRequests, value);

    /// <summary>How long a peer is unreachable before the node logs its address. Default 10 s.</summary>
    public TimeSpan PeerUnreachableWarningAfter => Get(SettingKeys.PeerUnreachableWarningAfter);

    /// <inheritdoc cref="PeerUnreachableWarningAfter" />
    public RaftSettings WithPeerUnreachableWarningAfter(TimeSpan value) =>
        With(SettingKeys.PeerUnreachableWarningAfter, value);

    /// <summary>The interval between handshakes with an unreachable peer. Default 1 s.</summary>
    public TimeSpan GreetingInterval => Get(SettingKeys.GreetingInterval);

    /// <inheritdoc cref="GreetingInterval" />
    public RaftSettings WithGreetingInterval(TimeSpan value) => With(SettingKeys.GreetingInterval, value);

    /// <summary>A running peer is heard within this time, even after an election and a lost handshake.</summary>
    internal TimeSpan LongestSilence => ElectionTimeoutMax + (2 * GreetingInterval);

    /// <summary>0 to 100: the eligible node with the highest value starts an election first. Default 50.</summary>
    public int ElectionPriority => Get(SettingKeys.ElectionPriority);

    /// <inheritdoc cref="ElectionPriority" />
    public RaftSettings WithElectionPriority(int value) => With(SettingKeys.ElectionPriority, value);

    /// <summary>Whether a stopping leader first transfers its leadership. Default true.</summary>
    public bool TransferOnStop => Get(SettingKeys.TransferOnStop);

    /// <inheritdoc cref="TransferOnStop" />
    public RaftSettings WithTransferOnStop(bool value) => With(SettingKeys.TransferOnStop, value);

    /// <summary>For tests: limits the log journal's bytes of entries per second. Default 0: no limit.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public long TestingJournalBytesPerSecond => Get(SettingKeys.TestingJournalBytesPerSecond);

    /// <inheritdoc cref="TestingJournalBytesPerSecond" />
    [EditorBrowsable(EditorBrowsableState.Never)]
    public RaftSettings WithTestingJournalBytesPerSecond(long value) =>
        With(SettingKeys.TestingJournalBytesPerSecond, value);

    /// <summary>The longest wait of a stopping node for its journals. Default 3 s.</summary>
    public TimeSpan StopTimeout => Get(SettingKeys.StopTimeout);

    /// <inheritdoc cref="StopTimeout" />
    public RaftSettings WithStopTimeout(TimeSpan value) => With(SettingKeys.StopTimeout, value);

    /// <summary>Assembly-qualified names of further payload types (<see cref="PayloadTypes"/>). Default none.</summary>
    public IReadOnlyList<string> PayloadTypeNames => Get(SettingKeys.PayloadTypeNames);

    /// <inheritdoc cref="PayloadTypeNames" />
    public RaftSettings WithPayloadTypeNames(params IEnumerable<string> value) =>
        With(SettingKeys.PayloadTypeNames, value.ToList().AsReadOnly());

    /// <summary>The seed of the election timeouts, for repeatable runs. Default null: a random one.</summary>
    public ulong? RandomSeed => Get(SettingKeys.RandomSeed);

    /// <inheritdoc cref="RandomSeed" />
    public RaftSettings WithRandomSeed(ulong? value) => With(SettingKeys.RandomSeed, value);

    /// <summary>The file for protocol events (docs/trace.md). Default empty: none.</summary>
    public string TraceFile => Get(SettingKeys.TraceFile);

    /// <inheritdoc cref="TraceFile" />
    public RaftSettings WithTraceFile(string value) => With(SettingKeys.TraceFile, value);

    /// <summary>The lifetime of an idle client session, in log time; at least 1 s. Default 10 minutes.</summary>
    /// <remarks>A session keeps the value of the leader that opened it.</remarks>
    public TimeSpan SessionTimeout => Get(SettingKeys.SessionTimeout);

    /// <inheritdoc cref="SessionTimeout" />
    public RaftSettings WithSessionTimeout(TimeSpan value) => With(SettingKeys.SessionTimeout, value);

    /// <summary>The most client sessions of the group. Default 10,000.</summary>
    public int MaxSessions => Get(SettingKeys.MaxSessions);

    /// <inheritdoc cref="MaxSessions" />
    public RaftSettings WithMaxSessions(int value) => With(SettingKeys.MaxSessions, value);

    /// <summary>The most unanswered commands of a session. Default 4096.</summary>
    public int MaxSessionResults => Get(SettingKeys.MaxSessionResults);

    /// <inheritdoc cref="MaxSessionResults" />
    public RaftSettings WithMaxSessionResults(int value) => With(SettingKeys.MaxSessionResults, value);

    /// <summary>The most bytes of results that a session keeps for retries. Default 4 MiB.</summary>
    public int MaxSessionResultBytes => Get(SettingKeys.MaxSessionResultBytes);

    /// <inheritdoc cref="MaxSessionResultBytes" />
    public RaftSettings WithMaxSessionResultBytes(int value) => With(SettingKeys.MaxSessionResultBytes, value);

    /// <summary>
    /// The Akka.Persistence journal plug-in. Default empty: <see cref="JournalStore"/> in <see cref="DataDir"/>.
    /// </summary>
    public string JournalPluginId => Get(SettingKeys.JournalPluginId);

    /// <inheritdoc cref="JournalPluginId" />
    public RaftSettings WithJournalPluginId(string value) => With(SettingKeys.JournalPluginId, value);

    /// <summary>
    /// The storage engine of an empty node in <see cref="DataDir"/>. Default <see cref="RaftJournalStore.Log"/>.
    /// </summary>
    public RaftJournalStore JournalStore => Get(SettingKeys.JournalStore);

    /// <inheritdoc cref="JournalStore" />
    public RaftSettings WithJournalStore(RaftJournalStore value) => With(SettingKeys.JournalStore, value);

    /// <summary>For tests: allows Akka's in-memory journal, which loses acknowledged writes. Default false.</summary>
    public bool AllowInMemoryJournal => Get(SettingKeys.AllowInMemoryJournal);

    /// <inheritdoc cref="AllowInMemoryJournal" />
    public RaftSettings WithAllowInMemoryJournal(bool value) => With(SettingKeys.AllowInMemoryJournal, value);

    /// <summary>The most entry bytes in a journal event, from <see cref="AppendMaxBytes"/>. Default 1 MiB.</summary>
    public int JournalMaxEventBytes => Get(SettingKeys.JournalMaxEventBytes);

    /// <inheritdoc cref="JournalMaxEventBytes" />
    public RaftSettings WithJournalMaxEventBytes(int value) => With(SettingKeys.JournalMaxEventBytes, value);

    /// <summary>The wait after a journal failure; each further one doubles it. Default 200 ms.</summary>
    public TimeSpan JournalRestartBackoffMin => Get(SettingKeys.JournalRestartBackoffMin);

    /// <inheritdoc cref="JournalRestartBackoffMin" />
    public RaftSettings WithJournalRestartBackoffMin(TimeSpan value) =>
        With(SettingKeys.JournalRestartBackoffMin, value);

    /// <summary>The longest wait after a journal failure. Default 5 s.</summary>
    public TimeSpan JournalRestartBackoffMax => Get(SettingKeys.JournalRestartBackoffMax);

    /// <inheritdoc cref="JournalRestartBackoffMax" />
    public RaftSettings WithJournalRestartBackoffMax(TimeSpan value) =>
        With(SettingKeys.JournalRestartBackoffMax, value);

    /// <summary>The most restarts of the journals in a row; the next failure stops the node.</summary>
    /// <remarks>Default <see cref="int.MaxValue"/>: no limit.</remarks>
    public int JournalMaxRestarts => Get(SettingKeys.JournalMaxRestarts);

    /// <inheritdoc cref="JournalMaxRestarts" />
    public RaftSettings WithJournalMaxRestarts(int value) => With(SettingKeys.JournalMaxRestarts, value);

    /// <summary>The time without journal failures that resets their count. Default 60 s.</summary>
    public TimeSpan JournalHealthyAfter => Get(SettingKeys.JournalHealthyAfter);

    /// <inheritdoc cref="JournalHealthyAfter" />
    public RaftSettings WithJournalHealthyAfter(TimeSpan value) => With(SettingKeys.JournalHealthyAfter, value);

    /// <summary>The Akka.Persistence snapshot-store plug-in. Default empty.</summary>
    /// <remarks>If <see cref="JournalPluginId"/> is empty too, snapshots are in <see cref="DataDir"/>.</remarks>
    public string SnapshotPluginId => Get(SettingKeys.SnapshotPluginId);

    /// <inheritdoc cref="SnapshotPluginId" />
    public RaftSettings WithSnapshotPluginId(string value) => With(SettingKeys.SnapshotPluginId, value);

    /// <summary>The most applied entries between snapshots. Default 100,000.</summary>
    /// <remarks>Each interval is randomized to between half and all of this value.</remarks>
    public int SnapshotEntries => Get(SettingKeys.SnapshotEntries);

    /// <inheritdoc cref="SnapshotEntries" />
    public RaftSettings WithSnapshotEntries(int value) => With(SettingKeys.SnapshotEntries, value);

    /// <summary>The most bytes of applied entries between snapshots. Default 64 MiB.</summary>
    /// <remarks>See <see cref="SnapshotEntries"/>.</remarks>
    public long SnapshotBytes => Get(SettingKeys.SnapshotBytes);

    /// <inheritdoc cref="SnapshotBytes" />
    public RaftSettings WithSnapshotBytes(long value) => With(SettingKeys.SnapshotBytes, value);

    /// <summary>
    /// After a snapshot of more than 16 MiB, the next waits until the log is one to two times as large, but for at
    /// most this many intervals. Default 12.
    /// </summary>
    public int SnapshotMaxIntervals => Get(SettingKeys.SnapshotMaxIntervals);

    /// <inheritdoc cref="SnapshotMaxIntervals" />
    public RaftSettings WithSnapshotMaxIntervals(int value) => With(SettingKeys.SnapshotMaxIntervals, value);

    /// <summary>
    /// The most log that a node keeps in memory. Default 0, which means 768 MiB, or more if other settings need it.
    /// </summary>
    public long SnapshotMaxLogBytes => Get(SettingKeys.SnapshotMaxLogBytes);

    /// <inheritdoc cref="SnapshotMaxLogBytes" />
    public RaftSettings WithSnapshotMaxLogBytes(long value) => With(SettingKeys.SnapshotMaxLogBytes, value);

    /// <summary>The entries that compaction leaves in the log, for slow followers. Default 10,000.</summary>
    public int SnapshotTrailingEntries => Get(SettingKeys.SnapshotTrailingEntries);

    /// <inheritdoc cref="SnapshotTrailingEntries" />
    public RaftSettings WithSnapshotTrailingEntries(int value) => With(SettingKeys.SnapshotTrailingEntries, value);

    /// <summary>The most bytes that compaction leaves in the log. Default 64 MiB.</summary>
    public long SnapshotTrailingBytes => Get(SettingKeys.SnapshotTrailingBytes);

    /// <inheritdoc cref="SnapshotTrailingBytes" />
    public RaftSettings WithSnapshotTrailingBytes(long value) => With(SettingKeys.SnapshotTrailingBytes, value);

    /// <summary>A snapshot's bytes in one message to a follower. Default 64 KiB.</summary>
    public int SnapshotChunkBytes => Get(SettingKeys.SnapshotChunkBytes);

    /// <inheritdoc cref="SnapshotChunkBytes" />
    public RaftSettings WithSnapshotChunkBytes(int value) => With(SettingKeys.SnapshotChunkBytes, value);

    /// <summary>The most unconfirmed bytes of a snapshot to one follower. Default 2 MiB.</summary>
    /// <remarks>At least <see cref="SnapshotChunkBytes"/>.</remarks>
    public int SnapshotWindowBytes => Get(SettingKeys.SnapshotWindowBytes);

    /// <inheritdoc cref="SnapshotWindowBytes" />
    public RaftSettings WithSnapshotWindowBytes(int value) => With(SettingKeys.SnapshotWindowBytes, value);

    /// <summary>A snapshot's bytes in one row of the store. Default 1 MiB.</summary>
    public int SnapshotStoreChunkBytes => Get(SettingKeys.SnapshotStoreChunkBytes);

    /// <inheritdoc cref="SnapshotStoreChunkBytes" />
    public RaftSettings WithSnapshotStoreChunkBytes(int value) => With(SettingKeys.SnapshotStoreChunkBytes, value);

    /// <summary>The bytes per second that a new snapshot writes, unless the log outruns it. Default 16 MiB.</summary>
    public long SnapshotWriteRate => Get(SettingKeys.SnapshotWriteRate);

    /// <inheritdoc cref="SnapshotWriteRate" />
    public RaftSettings WithSnapshotWriteRate(long value) => With(SettingKeys.SnapshotWriteRate, value);

    /// <summary>This node in <see cref="Members"/>, or null.</summary>
    public RaftMember? Self => Members.FirstOrDefault(member => member.Id == NodeId);

    /// <summary>The settings of the group that <c>akka.raft.group</c> names.</summary>
    /// <param name="system">Keys that its <c>akka.raft</c> lacks have their defaults.</param>
    public static RaftSettings Create(ActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        return Create(system.Settings.Config, null, null);
    }

    /// <summary>The settings of one group: <c>akka.raft.groups.GROUP</c> over <c>akka.raft</c>.</summary>
    /// <param name="system">Keys that its <c>akka.raft</c> lacks have their defaults.</param>
    /// <param name="group">The group's name; needs no block of its own.</param>
    public static RaftSettings Create(ActorSystem system, string group)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentException.ThrowIfNullOrEmpty(group);
        return Create(system.Settings.Config, group, null);
    }

    /// <summary>The settings of a block of HOCON.</summary>
    /// <param name="config">The <c>akka.raft</c> block itself; missing keys have their defaults.</param>
    /// <exception cref="ConfigurationException">The block is null or empty.</exception>
    public static RaftSettings Create(Config config)
    {
        if (config is null || config.IsEmpty) throw ConfigurationException.NullOrEmptyConfig<RaftSettings>(Section);
        return new RaftSettings(SettingValues.Read(config, null, null), []);
    }

    /// <summary>The settings of one group, with additional values from outside HOCON.</summary>
    /// <param name="system">The ActorSystem's configuration.</param>
    /// <param name="group">Null for the group that <c>akka.raft.group</c> names.</param>
    /// <param name="given">Values that override HOCON.</param>
    internal static RaftSettings Create(Config system, string? group, GivenSettings? given) =>
        new(SettingValues.Read(SectionOf(system), group, given), AkkaHocon.MisreadKeys(system));

    /// <summary>Refuses settings that cannot work.</summary>
    /// <exception cref="RaftSettingsException">Lists all errors, as <see cref="Errors"/> does.</exception>
    public void Validate()
    {
        var errors = Errors();
        if (errors.Count > 0)
            throw new RaftSettingsException(
                $"{Refusal} {errors.Count} of its settings cannot be used. Nothing was started.", errors);
    }

    /// <summary>All errors, each with its key, its value and what is allowed.</summary>
    public IReadOnlyList<string> Errors() =>
        new SettingsRules(this, _values.Unreadable).Check() is { Count: > 0 } errors
            ? [.. errors, .. _misread.Except(errors)]
            : [];

    /// <summary>The node and its group, for logs.</summary>
    public override string ToString() => $"node {NodeId} of group {GroupId} in cluster {ClusterId}: "
        + (Join ? "waits to be added" : Members.Count > 0 ? $"members {string.Join(", ", Members)}" : "no members")
        + (AutoJoin ? "; auto-join" : "")
        + (DataDir.Length > 0 ? $"; data-dir {DataDir}" : "")
        + (JournalPluginId.Length > 0 ? $"; journal {JournalPluginId}" : "");

    internal IEnumerable<string> Warnings => _values.Warnings.Values;

    internal string Refusal =>
        NodeId.Value is { } node
        ? $"Node \"{node}\" of group \"{GroupId}\" refuses to start:"
        : "A node refuses to start:";

    internal T Get<T>(SettingKey<T> setting) => (T)_values.All[setting.Index]!;

    /// <summary>The effective value of any setting, which for the node id may be the host name.</summary>
    internal object? ValueOf(SettingKey setting) => setting == SettingKeys.NodeId ? NodeId : _values.All[setting.Index];

    internal RaftSettings With<T>(SettingKey<T> setting, T value) =>
        new(_values.With(setting, value), _misread) { RequestTimeout = RequestTimeout };

    /// <summary>A host's timeout for this group's own client. HOCON has only one for the whole system.</summary>
    internal TimeSpan? RequestTimeout { get; private init; }

    internal RaftSettings WithRequestTimeout(TimeSpan value) => new(_values, _misread) { RequestTimeout = value };

    /// <summary>The full name under which the user sets a key, in HOCON or in the application's options.</summary>
    internal string PathOf(string key) => _values.PathOf(key);

    internal CoreOptions ToCoreOptions() => new()
    {
        HeartbeatInterval = HeartbeatInterval,
        ElectionTimeoutMin = ElectionTimeoutMin,
        ElectionTimeoutMax = ElectionTimeoutMax,
        ElectionPriority = ElectionPriority,
        MaxAppendEntries = AppendMaxEntries,
        MaxAppendBytes = AppendMaxBytes,
        MaxInflightAppends = MaxInflightAppends,
        MaxInflightBytes = MaxInflightAppendBytes,
        MaxPendingProposals = MaxPendingProposals,
        MaxPendingProposalBytes = MaxPendingProposalBytes,
        MaxPendingReads = MaxPendingReads,
        LeaseReads = LeaseReads,
        ClockDriftBound = ClockDriftBound,
        MaxApplyEntries = ApplyMaxEntries,
        MaxDeferredMessages = MaxDeferredMessages,
        MaxFormat = MaxFormat,
        SnapshotEntries = SnapshotEntries,
        SnapshotBytes = SnapshotBytes,
        SnapshotMaxIntervals = SnapshotMaxIntervals,
        MaxLogBytes = SnapshotMaxLogBytes,
        TrailingEntries = SnapshotTrailingEntries,
        TrailingBytes = SnapshotTrailingBytes,
        SnapshotChunkBytes = SnapshotChunkBytes,
        SnapshotWindowBytes = SnapshotWindowBytes,
    };

    internal Configuration ToFirstConfiguration(ulong recoveryEpoch = 0) => Join
        ? Configuration.Empty
        : new(Members.Select(member => new Member(member.Id, member.Address))) { RecoveryEpoch = recoveryEpoch };

    internal ulong ElectionSeed(Func<ulong> entropy)
    {
        if (RandomSeed is not { } seed) return entropy();
        // FNV-1a of the node's id: nodes with the same seed would otherwise time out together and split votes.
        return Encoding.UTF8.GetBytes(NodeId.Value)
            .Aggregate(14695981039346656037UL, (hash, b) => unchecked((hash ^ b) * 1099511628211UL)) ^ seed;
    }

    /// <exception cref="RaftSettingsException"><c>akka.raft</c> is a value, not a block.</exception>
    internal static Config SectionOf(Config config)
    {
        if (!config.HasPath(Section)) return Config.Empty;
        if (AkkaHocon.Loops(config).FirstOrDefault(loop => loop.Path == Section) is { Path: not null } loop)
            throw Unreadable(loop.Written, AkkaHocon.Misread);
        if (!config.GetValue(Section).IsObject())
            throw Unreadable(AkkaHocon.TextOf(config.GetValue(Section)), $"it must be a block, {Section} {{ ... }}.");

        return config.GetConfig(Section);

        static RaftSettingsException Unreadable(string value, string why) =>
            new("The settings cannot be read. Nothing was started.", [$"{Section} = {value}: {why}"]);
    }
}
