using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Settings;
using AkkaRaft.Transport;

namespace AkkaRaft;

/// <summary>One group's settings on one node, from <c>akka.raft</c> in HOCON and <c>With...</c>. Immutable.</summary>
/// <remarks>hocon/raft.conf explains each key. Only <see cref="Validate"/>, which the start of a node calls, refuses
/// wrong values: <c>With...</c> may correct them before.</remarks>
public sealed partial class RaftSettings
{
    internal const string Section = "akka.raft";

    /// <summary>The most bytes that an AppendEntries adds to a single command.</summary>
    internal const int EntryOverhead = 4 * 1024;

    /// <summary>The limit of <see cref="MaxPayloadSize"/>.</summary>
    internal const int LargestPayload = 16 * 1024 * 1024;

    static readonly Lazy<Config> Reference =
        new(() => ConfigurationFactory.FromResource<RaftSettings>("AkkaRaft.reference.conf"));

    ImmutableDictionary<string, string> _unread = ImmutableDictionary<string, string>.Empty;
    ImmutableDictionary<string, string> _warnings = ImmutableDictionary<string, string>.Empty;
    IReadOnlyList<string> _misread = [];
    ImmutableDictionary<string, string> _paths = ImmutableDictionary<string, string>.Empty;

    RaftSettings()
    {
    }

    /// <summary>The whole reference.conf, the fallback of an application's configuration.</summary>
    internal static Config ReferenceConfig => Reference.Value;

    /// <summary>The cluster's name, in every message and data folder. Required.</summary>
    public ClusterId ClusterId { get; private set; }

    /// <summary>The replicated state machine's name. Default <c>default</c>.</summary>
    public GroupId GroupId { get; private set; }

    /// <summary>This node's stable name. Required; with <see cref="AutoJoin"/> the default is the host name.</summary>
    public NodeId NodeId
    {
        get => field.Value is null && AutoJoin ? LocalMember.NodeIdOfHost : field;
        private set;
    }

    /// <summary>All initial members, identical on every node. Required unless <see cref="Join"/>.</summary>
    public IReadOnlyList<RaftMember> Members { get; private set; } = [];

    /// <summary>Whether the node waits until <c>RaftClient.AddMember</c> adds it to a group. Default false.</summary>
    public bool Join { get; private set; }

    /// <summary>
    /// Whether all nodes have one configuration: <see cref="Members"/> are three or more initial members, which
    /// bootstrap the cluster once, and any empty node joins it by itself. Default false.
    /// </summary>
    public bool AutoJoin { get; private set; }

    /// <summary>
    /// How long a member must be unreachable before a new storage of its name replaces it. Default 10 s.
    /// </summary>
    public TimeSpan ReplaceAfter { get; private set; }

    /// <summary>The service in Akka.Discovery that gives further addresses of nodes. Default empty: none.</summary>
    public string Discovery { get; private set; } = "";

    /// <summary>This node's folder for its journals. Required without <see cref="JournalPluginId"/>.</summary>
    public string DataDir { get; private set; } = "";

    /// <summary>The time between a leader's heartbeats. Default 100 ms.</summary>
    public TimeSpan HeartbeatInterval { get; private set; }

    /// <summary>The shortest election timeout; at least 4 × <see cref="HeartbeatInterval"/>. Default 600 ms.</summary>
    public TimeSpan ElectionTimeoutMin { get; private set; }

    /// <summary>The longest election timeout, from 1.5 × <see cref="ElectionTimeoutMin"/>. Default 1.2 s.</summary>
    public TimeSpan ElectionTimeoutMax { get; private set; }

    /// <summary>The node's clock tick: 10 ms to half of <see cref="HeartbeatInterval"/>. Default 25 ms.</summary>
    public TimeSpan TickInterval { get; private set; }

    /// <summary>A group without work for so long exchanges no heartbeats of its own. Default 1 s.</summary>
    public TimeSpan RestAfter { get; private set; }

    /// <summary>How often the node verifies the checksums of its data in the data folder. Default 1 h.</summary>
    public TimeSpan ScrubInterval { get; private set; }

    /// <summary>What follows when a command handler of a machine with fields throws. Default: it stops.</summary>
    public RaftHandlerError OnHandlerError { get; private set; }

    /// <summary>Where this node keeps the state machine's tables. Default: in memory.</summary>
    public RaftTableStore TableStore { get; private set; }

    /// <summary>
    /// A state machine whose handler has not returned for so long is reported as stalled. A leader hands over after
    /// twice this time. Default 5 s.
    /// </summary>
    public TimeSpan StallTimeout { get; private set; }

