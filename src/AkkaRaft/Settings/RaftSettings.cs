using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Settings;

namespace AkkaRaft;

/// <summary>One group's settings on one node, from <c>akka.raft</c> in HOCON. Immutable.</summary>
/// <remarks>hocon/raft.conf explains each key. Invalid values are rejected only by <see cref="Validate"/>, which runs
/// when a node starts, so <see cref="With(string)"/> can still correct them.</remarks>
public sealed class RaftSettings
{
    internal const string Section = "akka.raft";

    /// <summary>The most bytes that an AppendEntries adds to a single command.</summary>
    internal const int EntryOverhead = 4 * 1024;

    /// <summary>The allowance for paths, manifests and headers in each frame of Akka.Remote.</summary>
    internal const int FrameOverhead = 8 * 1024;

    /// <summary>The limit of <see cref="MaxPayloadSize"/>.</summary>
    internal const int LargestPayload = 16 * 1024 * 1024;

    static readonly Lazy<Config> Reference =
        new(() => ConfigurationFactory.FromResource<RaftSettings>("AkkaRaft.reference.conf"));

    readonly SettingValues _values;
    readonly IReadOnlyList<string> _misread;
    readonly InternalSettings _internal;

    RaftSettings(SettingValues values, IReadOnlyList<string> misread, InternalSettings? others = null) =>
        (_values, _misread, _internal) = (values, misread, others ?? new InternalSettings());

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

    /// <summary>
    /// How long a member must be unreachable before a node with its id and a new disk replaces it. Default 10 s.
    /// </summary>
    public TimeSpan ReplaceAfter => Get(SettingKeys.ReplaceAfter);

    /// <summary>The service in Akka.Discovery that gives further addresses of nodes. Default empty: none.</summary>
    public string Discovery => Get(SettingKeys.Discovery);

    /// <summary>This node's folder for its journals. Required without <see cref="JournalPluginId"/>.</summary>
    public string DataDir => Get(SettingKeys.DataDir);

    /// <inheritdoc cref="DataDir" />
    public RaftSettings WithDataDir(string value) => With(SettingKeys.DataDir, value);

    /// <summary>The time between a leader's heartbeats; at least 20 ms. Default 100 ms.</summary>
    public TimeSpan HeartbeatInterval => Get(SettingKeys.HeartbeatInterval);

    /// <summary>The shortest election timeout; at least 4 × <see cref="HeartbeatInterval"/>. Default 600 ms.</summary>
    public TimeSpan ElectionTimeoutMin => Get(SettingKeys.ElectionTimeoutMin);

    /// <summary>The longest election timeout, from 1.5 × <see cref="ElectionTimeoutMin"/>. Default 1.2 s.</summary>
    public TimeSpan ElectionTimeoutMax => Get(SettingKeys.ElectionTimeoutMax);

    /// <summary>How long a group must be idle before it quiesces and stops its heartbeats. Default 1 s.</summary>
    public TimeSpan RestAfter => Get(SettingKeys.RestAfter);

    /// <summary>
    /// Whether a leader hands over to a voter with a higher <see cref="ElectionPriority"/>, or to one whose process
    /// leads fewer groups. Default true.
    /// </summary>
    public bool Rebalance => Get(SettingKeys.Rebalance);

    /// <summary>How long a voter must be healthy before <see cref="Rebalance"/> lets it lead. Default 30 s.</summary>
    public TimeSpan RebalanceAfter => Get(SettingKeys.RebalanceAfter);

    /// <summary>How often the node verifies the checksums of its data in the data folder. Default 1 h.</summary>
    public TimeSpan ScrubInterval => Get(SettingKeys.ScrubInterval);

    /// <summary>What happens when a command handler throws and the state is not in tables. Default: stop.</summary>
    public RaftHandlerError OnHandlerError => Get(SettingKeys.OnHandlerError);

    /// <summary>Where this node keeps the state machine's tables. Default: in memory.</summary>
    public RaftTableStore TableStore => Get(SettingKeys.TableStore);

