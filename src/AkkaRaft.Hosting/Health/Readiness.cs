using AkkaRaft.Model;
using AkkaRaft.Node;

namespace AkkaRaft.Hosting.Health;

/// <summary>
/// The readiness check: whether a node is a member and has its group's state. Without auto-join it requires no
/// majority, because nodes that start in turn, each when the previous one is ready, would wait forever.
/// </summary>
/// <remarks>Like all descriptions of <see cref="NodeChecks"/>, its reasons quote no error and no data.</remarks>
internal static class Readiness
{
    /// <summary>
    /// A release may add a group, whose bootstrap needs all initial members to run that release. A rolling update would
    /// wait forever at the first one, so such a group does not block a process in which another group is ready.
    /// </summary>
    public static async Task<string?> WhyNot(RaftGroup? node, IEnumerable<RaftGroup> ofProcess,
        CancellationToken cancellationToken)
    {
        if (node is null) return "The node has not started.";
        var progress = await node.GetProgress(cancellationToken).NoContext();
        var why = WhyNot(progress, node.Settings);
        if (!progress.Status.Bootstrap.IsNewGroup || !(progress.Silence >= node.Settings.LongestSilence)) return why;
        foreach (var other in ofProcess.Where(other => other != node))
        {
            if (WhyNot(await other.GetProgress(cancellationToken).NoContext(), other.Settings) is null)
                return null;
        }

        return why;
    }

    static string? WhyNot(NodeProgress progress, RaftSettings settings) =>
        WhyNot(progress, settings.LongestSilence) ?? VoterContact.WhyNot(progress.Status, settings.AutoJoin);

    /// <param name="progress">The node's status and progress.</param>
    /// <param name="leaderTimeout">After this long without a message, the node concludes that there is no
    /// leader.</param>
    public static string? WhyNot(NodeProgress progress, TimeSpan leaderTimeout)
    {
        var status = progress.Status;
        if (status.Role == RaftRole.Stopping) return $"Node {status.Node} has stopped, or is about to.";
        // Checked before the role, because between two retries of its storage the node briefly takes part.
        if (status.Journal.Trouble is not null)
            return $"Node {status.Node} waits for its storage. Its log and akkaraft status have the error.";
        if (status.Role == RaftRole.Recovering) return $"Node {status.Node} replays its journals.";
        if (status.Repair.IsRepairingLog)
            return $"Node {status.Node} is repairing its log from a leader. Run akkaraft status for the details.";
        if (status.Bootstrap.PreventedBy is { } existing)
            return $"Node {status.Node} does not bootstrap a cluster: node {existing.Id} at {existing.Address} already "
                + $"has data. {ClustersDiagnosis.InsteadOfBootstrap}";
        if (status.Bootstrap.OtherCluster is { } other)
            return $"There are two clusters of this name: node {other.Id} at {other.Address} has other initial members "
                + $"than node {status.Node}. {ClustersDiagnosis.ToMerge}";
        if (status.IsRemoved) return $"Node {status.Node} was removed from its group.";
        if (status.Bootstrap.Waiting is { } waiting) return $"Node {status.Node} is not a member yet: {waiting}.";
        // Its callers fail, while the other nodes could serve them. Nobody waits for it to start: a leader exists.
        if (NodeTroubles.Of(status).FirstOrDefault(found => found.Cause == RaftCause.NodeCutOff) is { } cutOff)
            return NodeTroubles.TextOf(cutOff);

        var isBehind = status.Leader is { } leader && leader != status.Node
            && !(progress.Age <= NodeProgress.OldestState);
        if (isBehind || status.Snapshot.IsRestoring)
            return $"Node {status.Node} is behind its leader: it has applied the log up to {status.AppliedIndex}.";
        if (status.Configuration is { } members && members.Find(status.Node) is null)
            return $"Node {status.Node} is not a member of its group.";
        // Otherwise a rolling update would continue, and stop a voter that the group still needs.
        if (status.Configuration?.Find(status.Node) is { PromoteWhenCaughtUp: true })
            return $"Node {status.Node} is a learner, and waits to become a voter.";

        if (progress.WhyNotFit is { } unfit) return $"Node {status.Node} {unfit}";
        // The leader may have just failed. What counts is how old the node's state was at that time.
        var isTooEarly = progress.Silence < leaderTimeout
            && !(progress.Age - progress.Silence <= NodeProgress.OldestState);
        return status.Leader is null && isTooEarly
            ? $"Node {status.Node} has not heard yet whether there is a leader."
            : null;
    }
}
