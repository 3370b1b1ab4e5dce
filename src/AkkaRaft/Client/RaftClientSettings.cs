using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Settings;

namespace AkkaRaft;

/// <summary>How a <see cref="RaftClient"/> finds its cluster, and its limits: <c>akka.raft.client</c>.</summary>
/// <remarks>
/// hocon/raft.conf explains each key. In code, write <c>settings with { RequestTimeout = timeout }</c>.
/// </remarks>
public sealed record RaftClientSettings
{
    const string Section = "akka.raft";
    const string ClientSection = Section + ".client";

    /// <summary>The defaults, without cluster id and contact points.</summary>
    public static readonly RaftClientSettings Default = new();

    RaftClientSettings()
    {
    }

    /// <summary>
    /// The cluster's id; required. In HOCON, empty means <c>akka.raft.cluster-id</c>. Nodes of other clusters do not
    /// answer.
    /// </summary>
    public ClusterId ClusterId { get; private init; }

    /// <summary>The group to talk to. In HOCON, empty means <c>akka.raft.group</c>. Default "default".</summary>
    public GroupId GroupId { get; private init; } = new("default");

    /// <summary>
    /// The nodes to ask for the leader. Required without <see cref="Discovery"/>; in HOCON, empty for
    /// <c>akka.raft.members</c>. Name several: a client that knows one node cannot connect while that node is down.
    /// </summary>
    public ImmutableArray<RaftMember> ContactPoints { get; private init; } = [];

    /// <summary>The service in Akka.Discovery that gives further contact points. Default empty: none.</summary>
    public string Discovery { get; init; } = "";

    /// <summary>The name of the nodes' ActorSystem. Empty, the default, for that of the client's own.</summary>
    public string SystemName { get; private init; } = "";

    /// <summary>The timeout of an operation whose caller gives none. Default 5 s.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The most operations in flight, or else <see cref="OverloadedException"/>. Default 20,000.</summary>
    public int MaxPendingRequests { get; init; } = 20_000;

    /// <summary>The limit on the bytes of commands and queries in flight. Default 32 MiB.</summary>
    public long MaxPendingBytes { get; init; } = 32L * 1024 * 1024;

    /// <summary>The most commands or queries in one message. Default 1000.</summary>
    public int MaxBatchRequests { get; init; } = 1000;

    /// <summary>
    /// Serialized bytes of a command or query that travels in fragments, up to 16 MiB. The nodes have a limit too. In
    /// HOCON, 0 for <c>akka.raft.max-payload-size</c>. Default 0: nothing is fragmented.
    /// </summary>
    public int MaxPayloadSize { get; init; }

    /// <summary>
    /// Serialized bytes of a command or query: the group's <c>max-command-size</c>, as this process's HOCON has it.
    /// Default 64 KiB.
    /// </summary>
    public int MaxCommandSize => Nodes.MaxCommandSize;

    /// <summary>The settings of the group's nodes, as far as this process knows them.</summary>
    internal RaftSettings Nodes { get => field ?? RaftSettings.Default; init; }

    /// <summary>Bytes of commands or queries in one message.</summary>
    internal int MaxBatchBytes => Nodes.AppendMaxBytes;

    /// <summary>When a command in a session is retried if a live leader does not answer.</summary>
    /// <remarks>
    /// This time and the next two shrink with a fast group's. They do not grow with a slow one's, because a leader can
    /// be replaced long before its election timeout, and <see cref="RequestTimeout"/> does not grow either.
    /// </remarks>
    internal TimeSpan RetryInterval
    {
        get => field != default ? field : Clamp(Nodes.ElectionTimeoutMax, 120, 1000);
        init;
    }

    /// <summary>While no leader is known, one contact point is asked in each interval.</summary>
    internal TimeSpan LeaderPollInterval => Clamp(Nodes.HeartbeatInterval, 20, 100);

    /// <summary>How long a leader may be silent before other nodes are asked who leads.</summary>
    internal TimeSpan SilenceBeforeProbe => Clamp(Nodes.ElectionTimeoutMin / 2, 40, 300);

    /// <summary>Only tests turn sessions off, to send commands as a client of 0.6 may.</summary>
    internal bool Sessions { get; init; } = true;

    /// <summary>Whether commands run in the order of their calls (<see cref="Client.CommandOrder"/>).</summary>
    internal bool IsOrdered { get; init; }

    // The akka.raft block, which may have settings for another group.
    Config Block { get; init; } = Config.Empty;

    // Values in the HOCON that cannot be read.
    ImmutableArray<string> Unreadable { get; init; } = [];

    /// <summary>Settings that are valid but probably unintended.</summary>
    internal ImmutableArray<string> Warnings { get; private init; } = [];

    // For errors: the name under which the application set a key outside HOCON.
    ImmutableDictionary<string, string> Paths { get; init; } = ImmutableDictionary<string, string>.Empty;