    /// <summary>
    /// A state machine whose handler has not returned for this long is reported as stalled. After twice this time a
    /// leader stops a transactional handler, and transfers leadership if it cannot. Default 5 s.
    /// </summary>
    public TimeSpan StallTimeout => Get(SettingKeys.StallTimeout);

    /// <summary>
    /// How long a leader may run the steps of a migration before it transfers leadership. Default 10
    /// minutes.
    /// </summary>
    public TimeSpan MigrationTimeout => Get(SettingKeys.MigrationTimeout);

    /// <summary>Whether the replicas compare their states in the background. Default: for tables.</summary>
    public RaftStateCheckMode StateCheck => Get(SettingKeys.StateCheck);

    /// <summary>The shortest time between two background checks. Default 10 s.</summary>
    public TimeSpan StateCheckInterval => Get(SettingKeys.StateCheckInterval);

    /// <summary>
    /// The number of undelivered outbox messages at which commands that send are refused. Default 100,000.
    /// </summary>
    public int OutboxMaxMessages => Get(SettingKeys.OutboxMaxMessages);

    /// <summary>The bytes of undelivered messages at which commands that send are refused. Default 64 MiB.</summary>
    public long OutboxMaxBytes => Get(SettingKeys.OutboxMaxBytes);

    /// <summary>How long an idempotency key and its result are kept, by the group clock. Default 24 h.</summary>
    public TimeSpan IdempotencyRetention => Get(SettingKeys.IdempotencyRetention);

    /// <summary>
    /// The bytes of idempotency keys and results at which new keys are refused. The default, which 0 selects, is
    /// 256 MiB for tables in memory and 16 GiB for tables on disk.
    /// </summary>
    public long IdempotencyMaxBytes => Get(SettingKeys.IdempotencyMaxBytes) is not 0 and var given ? given
        : TableStore == RaftTableStore.Disk ? 16L << 30 : 256L << 20;

    /// <summary>
    /// How many handlers of each outbox run at a time; 0 pauses delivery. Default 64, and 1,024 for an outbox that is
    /// delivered to an actor.
    /// </summary>
    public int OutboxMaxConcurrent => Get(SettingKeys.OutboxMaxConcurrent) ?? 64;

    /// <summary>The time limit of one delivery attempt. Default 30 s.</summary>
    public TimeSpan OutboxTimeout => Get(SettingKeys.OutboxTimeout);

    /// <summary>After this many failed attempts a message is kept for an operator. Default 20.</summary>
    public int OutboxMaxAttempts => Get(SettingKeys.OutboxMaxAttempts);

    /// <summary>The delay before the first retry; it doubles each time. Default 1 s.</summary>
    public TimeSpan OutboxBackoffMin => Get(SettingKeys.OutboxBackoffMin);

    /// <summary>The longest delay between two attempts. Default 5 minutes.</summary>
    public TimeSpan OutboxBackoffMax => Get(SettingKeys.OutboxBackoffMax);

    /// <summary>How many changes each feed retains. Default 1,000,000.</summary>
    public int FeedMaxChanges => Get(SettingKeys.FeedMaxChanges);

    /// <summary>How many bytes of changes each feed retains. Default 64 MiB.</summary>
    public long FeedMaxBytes => Get(SettingKeys.FeedMaxBytes);

    /// <summary>How long each feed retains a change, by the group clock. Default 7 days.</summary>
    public TimeSpan FeedMaxAge => Get(SettingKeys.FeedMaxAge);

    /// <summary>
    /// The most bytes of a serialized command, query or answer that is sent in fragments, up to 16 MiB. Default 0:
    /// commands and queries are not fragmented. Answers and results may always have 2 MiB.
    /// </summary>
    public int MaxPayloadSize => Get(SettingKeys.MaxPayloadSize);

    /// <summary>The most bytes of a serialized command or query. Default 64 KiB.</summary>
    public int MaxCommandSize => Get(SettingKeys.MaxCommandSize);

    /// <summary>The most entries in one AppendEntries. Default 1000.</summary>
    public int AppendMaxEntries => Get(SettingKeys.AppendMaxEntries);

