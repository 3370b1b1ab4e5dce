using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>Logs and publishes changes of the group's members and format, each once.</summary>
internal sealed class MembershipEvents(NodeContext context)
{
    Configuration? _reported;
    bool _reportedRemoved;
    int _reportedFormat;

    public void Start(NodeState state) => _reported = state.Configuration;

    public void ReportConfiguration(NodeState state)
    {
        if (!ReferenceEquals(_reported, state.Configuration))
        {
            _reported = state.Configuration;
            var configuration = RaftConfiguration.Of(state.Configurations.EffectiveIndex, state.Configuration,
                state.CommitIndex);
            context.Log.Info("node {0}: uses the configuration of index {1}: {2}", context.Id, configuration.Index,
                configuration);
            context.Publish(new Events.ConfigurationChanged(configuration));
        }

        if (state.IsRemoved == _reportedRemoved) return;
        _reportedRemoved = state.IsRemoved;
        if (!_reportedRemoved) return;
        context.Log.Warning("node {0}: this node was removed from group {1}, and no longer votes or leads. Stop it; "
            + "its data folder is no longer needed.", context.Id, context.Settings.GroupId);
        context.Publish(new Events.NodeRemoved());
    }

    public void ReportOwnMembership(NodeState state)
    {
        var configuration = state.Configuration;
        if (context.Settings.AutoJoin && !configuration.Names(context.Id, state.Storage)) return;   // AutoJoin logs it
        if (configuration.Members.IsEmpty)
            context.Log.Info("node {0}: it belongs to no group yet, and waits until the members of one add it as "
                + "{0}={1}", context.Id, context.Address);
        else if (configuration.Find(context.Id) is null && !state.IsRemoved)
            context.Log.Info("node {0}: according to its log, this node is not a member of the group. It waits for a "
                + "leader; if it was removed, stop it", context.Id);
        else if (configuration.Find(context.Id) is { } moved
            && context.Hints.Moved.Contains(new MovedMember(moved.Id, moved.Address, context.Address)))
            context.Log.Info("node {0}: its address is {1}; the log has {2} until a leader writes the addresses that "
                + "were changed while there was no leader", context.Id, context.Address, moved.Address);
        else if (configuration.Find(context.Id) is { } self && self.Address != context.Address
            && Notices.Of(context.System).IsNew($"{context.Settings.GroupId}/{context.Id} at {context.Address}, not "
            + $"{self.Address}"))
            context.Log.Warning("node {0}: its address is {1}, but the log has {2}. Members that this node reaches "
                + "find it; clients and restarted members do not, until its address is changed: members move "
                + "{0}={1}, or RaftClient.MoveMember.", context.Id, context.Address, self.Address);
    }

    /// <summary>A format upgrade cannot be rolled back, so operators must see it.</summary>
    public void ReportFormat(NodeState state)
    {
        var format = state.LastMoment.Format;
        if (format > _reportedFormat && _reportedFormat > 0)
            context.Log.Info("node {0}: the group now uses format {1}; releases that do not read it can no longer "
                + "open this node's data (docs/internals/formats.md)", context.Id, format);
        _reportedFormat = format;
    }
}
