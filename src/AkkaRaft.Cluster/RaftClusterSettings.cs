using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Settings;
using static AkkaRaft.Settings.SettingText;

namespace AkkaRaft.Cluster;

/// <summary>
/// How the members of Akka.Cluster map to a group's nodes: <c>akka.raft.cluster</c> in HOCON. Immutable.
/// hocon/cluster.conf explains each key. In code, write <c>settings with { Autopilot = true }</c>.
/// </summary>
public sealed record RaftClusterSettings
{
    internal const string Section = "akka.raft.cluster";

    static readonly TimeSpan ShortestInterval = TimeSpan.FromMilliseconds(100);

    // The limit of Akka's and .NET's timers.
    static readonly TimeSpan LongestTime = TimeSpan.FromDays(1);

    static readonly Lazy<Config> Reference =
        new(() => ConfigurationFactory.FromResource<RaftClusterSettings>("AkkaRaft.Cluster.reference.conf"));

    ImmutableDictionary<string, string> _unread = ImmutableDictionary<string, string>.Empty;

    ImmutableDictionary<string, string> _warnings = ImmutableDictionary<string, string>.Empty;

    RaftClusterSettings(SettingsReader reader)
    {
        Role = reader.Text("role");
        NodeRolePrefix = reader.Text("node-role-prefix");
        LearnerRole = reader.Text("learner-role");
        Autopilot = reader.Switch("autopilot.enabled");
        Interval = reader.Time("autopilot.interval");
        StableAfter = reader.Time("autopilot.stable-after");
        MaxLag = reader.Count("autopilot.max-lag");
        RemoveDead = reader.Switch("autopilot.remove-dead");
        RemoveDeadAfter = reader.Time("autopilot.remove-dead-after");
        MinVoters = reader.Count("autopilot.min-voters");
        MaxVoters = reader.Count("autopilot.max-voters");
        ActionTimeout = reader.Time("autopilot.action-timeout");
        RetryAfter = reader.Time("autopilot.retry-after");
    }

    internal static Config ReferenceConfig => Reference.Value;

    /// <summary>The role of members that run a node of the group. Default <c>raft</c>.</summary>
    public string Role { get; init; }

    /// <summary>
    /// The prefix of the Akka.Cluster role that carries a member's node id: <c>raft-node-3</c> is node 3. Default
    /// <c>raft-node-</c>.
    /// </summary>
    public string NodeRolePrefix { get; init; }

    /// <summary>The role of members that stay learners; empty for none. Default <c>raft-learner</c>.</summary>
    public string LearnerRole { get; init; }

    /// <summary>Whether the autopilot changes the group's members. Default false.</summary>
    public bool Autopilot { get; init; }

    /// <summary>How often the autopilot evaluates the group; at least 100 ms. Default 1 s.</summary>
    public TimeSpan Interval { get; init; }

    /// <summary>How long a learner must be healthy before its promotion. Default 10 s.</summary>
    public TimeSpan StableAfter { get; init; }

    /// <summary>How many entries a learner may lag behind and still be promoted. Default 1000.</summary>
    public int MaxLag { get; init; }

    /// <summary>Whether dead members are removed or replaced. Default true.</summary>
    public bool RemoveDead { get; init; }

    /// <summary>How long a member must be dead before it is removed. Default 10 minutes.</summary>
    public TimeSpan RemoveDeadAfter { get; init; }

    /// <summary>The fewest voters to leave when a dead voter is removed without a replacement. Default 3.</summary>
    public int MinVoters { get; init; }

    /// <summary>The most voters that the autopilot promotes to; odd. Default 5.</summary>
    public int MaxVoters { get; init; }

    /// <summary>How long one change may take. Default 10 s.</summary>
    public TimeSpan ActionTimeout { get; init; }

    /// <summary>How long to wait before a failed change is retried. Default 10 s.</summary>
    public TimeSpan RetryAfter { get; init; }

    /// <summary>Reads <c>akka.raft.cluster</c>.</summary>
    /// <param name="system">Missing keys have their defaults.</param>
    public static RaftClusterSettings Create(ActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        return Create(system.Settings.Config);
    }

    /// <summary>Reads <c>akka.raft.cluster</c>.</summary>
    /// <param name="config">A root configuration; missing keys have their defaults.</param>
    public static RaftClusterSettings Create(Config config)
    {
        ArgumentNullException.ThrowIfNull(config);
        var isThere = !config.IsEmpty && config.HasPath(Section);
        if (isThere && !config.GetValue(Section).IsObject())
            throw Refusal([$"{Section} = {AkkaHocon.TextOf(config.GetValue(Section))}: it must be a block, {Section} "
                + $"{{ ... }}."]);
        var own = isThere ? config.GetConfig(Section) : Config.Empty;
        var reader = new SettingsReader(own, ReferenceConfig.GetConfig(Section), key => $"{Section}.{key}",
            "hocon/cluster.conf");
        var settings = new RaftClusterSettings(reader);
        reader.RefuseUnknownKeys(own, Section);
        return settings with { _unread = reader.Errors, _warnings = reader.Warnings };
    }