    /// <summary>The most unanswered AppendEntries to one follower. Default 64.</summary>
    public int MaxInflightAppends => Get(SettingKeys.MaxInflightAppends);

    /// <summary>The most unanswered bytes to one follower. Default 2 MiB.</summary>
    /// <remarks>At least <see cref="MaxCommandSize"/> + 4 KiB.</remarks>
    public int MaxInflightAppendBytes => Get(SettingKeys.MaxInflightAppendBytes);

    /// <summary>The most proposals without an answer. Default 20,000.</summary>
    public int MaxPendingProposals => Get(SettingKeys.MaxPendingProposals);

    /// <summary>The most bytes of proposals without an answer. Default 32 MiB.</summary>
    /// <remarks>At least <see cref="MaxCommandSize"/> + 4 KiB.</remarks>
    public long MaxPendingProposalBytes => Get(SettingKeys.MaxPendingProposalBytes);

    /// <summary>The most waiting reads. Default 20,000.</summary>
    public int MaxPendingReads => Get(SettingKeys.MaxPendingReads);

    /// <summary>The most bytes of unconfirmed answers to all clients. Default 64 MiB.</summary>
    public long MaxInflightAnswerBytes => Get(SettingKeys.MaxInflightAnswerBytes);

    /// <summary>Whether this leader answers <see cref="ReadConsistency.Lease"/> by its lease. Default false.</summary>
    public bool LeaseReads => Get(SettingKeys.LeaseReads);

    /// <summary>How much faster one node's clock may run than another's: 0.001 to 1. Default 0.1.</summary>
    /// <remarks>A lease lasts <see cref="ElectionTimeoutMin"/> / (1 + this).</remarks>
    public double ClockDriftBound => Get(SettingKeys.ClockDriftBound);

    /// <summary>The most entries that the state machine gets at a time. Default 4096.</summary>
    public int ApplyMaxEntries => Get(SettingKeys.ApplyMaxEntries);

    /// <summary>The most peer messages queued while a new term is being persisted. Default 256.</summary>
    public int MaxDeferredMessages => Get(SettingKeys.MaxDeferredMessages);

    /// <summary>The newest data format version that the group may switch to; at least 7. Default 8.</summary>
    public int MaxFormat => Get(SettingKeys.MaxFormat);

    /// <summary>The most requests that wait for the next batch. Default 20,000.</summary>
    public int MaxBufferedRequests => Get(SettingKeys.MaxBufferedRequests);

    /// <summary>0 to 100: the eligible node with the highest value starts an election first. Default 50.</summary>
    public int ElectionPriority => Get(SettingKeys.ElectionPriority);

    /// <summary>The longest wait of a stopping node for its journals. Default 3 s.</summary>
    public TimeSpan StopTimeout => Get(SettingKeys.StopTimeout);

    /// <summary>Assembly-qualified names of further payload types (<see cref="PayloadTypes"/>). Default none.</summary>
    public IReadOnlyList<string> PayloadTypeNames => Get(SettingKeys.PayloadTypeNames);

    /// <summary>The file for protocol events (docs/internals/trace.md). Default empty: none.</summary>
    public string TraceFile => Get(SettingKeys.TraceFile);

    /// <summary>The lifetime of an idle client session, in log time; at least 1 s. Default 10 minutes.</summary>
    /// <remarks>A session keeps the value of the leader that opened it.</remarks>
    public TimeSpan SessionTimeout => Get(SettingKeys.SessionTimeout);

    /// <summary>The most client sessions of the group. Default 10,000.</summary>
    public int MaxSessions => Get(SettingKeys.MaxSessions);

    /// <summary>The most unanswered commands of a session. Default 4096.</summary>
    public int MaxSessionResults => Get(SettingKeys.MaxSessionResults);

    /// <summary>The most bytes of results that a session keeps for retries. Default 4 MiB.</summary>
    public int MaxSessionResultBytes => Get(SettingKeys.MaxSessionResultBytes);