    // Text that Akka's parser misread elsewhere in the configuration, which may explain a missing value.
    ImmutableArray<string> Misread { get; init; } = [];

    /// <summary>Reads <c>akka.raft</c> of the system's configuration.</summary>
    public static RaftClientSettings Create(ActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        return OfSystem(system.Settings.Config, null);
    }

    /// <summary>
    /// Reads an <c>akka.raft</c> block: its <c>client</c>, and for cluster, group and contact points the block itself.
    /// <see cref="Validate"/> reports what cannot be read.
    /// </summary>
    public static RaftClientSettings Create(Config config)
    {
        ArgumentNullException.ThrowIfNull(config);
        return Create(config, null);
    }

    /// <summary>Reads a system's configuration, overridden by values that the application sets in code.</summary>
    internal static RaftClientSettings OfSystem(Config system, GivenSettings? given) =>
        Create(RaftSettings.SectionOf(system), given) with
            { Misread = AkkaHocon.MisreadKeys(system).ToImmutableArray() };

    /// <summary>The settings of a node's own client, which asks that node first.</summary>
    internal static RaftClientSettings OfNode(ActorSystem system, RaftSettings node, string address)
    {
        var configured = Create(system);
        return configured with
        {
            Nodes = node,
            ClusterId = node.ClusterId,
            GroupId = node.GroupId,
            ContactPoints = [new(node.NodeId, address), .. node.Members.Where(member => member.Id != node.NodeId)],
            Discovery = node.Discovery,
            SystemName = system.Name,
            RequestTimeout = node.RequestTimeout ?? configured.RequestTimeout,
            MaxPendingBytes = Math.Max(configured.MaxPendingBytes, node.MaxCommandSize + RaftSettings.EntryOverhead),
            MaxPayloadSize = node.MaxPayloadSize,
        };
    }

    static RaftClientSettings Create(Config config, GivenSettings? given)
    {
        var paths = given?.Paths.ToImmutableDictionary() ?? ImmutableDictionary<string, string>.Empty;
        var outer = new SettingsReader(config, RaftSettings.ReferenceConfig.GetConfig(Section),
            key => $"{Section}.{key}");
        var own = config.GetConfig("client") ?? Config.Empty;
        var read = new SettingsReader(given?.Over(own) ?? own, RaftSettings.ReferenceConfig.GetConfig(ClientSection),
            key => PathOf(key, paths));
        var settings = new RaftClientSettings
        {
            Block = config,
            Paths = paths,
            ClusterId = read.Parsed("cluster-id", ClusterId.Parse,
                outer.Parsed("cluster-id", ClusterId.Parse, Default.ClusterId)),
            GroupId = read.Parsed("group", GroupId.Parse, outer.Parsed("group", GroupId.Parse, Default.GroupId)),
            ContactPoints = [.. read.ParsedList("contact-points", RaftMember.Parse) is { Count: > 0 } points
                ? points
                : outer.ParsedList("members", RaftMember.Parse)],
            Discovery = read.Text("discovery") is { Length: > 0 } service
                ? service
                : outer.Text("discovery"),
            SystemName = read.Text("system-name"),
            RequestTimeout = read.Time("request-timeout"),
            MaxPendingRequests = read.Count("max-pending-requests"),
            MaxPendingBytes = read.LongBytes("max-pending-bytes"),
            MaxBatchRequests = read.Count("max-batch-requests"),
            MaxPayloadSize = read.Bytes(SettingKeys.MaxPayloadSize) is var most and not 0
                ? most
                : outer.Bytes(SettingKeys.MaxPayloadSize),
        };
        read.RefuseUnknownKeys(own, ClientSection);
        return settings with
        {
            Nodes = RaftSettings.OfGroup(config, settings.GroupId),
            Warnings = read.Warnings.Values.ToImmutableArray(),
            Unreadable = [.. outer.Errors.Concat(read.Errors).OrderBy(error => error.Key, StringComparer.Ordinal)
                .Select(error => error.Value)],
        };
    }

    /// <inheritdoc cref="ClusterId"/>
    public RaftClientSettings WithClusterId(ClusterId value) => this with { ClusterId = value };

    /// <inheritdoc cref="GroupId"/>
    public RaftClientSettings WithGroupId(GroupId value) =>
        this with { GroupId = value, Nodes = Block.IsEmpty ? Nodes : RaftSettings.OfGroup(Block, value) };

    /// <inheritdoc cref="ContactPoints"/>
    public RaftClientSettings WithContactPoints(params IEnumerable<RaftMember> value) =>
        this with { ContactPoints = [.. value] };

    /// <inheritdoc cref="SystemName"/>
    public RaftClientSettings WithSystemName(string value) => this with { SystemName = value };

