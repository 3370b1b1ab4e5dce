using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using AkkaRaft.Cluster.Claims;
using AkkaRaft.Transport;
using static AkkaRaft.Settings.SettingText;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaRaft.Cluster;

/// <summary>
/// Integrates a Raft group with Akka.Cluster: <c>RaftCluster.Get(system).Attach(group,
/// RaftClusterSettings.Create(system))</c>. Cluster members become the group's address book, a leaving leader transfers
/// leadership first, and an autopilot, off by default, changes the members. Gossip alone never changes a Raft
/// configuration.
/// </summary>
public sealed class RaftCluster : IExtension
{
    readonly ExtendedActorSystem _system;
    readonly Lock _attaching = new();

    ImmutableDictionary<GroupId, RaftClusterGroup> _groups = ImmutableDictionary<GroupId, RaftClusterGroup>.Empty;

    internal RaftCluster(ExtendedActorSystem system) => _system = system;

    /// <summary>The extension of a system.</summary>
    /// <param name="system">The application's actor system.</param>
    public static RaftCluster Get(ActorSystem system) => system.WithExtension<RaftCluster, RaftClusterProvider>();

    /// <summary>Every key of <c>akka.raft.cluster</c> with its default.</summary>
    public static Config DefaultConfig() => RaftClusterSettings.ReferenceConfig;

    /// <summary>Connects a group to the cluster until its node stops. Each node of the group needs it.</summary>
    /// <param name="group">A group of this system.</param>
    /// <param name="settings">How cluster members map to its nodes.</param>
    /// <returns>The group's state in the cluster.</returns>
    /// <exception cref="RaftSettingsException">Lists all errors in the settings and this member's roles.</exception>
    /// <exception cref="ArgumentException">The group belongs to another actor system.</exception>
    /// <exception cref="InvalidOperationException">The group is attached already.</exception>
    public RaftClusterGroup Attach(RaftGroup group, RaftClusterSettings settings)
    {
        ArgumentNullException.ThrowIfNull(group);
        ArgumentNullException.ThrowIfNull(settings);
        if (group.System != _system)
            throw new ArgumentException($"Group \"{group.Settings.GroupId}\" runs in another actor system than this "
                + $"one, \"{_system.Name}\". Nothing was attached. Attach it in its own.", nameof(group));
        if (ErrorsOf(group.Settings, settings) is { Count: > 0 } errors) throw RaftClusterSettings.Refusal(errors);
        ConfigWarnings.Tell(_system, settings.Warnings);
        lock (_attaching)
        {
            if (_groups.ContainsKey(group.Settings.GroupId))
                throw new InvalidOperationException($"Group \"{group.Settings.GroupId}\" is attached to Akka.Cluster "
                    + $"already, in actor system \"{_system.Name}\". Nothing was changed.");
            var attached = new RaftClusterGroup(group, settings);
            _groups = _groups.Add(group.Settings.GroupId, attached);
            _system.SystemActorOf(Props.Create(typeof(ClusterWatcher), attached).WithDeploy(Deploy.Local),
                $"raft-cluster-{group.Settings.GroupId}");
            return attached;
        }
    }

    /// <summary>What <see cref="Attach"/> returned for a group.</summary>
    /// <param name="group">A group of this system.</param>
    /// <exception cref="InvalidOperationException">The group is not attached.</exception>
    public RaftClusterGroup Attached(RaftGroup group)
    {
        ArgumentNullException.ThrowIfNull(group);
        return Volatile.Read(ref _groups).TryGetValue(group.Settings.GroupId, out var attached)
            ? attached
            : throw new InvalidOperationException($"Group \"{group.Settings.GroupId}\" is not attached to Akka.Cluster "
                + $"in actor system \"{_system.Name}\". Call Attach or, in a host, WithRaftCluster.");
    }

    /// <summary>
    /// Contact points for a <see cref="RaftClient"/> in any cluster member; it learns the rest from the nodes.
    /// </summary>
    /// <param name="settings">Which members run a node.</param>
    /// <returns>The reachable nodes, ordered by id; none before this member has joined.</returns>
    /// <exception cref="RaftSettingsException">The settings cannot work, or the system has no Akka.Cluster.</exception>
    public IReadOnlyList<RaftMember> ContactPoints(RaftClusterSettings settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        if (settings.Errors().Concat(ProviderErrors()).ToList() is { Count: > 0 } errors)
            throw RaftClusterSettings.Refusal(errors);
        var state = AkkaCluster.Get(_system).State;
        return [.. GossipView.Of(state.Members.Select(member => ClusterMembers.PeerOf(member,
            !state.Unreachable.Contains(member))), settings).Nodes.Values
            .Where(member => member.IsReachable).Select(member => new RaftMember(member.Id, member.Address))];
    }

    IReadOnlyList<string> ErrorsOf(RaftSettings group, RaftClusterSettings settings)
    {
        var errors = settings.ErrorsWith(group).Concat(ProviderErrors()).ToList();
        if (settings.Autopilot && group.AutoJoin)
            errors.Add($"{group.PathOf(Settings.SettingKeys.AutoJoin)} = on: it would add voters beyond the limits of "
                + $"{RaftClusterSettings.Section}.autopilot. Turn one of them off.");
        if (errors.Count > 0) return errors;
        var roles = AkkaCluster.Get(_system).SelfRoles;
        var shown = $"akka.cluster.roles = [{string.Join(", ", roles.Order(StringComparer.Ordinal))}]";
        if (!roles.Contains(settings.Role))
            errors.Add($"{shown}: this member runs a node of the group, so it must have the role {Of(settings.Role)} "
                + $"({RaftClusterSettings.Section}.role).");
        var own = $"{settings.NodeRolePrefix}{group.NodeId}";
        if (!roles.Contains(own))
            errors.Add($"{shown}: it must have the role {Of(own)}, as {group.PathOf(Settings.SettingKeys.NodeId)} = "
                + $"{Of(group.NodeId.Value)} here.");
        foreach (var other in roles.Where(role => role != own
            && role.StartsWith(settings.NodeRolePrefix, StringComparison.Ordinal)).Order(StringComparer.Ordinal))
            errors.Add($"{shown}: the role {Of(other)} names another node than this one, {Of(group.NodeId.Value)}; a "
                + "member names one.");
        return errors;
    }

    IEnumerable<string> ProviderErrors() => _system.Provider is ClusterActorRefProvider
        ? []
        : [$"akka.actor.provider = {_system.Settings.Config.GetString("akka.actor.provider", "local")}: it must be "
        + "cluster."];
}

/// <summary>Creates the <see cref="RaftCluster"/> extension.</summary>
public sealed class RaftClusterProvider : ExtensionIdProvider<RaftCluster>
{
    /// <inheritdoc />
    public override RaftCluster CreateExtension(ExtendedActorSystem system) => new(system);
}