    /// <summary>
    /// The Akka.Persistence journal plug-in. Default empty: the write-ahead log in <see cref="DataDir"/>.
    /// </summary>
    public string JournalPluginId => Get(SettingKeys.JournalPluginId);

    /// <summary>The wait after a journal failure; each further one doubles it. Default 200 ms.</summary>
    public TimeSpan JournalRestartBackoffMin => Get(SettingKeys.JournalRestartBackoffMin);

    /// <summary>The longest wait after a journal failure. Default 5 s.</summary>
    public TimeSpan JournalRestartBackoffMax => Get(SettingKeys.JournalRestartBackoffMax);

    /// <summary>The most restarts of the journals in a row; the next failure stops the node.</summary>
    /// <remarks>Default <see cref="int.MaxValue"/>: no limit.</remarks>
    public int JournalMaxRestarts => Get(SettingKeys.JournalMaxRestarts);

    /// <summary>The time without journal failures that resets their count. Default 60 s.</summary>
    public TimeSpan JournalHealthyAfter => Get(SettingKeys.JournalHealthyAfter);

    /// <summary>The Akka.Persistence snapshot-store plug-in. Default empty.</summary>
    /// <remarks>If <see cref="JournalPluginId"/> is empty too, snapshots are in <see cref="DataDir"/>.</remarks>
    public string SnapshotPluginId => Get(SettingKeys.SnapshotPluginId);

    /// <summary>The most applied entries between snapshots. Default 100,000.</summary>
    /// <remarks>Each interval is randomized to between half and all of this value.</remarks>
    public int SnapshotEntries => Get(SettingKeys.SnapshotEntries);

    /// <summary>The most bytes of applied entries between snapshots. Default 64 MiB.</summary>
    /// <remarks>See <see cref="SnapshotEntries"/>.</remarks>
    public long SnapshotBytes => Get(SettingKeys.SnapshotBytes);

    /// <summary>
    /// After a snapshot of more than 16 MiB, the next waits until the log is one to two times as large, but for at
    /// most this many intervals. Default 12.
    /// </summary>
    public int SnapshotMaxIntervals => Get(SettingKeys.SnapshotMaxIntervals);

    /// <summary>
    /// The most log that a node keeps in memory. Default 0, which means 768 MiB, or more if other settings need it.
    /// </summary>
    public long SnapshotMaxLogBytes => Get(SettingKeys.SnapshotMaxLogBytes);

    /// <summary>The entries that compaction leaves in the log, for slow followers. Default 10,000.</summary>
    public int SnapshotTrailingEntries => Get(SettingKeys.SnapshotTrailingEntries);

    /// <summary>The most bytes that compaction leaves in the log. Default 64 MiB.</summary>
    public long SnapshotTrailingBytes => Get(SettingKeys.SnapshotTrailingBytes);

    /// <summary>The most unconfirmed bytes of a snapshot to one follower. Default 2 MiB.</summary>
    public int SnapshotWindowBytes => Get(SettingKeys.SnapshotWindowBytes);

    /// <summary>The bytes per second that a new snapshot writes, unless the log outruns it. Default 16 MiB.</summary>
    public long SnapshotWriteRate => Get(SettingKeys.SnapshotWriteRate);

    /// <summary>This node in <see cref="Members"/>, or null.</summary>
    public RaftMember? Self => Members.FirstOrDefault(member => member.Id == NodeId);

    /// <summary>The most bytes of a command or query, in fragments or not.</summary>
    internal int LargestRequest => Math.Max(MaxCommandSize, MaxPayloadSize);

    /// <summary>The limit of an answer or result. Its minimum holds 1 MiB of data with the overhead of JSON.</summary>
    internal int LargestAnswer => Math.Max(2 << 20, Math.Max(AppendMaxBytes, MaxPayloadSize));

    /// <summary>The most bytes of entries, requests or replies in one message. The largest command fits.</summary>
    /// <remarks>
    /// A larger frame does not raise it. From about 84,000 bytes, .NET puts each copy of a message on the large object
    /// heap, which causes a full GC every few hundred messages.
    /// </remarks>
    internal int AppendMaxBytes => _internal.AppendMaxBytes ?? int.CreateSaturating(Math.Max(
        (long)MaxCommandSize + EntryOverhead, Math.Min(FittedToFrame(72 * 1024), MaxInflightAppendBytes)));