    /// <summary>A one-line summary for logs.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture,
        $"client of group {GroupId} in cluster {ClusterId}: contact points {string.Join(", ", ContactPoints)}; "
        + $"request-timeout {RequestTimeout.TotalMilliseconds} ms, max-pending-requests {MaxPendingRequests}, "
        + $"max-pending-bytes {MaxPendingBytes}, max-command-size {MaxCommandSize}");

    /// <summary>Refuses settings that cannot work.</summary>
    /// <exception cref="RaftSettingsException">Lists all that <see cref="Errors"/> returns.</exception>
    public void Validate()
    {
        var errors = Errors();
        if (errors.Count > 0) throw Refusal(errors);
    }

    /// <summary>All errors, each with its key, its value and the valid values.</summary>
    public IReadOnlyList<string> Errors()
    {
        var errors = Unreadable.ToList();
        CheckIdentity(errors);
        CheckContactPoints(errors);
        CheckLimits(errors);
        if (errors.Count > 0) errors.AddRange(Misread.Except(errors));
        return errors;
    }

    /// <summary>The name of the nodes' ActorSystem, for a client in the given one.</summary>
    internal string SystemNameIn(ActorSystem system) => SystemName.Length > 0 ? SystemName : system.Name;

    internal static RaftSettingsException Refusal(IReadOnlyList<string> errors) =>
        new($"The client refuses to start: {errors.Count} of its settings, or of its system's, cannot be used. "
            + "Nothing was sent.", errors);

    void CheckIdentity(List<string> errors)
    {
        CheckName("cluster-id", ClusterId.Value, text => ClusterId.Parse(text), errors);
        CheckName("group", GroupId.Value, text => GroupId.Parse(text), errors);
        if (SystemName is null || SystemName.Any(c => !char.IsAsciiLetterOrDigit(c) && c is not ('-' or '_')))
            errors.Add(Error("system-name", SystemName,
                "is not a valid ActorSystem name; use only ASCII letters, digits, '-' and '_'"));
    }

    void CheckContactPoints(List<string> errors)
    {
        const string key = "contact-points";
        if (ContactPoints.IsEmpty && Discovery.Length == 0)
            errors.Add(Error(key, "[]", "is empty; name at least one node, as in [\"1=10.0.0.1:4051\"]"));

        foreach (var point in ContactPoints)
        {
            CheckName(key, point.Id.Value, text => NodeId.Parse(text), errors);
            if (!RaftMember.IsAddress(point.Address))
                errors.Add(Error(key, point, "has no address of the form host:port with a port of 1 to 65535"));
        }

        foreach (var twice in ContactPoints.GroupBy(p => p.Id).Where(g => g.Count() > 1))
            errors.Add(Error(key, string.Join(",", twice), $"names node \"{twice.Key}\" more than once"));
    }

    void CheckLimits(List<string> errors)
    {
        if (RequestTimeout < TimeSpan.FromMilliseconds(1) || RequestTimeout > RaftClient.MaxTimeout)
            errors.Add(Error("request-timeout", $"{RequestTimeout.TotalMilliseconds:R}ms",
                $"must lie between 1ms and {RaftClient.MaxTimeout.TotalDays:0}d"));
        AtLeastOne("max-pending-requests", MaxPendingRequests);
        AtLeastOne("max-pending-bytes", MaxPendingBytes);
        AtLeastOne("max-batch-requests", MaxBatchRequests);
        if (Nodes.ErrorOf(SettingKeys.MaxCommandSize) is { } wrongSize) errors.Add(wrongSize);
        if (MaxPayloadSize is < 0 or > RaftSettings.LargestPayload)
            errors.Add(Error(SettingKeys.MaxPayloadSize, MaxPayloadSize, "must be from 0 to 16MiB"));
        if (MaxPendingBytes < MaxCommandSize)
            errors.Add(Error("max-pending-bytes", MaxPendingBytes,
                $"is below max-command-size ({MaxCommandSize}), so that a large command is never sent"));

        void AtLeastOne(string key, long value)
        {
            if (value < 1) errors.Add(Error(key, value, "must be 1 or more"));
        }
    }

    void CheckName(string key, string? value, Action<string> parse, List<string> errors)
    {
        try
        {
            parse(value ?? "");
        }
        catch (FormatException problem)
        {
            errors.Add(Error(key, value, problem.Message));
        }
    }

    static TimeSpan Clamp(TimeSpan time, int leastMilliseconds, int mostMilliseconds) =>
        TimeSpan.FromMilliseconds(Math.Clamp(time.TotalMilliseconds, leastMilliseconds, mostMilliseconds));

    string Error(string key, object? value, string problem) => $"{PathOf(key, Paths)} = {value}: {problem}";

    static string PathOf(string key, ImmutableDictionary<string, string> paths) =>
        paths.GetValueOrDefault(key) ?? $"{ClientSection}.{key}";
}
