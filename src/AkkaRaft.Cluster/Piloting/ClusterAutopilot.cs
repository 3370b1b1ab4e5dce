using Akka.Cluster;
using AkkaRaft.Cluster.Claims;
using AkkaRaft.Node;

namespace AkkaRaft.Cluster.Piloting;

/// <summary>Adapts the members of Akka.Cluster and the cluster settings to <see cref="AutopilotPolicy"/>.</summary>
internal static class ClusterAutopilot
{
    public static ImmutableSortedDictionary<NodeId, NodeClaim> ClaimsOf(GossipView cluster) =>
        cluster.Nodes.ToImmutableSortedDictionary(node => node.Key, node => new NodeClaim(node.Value.Address)
        {
            State = node.Value.IsReachable ? $"{node.Value.Status}" : "unreachable",
            IsReachable = node.Value.IsReachable,
            IsUp = node.Value is { IsReachable: true, Status: MemberStatus.Up },
            IsServing = node.Value is { IsReachable: true, Status: MemberStatus.Up or MemberStatus.WeaklyUp },
            IsLearner = node.Value.IsLearner,
        });

    public static (RaftAutopilotDecision Decision, AutopilotMemory Memory) Decide(AutopilotView view,
        AutopilotMemory before, RaftClusterSettings settings)
    {
        var ((step, reason), memory) = AutopilotPolicy.Decide(view, before, new AutopilotRules
        {
            MinVoters = settings.MinVoters,
            MaxVoters = settings.MaxVoters,
            MaxLag = settings.MaxLag,
            StableAfter = settings.StableAfter,
            RemoveDead = settings.RemoveDead,
            RemoveDeadAfter = settings.RemoveDeadAfter,
            RetryAfter = settings.RetryAfter,
        });
        var action = step is null ? null
            : new RaftAutopilotAction(Enum.Parse<RaftAutopilotActionKind>($"{step.Kind}"), step.What, step.Change);
        return (new RaftAutopilotDecision(action, reason), memory);
    }
}
