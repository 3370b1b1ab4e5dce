using Akka.Event;

namespace AkkaRaft.Node;

/// <summary>On every node: follows the results of the state checks in the log, and reports a divergence.</summary>
internal sealed class DivergenceWatch(NodeContext context, ActiveNode node)
{
    /// <summary>Whether more members share another state than share this replica's.</summary>
    public bool IsInMinority => context.Machine.Check.Divergence is { Replicas: var sets }
        && context.Settings.StateCheck != RaftStateCheckMode.Off && IsOutnumberedIn(sets);

    public void Adopt(RaftStateCheckStatus status)
    {
        var before = context.Machine.Check.Divergence;
        context.Machine.Check = status;
        if (status.Divergence?.Index == before?.Index) return;
        if (status.Divergence is { } found) context.Log.Error("node {0}: {1}. {2}", context.Id, found, found.Advice);
        else context.Log.Info("node {0}: the replicas that had diverged are equal again", context.Id);
        context.Publish(new Events.DivergenceChanged(status.Divergence));
    }

    // Not inline: IsInMinority runs after every message, and would allocate this closure each time.
    bool IsOutnumberedIn(IReadOnlyList<IReadOnlyList<NodeId>> sets) =>
        sets.Any(nodes => nodes.Count < sets[0].Count && nodes.Contains(context.Id))
        && sets[0].Any(id => node.State.Configuration.Find(id) is not null);
}