    /// <summary>The size of one part of a large command or transaction in the log.</summary>
    internal int FragmentBytes => Math.Clamp(AppendMaxBytes - EntryOverhead, 2048, 64 * 1024);

    /// <summary>The most bytes of entries in one journal event, which holds the largest entry.</summary>
    internal int JournalMaxEventBytes => Math.Max(1024 * 1024, AppendMaxBytes);

    /// <summary>A snapshot's bytes in one message.</summary>
    internal int SnapshotChunkBytes =>
        _internal.SnapshotChunkBytes ?? Math.Min(FittedToFrame(64 * 1024), SnapshotWindowBytes);

    /// <inheritdoc cref="InternalSettings.SnapshotStoreChunkBytes" />
    internal int SnapshotStoreChunkBytes => _internal.SnapshotStoreChunkBytes;

    /// <summary>How often the node checks its timeouts. Akka's scheduler has no finer resolution than 10 ms.</summary>
    internal TimeSpan TickInterval => _internal.TickInterval
        ?? TimeSpan.FromMilliseconds(Math.Clamp(HeartbeatInterval.TotalMilliseconds / 4, 10, 25));

    /// <inheritdoc cref="InternalSettings.GreetingInterval" />
    internal TimeSpan GreetingInterval => _internal.GreetingInterval;

    /// <inheritdoc cref="InternalSettings.MaxReadSets" />
    internal int MaxReadSets => _internal.MaxReadSets;

    /// <inheritdoc cref="InternalSettings.IndexSliceEntries" />
    internal int IndexSliceEntries => _internal.IndexSliceEntries;

    /// <summary>A running peer is heard within this time, even after an election and a lost handshake.</summary>
    internal TimeSpan LongestSilence => ElectionTimeoutMax + (2 * GreetingInterval);

    /// <summary>How long a peer is unreachable before the node logs its address. A restart takes less.</summary>
    internal TimeSpan PeerUnreachableWarningAfter =>
        TimeSpan.FromSeconds(Math.Max(10, 10 * HeartbeatInterval.TotalSeconds));

    /// <inheritdoc cref="InternalSettings.AllowInMemoryJournal" />
    internal bool AllowInMemoryJournal => _internal.AllowInMemoryJournal;

    /// <inheritdoc cref="InternalSettings.RequestTimeout" />
    internal TimeSpan? RequestTimeout => _internal.RequestTimeout;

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

    /// <summary>The settings of one group in an <c>akka.raft</c> block, which may be empty.</summary>
    internal static RaftSettings OfGroup(Config section, GroupId group) =>
        new(SettingValues.Read(section, group.Value, null), []);

    /// <summary>A copy with other values for any settings: <c>With("max-payload-size = 4MiB")</c>.</summary>
    /// <param name="hocon">Keys and values, as in the block <c>akka.raft</c>.</param>
    /// <exception cref="HoconFileException">The text is not valid HOCON.</exception>
    /// <exception cref="RaftSettingsException">A key is unknown, or a value has the wrong form.</exception>
    public RaftSettings With(string hocon) => new(_values.With(HoconFile.Parse(hocon)), _misread, _internal);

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

    /// <summary>The error of a value that is unreadable or outside its bounds, or null.</summary>
    internal string? ErrorOf(SettingKey setting) => _values.Unreadable.GetValueOrDefault(setting)
        ?? (setting.Check(ValueOf(setting)) is { } error ? $"{PathOf(setting)} = {error}" : null);

    internal RaftSettings With<T>(SettingKey<T> setting, T value) =>
        new(_values.With(setting, value), _misread, _internal);

    internal RaftSettings WithInternal(Func<InternalSettings, InternalSettings> change) =>
        new(_values, _misread, change(_internal));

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

    int FittedToFrame(int bytes) => (int)Math.Clamp(_internal.FrameBytes - FrameOverhead, 1, bytes);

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
