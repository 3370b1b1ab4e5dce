namespace AkkaRaft.TestKit.Cluster;

/// <summary>Decides whether all members have the same log, results, state and sessions.</summary>
internal static class Convergence
{
    /// <summary>The first difference, or null. It is permanent if machines differ at the same index.</summary>
    public static string? WhyNot(IReadOnlyList<SimulatedNode> nodes, int? leaderNumber, ClusterOptions options,
        bool comparesResults, out bool isPermanent)
    {
        isPermanent = false;
        if (leaderNumber is not { } leading) return "No node leads with a majority behind it.";
        var leader = nodes[leading - 1];
        var log = leader.View.State!.Log;
        if (WhyMembershipIsChanging(leader.View.State) is { } changing) return changing;
        var members = nodes.Where(node => leader.View.State.Configuration.Find(node.Id) is not null).ToList();
        foreach (var node in members)
        {
            if (node.View.State is not { } state) return $"Node {node.Number} is down or recovering.";
            if (state.Repair is not null || state.ReplaceSnapshotAt is not null)
                return $"Node {node.Number} has not completed its repair.";
            if (state.Log.Last != log.Last)
                return $"Node {node.Number} has a log up to {state.Log.Last}, leader {leading} up to {log.Last}.";
            if (state.CommitIndex != log.Last.Index || state.Applied != log.Last.Index)
                return $"Node {node.Number} has committed {state.CommitIndex} and applied {state.Applied} of "
                    + $"{log.Last.Index}.";
        }

        // Only now: this runs after each step, and a fingerprint is expensive.
        var leaders = Fingerprints.Of(leader, options);
        foreach (var node in members.Where(node => node != leader))
        {
            var own = Fingerprints.Of(node, options);
            var differs = own?.DiffersFrom(leaders) == true;
            var resultsDiffer = node.AppliedHash != leader.AppliedHash && comparesResults;
            isPermanent = node.AppliedUpTo == leader.AppliedUpTo && (resultsDiffer || differs);
            if (node.AppliedUpTo != leader.AppliedUpTo || resultsDiffer)
                return $"The results of node {node.Number} are not those of node {leading}: its state machine is not "
                    + "deterministic.";
            if (differs)
                return $"The state of node {node.Number} is {own}, that of node {leading} is "
                    + $"{leaders}: its state machine " + (node.Machine!.Replicated.IsTransactional
                        ? "keeps state in fields, or has a version step that is not deterministic."
                        : "is not deterministic.");
            if (!SessionsOf(node, comparesResults).SequenceEqual(SessionsOf(leader, comparesResults)))
            {
                isPermanent = node.AppliedUpTo == leader.AppliedUpTo;
                return $"The table of client sessions of node {node.Number} is not that of node {leading}.";
            }
        }

        return null;
    }

    static string? WhyMembershipIsChanging(NodeState leader)
    {
        if (leader.Configurations.EffectiveIndex > leader.CommitIndex)
            return $"The configuration of index {leader.Configurations.EffectiveIndex} is not committed.";
        if (leader.Configuration is { IsJoint: true, StaysJoint: false }) return "The joint configuration is not left.";
        if (leader.Configuration.Learners.FirstOrDefault(learner => learner.PromoteWhenCaughtUp) is { } waiting)
            return $"Learner {waiting.Id} is not promoted.";
        return leader.Quorum.Contains(leader.Self) ? null : $"Node {leader.Self} leads, and is not a voter.";
    }

    static IEnumerable<object> SessionsOf(SimulatedNode node, bool comparesResults) =>
        node.Machine is not { } machine ? []
        : Fingerprints.OfSections(machine, withResults: !node.MayFixHandlers && comparesResults);
}