    /// <summary>Whether the replicas compare their states in the background. Default: for tables.</summary>
    public RaftStateCheckMode StateCheck { get; private set; }

    /// <summary>The shortest time between two background checks. Default 10 s.</summary>
    public TimeSpan StateCheckInterval { get; private set; }

    /// <summary>
    /// The number of undelivered outbox messages at which the leader refuses commands. Default 100,000.
    /// </summary>
    public int OutboxMaxMessages { get; private set; }

    /// <summary>The same limit in bytes. Default 64 MiB.</summary>
    public long OutboxMaxBytes { get; private set; }

    /// <summary>How many handlers of each outbox run at a time; 0 pauses delivery. Default 16.</summary>
    public int OutboxMaxConcurrent { get; private set; }

    /// <summary>The time limit of one delivery attempt. Default 30 s.</summary>
    public TimeSpan OutboxTimeout { get; private set; }

    /// <summary>After so many failed attempts a message is kept for an operator. Default 20.</summary>
    public int OutboxMaxAttempts { get; private set; }

    /// <summary>The delay before the first retry; it doubles each time. Default 1 s.</summary>
    public TimeSpan OutboxBackoffMin { get; private set; }

    /// <summary>The longest delay between two attempts. Default 5 minutes.</summary>
    public TimeSpan OutboxBackoffMax { get; private set; }

    /// <summary>How many changes each feed retains. Default 1,000,000.</summary>
    public int FeedMaxChanges { get; private set; }

    /// <summary>How many bytes of changes each feed retains. Default 64 MiB.</summary>
    public long FeedMaxBytes { get; private set; }

    /// <summary>How long each feed retains a change, by the group clock. Default 7 days.</summary>
    public TimeSpan FeedMaxAge { get; private set; }

    /// <summary>
    /// The most bytes of a serialized command, query or answer that travels in fragments: up to 16 MiB. Default 0: none
    /// does.
    /// </summary>
    public int MaxPayloadSize { get; private set; }

    /// <summary>The most bytes of a serialized command or query. Default 64 KiB.</summary>
    public int MaxCommandSize { get; private set; }

    /// <summary>The most bytes of a command or query, in fragments or not.</summary>
    internal int LargestRequest => Math.Max(MaxCommandSize, MaxPayloadSize);

    /// <summary>The most entries in one AppendEntries. Default 1000.</summary>
    public int AppendMaxEntries { get; private set; }

    /// <summary>The most bytes of entries in one AppendEntries. Default 72 KiB.</summary>
    /// <remarks>At least <see cref="MaxCommandSize"/> + 4 KiB.</remarks>
    public int AppendMaxBytes { get; private set; }

    /// <summary>The most unanswered AppendEntries to one follower. Default 64.</summary>
    public int MaxInflightAppends { get; private set; }

    /// <summary>The most unanswered bytes to one follower, from <see cref="AppendMaxBytes"/>. Default 2 MiB.</summary>
    public int MaxInflightAppendBytes { get; private set; }

    /// <summary>The most proposals without an answer. Default 20,000.</summary>
    public int MaxPendingProposals { get; private set; }

    /// <summary>The most bytes of proposals without an answer. Default 32 MiB.</summary>
    /// <remarks>At least <see cref="MaxCommandSize"/> + 4 KiB.</remarks>
    public long MaxPendingProposalBytes { get; private set; }

    /// <summary>The most waiting reads. Default 20,000.</summary>
    public int MaxPendingReads { get; private set; }

    /// <summary>The most bytes of unconfirmed answers to all clients. Default 64 MiB.</summary>
    public long MaxInflightAnswerBytes { get; private set; }

    /// <summary>Whether this leader answers <see cref="ReadConsistency.Lease"/> by its lease. Default false.</summary>
    public bool LeaseReads { get; private set; }

    /// <summary>How much faster one node's clock may run than another's: 0.001 to 1. Default 0.1.</summary>
    /// <remarks>A lease lasts <see cref="ElectionTimeoutMin"/> / (1 + this).</remarks>
    public double ClockDriftBound { get; private set; }

    /// <summary>The most entries that the state machine gets at a time. Default 4096.</summary>
    public int ApplyMaxEntries { get; private set; }

    /// <summary>The most messages of peers that wait for a durable term. Default 256.</summary>
    public int MaxDeferredMessages { get; private set; }

    /// <summary>The newest format that the group may use. Default 5, the newest.</summary>
    public int MaxFormat { get; private set; }

    /// <summary>The most requests that wait for the next batch. Default 20,000.</summary>
    public int MaxBufferedRequests { get; private set; }