    /// <summary>A copy with another <see cref="Role"/>.</summary>
    public RaftClusterSettings WithRole(string value) => this with { Role = value };

    /// <summary>Refuses settings that cannot work.</summary>
    /// <exception cref="RaftSettingsException">Lists all <see cref="Errors"/>.</exception>
    public void Validate()
    {
        var errors = Errors();
        if (errors.Count > 0) throw Refusal(errors);
    }

    /// <summary>All errors, each with key, value and correction.</summary>
    public IReadOnlyList<string> Errors()
    {
        var errors = _unread.OrderBy(error => error.Key, StringComparer.Ordinal).Select(error => error.Value).ToList();
        if (string.IsNullOrEmpty(Role))
            Wrong("role", Of(Role), "it must be the role of the members that run a node of the group, such as "
                + "\"raft\".");
        if (string.IsNullOrEmpty(NodeRolePrefix))
            Wrong("node-role-prefix", Of(NodeRolePrefix),
                "it must be the prefix of the role that names a member's node id, such as \"raft-node-\".");
        else if (HasNodePrefix(Role))
            Wrong("role", Of(Role), $"it begins with node-role-prefix = {Of(NodeRolePrefix)}, and would be taken for "
                + "a node id.");
        if (LearnerRole is null) Wrong("learner-role", "null", "it must be a role, or empty for none.");
        else if (!string.IsNullOrEmpty(NodeRolePrefix) && HasNodePrefix(LearnerRole))
            Wrong("learner-role", Of(LearnerRole),
                $"it begins with node-role-prefix = {Of(NodeRolePrefix)}, and would be taken for a node id.");
        Between("autopilot.interval", Interval, ShortestInterval);
        Between("autopilot.stable-after", StableAfter, TimeSpan.Zero);
        Between("autopilot.remove-dead-after", RemoveDeadAfter, ShortestInterval);
        Between("autopilot.action-timeout", ActionTimeout, ShortestInterval);
        Between("autopilot.retry-after", RetryAfter, TimeSpan.Zero);
        if (MaxLag < 1)
            Wrong("autopilot.max-lag", Number(MaxLag),
                "it must be 1 or more: under load no node would ever catch up.");
        if (MinVoters < 1) Wrong("autopilot.min-voters", Number(MinVoters), "it must be 1 or more.");
        if (MaxVoters < 1 || MaxVoters % 2 == 0)
            Wrong("autopilot.max-voters", Number(MaxVoters),
                "it must be odd: an even number of voters survives no more failures than the odd one below it.");
        else if (MaxVoters < MinVoters)
            Wrong("autopilot.max-voters", Number(MaxVoters), $"it must not be below min-voters = {Number(MinVoters)}.");
        return errors;

        void Between(string key, TimeSpan value, TimeSpan least)
        {
            if (value < least || value > LongestTime) Wrong(key, Of(value), $"it must lie between {Of(least)} and 1d.");
        }

        void Wrong(string key, string value, string why)
        {
            if (!_unread.ContainsKey(key)) errors.Add($"{Section}.{key} = {value}: {why}");
        }
    }

    /// <summary>All errors, including conflicts with the group's settings.</summary>
    internal IReadOnlyList<string> ErrorsWith(RaftSettings group) =>
        [.. Errors(), .. Autopilot && RemoveDead && RemoveDeadAfter <= group.ElectionTimeoutMax
        ? new[] { $"{Section}.autopilot.remove-dead-after = {Of(RemoveDeadAfter)}: it must be longer than "
        + $"{group.PathOf(SettingKeys.ElectionTimeoutMax)} = {Of(group.ElectionTimeoutMax)}, for which even a healthy "
        + "Raft node may be silent." }
        : []];

    internal static RaftSettingsException Refusal(IReadOnlyList<string> errors) =>
        new($"The group is not attached to Akka.Cluster: {errors.Count} of the settings cannot be used. Nothing was "
            + "started.", errors);

    /// <summary>Usable values that are probably mistakes.</summary>
    internal IEnumerable<string> Warnings => _warnings.Values;

    /// <summary>The HOCON keys that are read. A test compares them with reference.conf.</summary>
    internal static IReadOnlyList<string> Keys()
    {
        var reader = new SettingsReader(Config.Empty, ReferenceConfig.GetConfig(Section), key => key);
        _ = new RaftClusterSettings(reader);
        return reader.Keys;
    }

    bool HasNodePrefix(string? role) => role?.StartsWith(NodeRolePrefix, StringComparison.Ordinal) == true;
}