    /// <summary>How long a peer is unreachable before the node logs its address. Default 10 s.</summary>
    public TimeSpan PeerUnreachableWarningAfter { get; private set; }

    /// <summary>The interval between handshakes with an unreachable peer. Default 1 s.</summary>
    public TimeSpan GreetingInterval { get; private set; }

    /// <summary>0 to 100: the eligible node with the highest value starts an election first. Default 50.</summary>
    public int ElectionPriority { get; private set; }

    /// <summary>Whether a stopping leader first transfers its leadership. Default true.</summary>
    public bool TransferOnStop { get; private set; }

    /// <summary>For tests: limits the log journal's bytes of entries per second. Default 0, no limit.</summary>
    public long TestingJournalBytesPerSecond { get; private set; }

    /// <summary>The longest wait of a stopping node for its journals. Default 3 s.</summary>
    public TimeSpan StopTimeout { get; private set; }

    /// <summary>Assembly-qualified names of further payload types (<see cref="PayloadTypes"/>). Default none.</summary>
    public IReadOnlyList<string> PayloadTypeNames { get; private set; } = [];

    /// <summary>The seed of the election timeouts, for repeatable runs. Default null: a random one.</summary>
    public ulong? RandomSeed { get; private set; }

    /// <summary>The file for protocol events (docs/trace.md). Default empty: none.</summary>
    public string TraceFile { get; private set; } = "";

    /// <summary>The lifetime of an idle client session, in log time; at least 1 s. Default 10 minutes.</summary>
    /// <remarks>A session keeps the value of the leader that opened it.</remarks>
    public TimeSpan SessionTimeout { get; private set; }

    /// <summary>The most client sessions of the group. Default 10,000.</summary>
    public int MaxSessions { get; private set; }

    /// <summary>The most unanswered commands of a session. Default 4096.</summary>
    public int MaxSessionResults { get; private set; }

    /// <summary>The most bytes of results that a session keeps for retries. Default 256 KiB.</summary>
    public int MaxSessionResultBytes { get; private set; }

    /// <summary>
    /// The Akka.Persistence journal plug-in. Default empty: <see cref="JournalStore"/> in <see cref="DataDir"/>.
    /// </summary>
    public string JournalPluginId { get; private set; } = "";

    /// <summary>
    /// How a node without data begins to keep it in <see cref="DataDir"/>. Default <see cref="RaftJournalStore.Log"/>.
    /// </summary>
    public RaftJournalStore JournalStore { get; private set; }

    /// <summary>For tests: allows Akka's in-memory journal, which loses acknowledged writes. Default false.</summary>
    public bool AllowInMemoryJournal { get; private set; }

    /// <summary>The most entry bytes in a journal event, from <see cref="AppendMaxBytes"/>. Default 1 MiB.</summary>
    public int JournalMaxEventBytes { get; private set; }

    /// <summary>The wait after a journal failure; each further one doubles it. Default 200 ms.</summary>
    public TimeSpan JournalRestartBackoffMin { get; private set; }

    /// <summary>The longest wait after a journal failure. Default 5 s.</summary>
    public TimeSpan JournalRestartBackoffMax { get; private set; }

    /// <summary>The most restarts of the journals in a row; the next failure stops the node.</summary>
    /// <remarks>Default <see cref="int.MaxValue"/>: no limit.</remarks>
    public int JournalMaxRestarts { get; private set; }

    /// <summary>The time without journal failures that resets their count. Default 60 s.</summary>
    public TimeSpan JournalHealthyAfter { get; private set; }

    /// <summary>The Akka.Persistence snapshot-store plug-in. Default empty.</summary>
    /// <remarks>If <see cref="JournalPluginId"/> is empty too, snapshots are in <see cref="DataDir"/>.</remarks>
    public string SnapshotPluginId { get; private set; } = "";

    /// <summary>The most applied entries between snapshots. Default 100,000.</summary>
    /// <remarks>Each time the node draws a share of it, from half to all.</remarks>
    public int SnapshotEntries { get; private set; }

    /// <summary>The most bytes of applied entries between snapshots. Default 64 MiB.</summary>
    /// <remarks>See <see cref="SnapshotEntries"/>.</remarks>
    public long SnapshotBytes { get; private set; }

    /// <summary>
    /// After a snapshot of more than 16 MiB, the next waits until the log is one to two times as large, but for at
    /// most this many intervals. Default 12.
    /// </summary>
    public int SnapshotMaxIntervals { get; private set; }

    /// <summary>The entries that compaction leaves in the log, for slow followers. Default 10,000.</summary>
    public int SnapshotTrailingEntries { get; private set; }

    /// <summary>The most bytes that compaction leaves in the log. Default 64 MiB.</summary>
    public long SnapshotTrailingBytes { get; private set; }

    /// <summary>A snapshot's bytes in one message to a follower. Default 64 KiB.</summary>
    public int SnapshotChunkBytes { get; private set; }

    /// <summary>The most unconfirmed bytes of a snapshot to one follower. Default 2 MiB.</summary>
    /// <remarks>At least <see cref="SnapshotChunkBytes"/>.</remarks>
    public int SnapshotWindowBytes { get; private set; }

    /// <summary>A snapshot's bytes in one row of the store. Default 1 MiB.</summary>
    public int SnapshotStoreChunkBytes { get; private set; }

    /// <summary>The most bytes per second that a new snapshot writes. Default 16 MiB.</summary>
    public long SnapshotWriteRate { get; private set; }

    /// <summary>This node in <see cref="Members"/>, or null.</summary>
    public RaftMember? Self => Members.FirstOrDefault(member => member.Id == NodeId);

    /// <summary>The settings of the group that <c>akka.raft.group</c> names.</summary>
    /// <param name="system">Keys that its <c>akka.raft</c> lacks have their defaults.</param>
    public static RaftSettings Create(ActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        return Of(system.Settings.Config, null);
    }

    /// <summary>The settings of one group: <c>akka.raft.groups.GROUP</c> over <c>akka.raft</c>.</summary>
    /// <param name="system">Keys that its <c>akka.raft</c> lacks have their defaults.</param>
    /// <param name="group">The group's name; needs no block of its own.</param>
    public static RaftSettings Create(ActorSystem system, string group)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentException.ThrowIfNullOrEmpty(group);
        return Of(system.Settings.Config, group);
    }

    /// <summary>The settings of a block of HOCON.</summary>
    /// <param name="config">The <c>akka.raft</c> block itself; missing keys have their defaults.</param>
    /// <exception cref="ConfigurationException">The block is null or empty.</exception>
    public static RaftSettings Create(Config config)
    {
        if (config is null || config.IsEmpty) throw ConfigurationException.NullOrEmptyConfig<RaftSettings>(Section);
        return Read(config, null);
    }

    /// <summary>The settings of one group, with values that the application gives elsewhere than in HOCON.</summary>
    /// <param name="system">Keys that neither has get their defaults.</param>
    /// <param name="group">Null for the group that <c>akka.raft.group</c> names.</param>
    /// <param name="given">They stand over HOCON's.</param>
    internal static RaftSettings Create(Config system, string? group, GivenSettings? given) =>
        Of(system, group, given);

    /// <summary>Refuses settings that cannot work.</summary>
    /// <exception cref="RaftSettingsException">Lists all errors, as <see cref="Errors"/> does.</exception>
    public void Validate()
    {
        var errors = Errors();
        if (errors.Count > 0)
            throw new RaftSettingsException(
                $"{Refusal} {errors.Count} of its settings cannot be used. Nothing was started.", errors);
    }

    /// <summary>All errors, each with key, value and what would be right.</summary>
    public IReadOnlyList<string> Errors() =>
        new SettingsRules(this, _unread).Check() is { Count: > 0 } errors
        ? [.. errors, .. _misread.Except(errors)]
        : [];

    internal IEnumerable<string> Warnings => _warnings.Values;

    internal string Refusal =>
        NodeId.Value is { } node
        ? $"Node \"{node}\" of group \"{GroupId}\" refuses to start:"
        : "A node refuses to start:";

    /// <summary>Where the user sets a key: in HOCON, in the group's block, or where an application has it.</summary>
    internal string PathOf(string key) => _paths.GetValueOrDefault(key) ?? $"{Section}.{key}";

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
        TrailingEntries = SnapshotTrailingEntries,
        TrailingBytes = SnapshotTrailingBytes,
        SnapshotChunkBytes = SnapshotChunkBytes,
        SnapshotWindowBytes = SnapshotWindowBytes,
    };

    internal Configuration ToFirstConfiguration(ulong recoveryMark = 0) =>
        new(Members.Select(member => new Member(member.Id, member.Address))) { RecoveryEpoch = recoveryMark };

    internal ulong ElectionSeed(Func<ulong> entropy)
    {
        if (RandomSeed is not { } seed) return entropy();
        // FNV-1a of the node's id: nodes with the same seed would otherwise wait alike and split every vote.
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

    static RaftSettings Of(Config system, string? group, GivenSettings? given = null)
    {
        var settings = Read(SectionOf(system), group, given);
        settings._misread = ConfigWarnings.Misread(system);
        return settings;
    }
}
