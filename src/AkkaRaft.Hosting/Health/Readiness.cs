using AkkaRaft.Model;
using AkkaRaft.Node;

namespace AkkaRaft.Hosting.Health;

/// <summary>Whether a node is a member and has its group's state. Without auto-join that needs no majority: nodes
/// that start one after the other, each when the last one is ready, would wait for ever.</summary>
internal static class Readiness
{
    // Under load a follower is always a little behind.
    static readonly TimeSpan OldestState = TimeSpan.FromSeconds(10);

    /// <summary>
    /// A release may add a group. Its bootstrap needs all initial members to run that release, so a rolling update
    /// would wait for ever at the first one: such a group holds back no process in which another group is ready.
    /// </summary>
    public static async Task<string?> WhyNot(RaftGroup? node, IEnumerable<RaftGroup> ofProcess,
        CancellationToken cancellationToken)
    {
        if (node is null) return "The node has not started.";
        var progress = await node.GetProgress(cancellationToken).NoContext();
        var why = WhyNot(progress, node.Settings);
        if (!progress.Status.Bootstrap.IsNewGroup || !(progress.Silence >= TimeToBeHeard(node.Settings))) return why;
        foreach (var other in ofProcess.Where(other => other != node))
        {
            if (WhyNot(await other.GetProgress(cancellationToken).NoContext(), other.Settings) is null)
                return null;
        }

        return why;
    }

    static string? WhyNot(NodeProgress progress, RaftSettings settings) =>
        WhyNot(progress, TimeToBeHeard(settings)) ?? VoterContact.WhyNot(progress.Status, settings.AutoJoin);

    /// <param name="progress">How far the node is.</param>
    /// <param name="timeToBeHeard">A leader that is silent for so long is not there.</param>
    public static string? WhyNot(NodeProgress progress, TimeSpan timeToBeHeard)
    {
        var status = progress.Status;
        if (status.Role == RaftRole.Stopping) return $"Node {status.Node} has stopped, or is about to.";
        // Between two tries the node takes part for a moment.
        if (status.Journal.Trouble is { } trouble) return $"Node {status.Node} waits for its storage: {trouble}";
        if (status.Role == RaftRole.Recovering) return $"Node {status.Node} replays its journals.";
        if (status.Repair.IsRepairingLog) return $"Node {status.Node} {status.Repair}.";
        if (status.Bootstrap.PreventedBy is { } existing)
            return $"Node {status.Node} does not bootstrap a cluster: node {existing.Id} at {existing.Address} already "
                + $"has data. {ClustersDiagnosis.InsteadOfBootstrap}";
        if (status.Bootstrap.OtherCluster is { } other)
            return $"There are two clusters of this name: node {other.Id} at {other.Address} has other initial members "
                + $"than node {status.Node}. {ClustersDiagnosis.ToMerge}";
        if (status.IsRemoved) return $"Node {status.Node} was removed from its group.";
        if (status.Bootstrap.Waiting is { } waiting) return $"Node {status.Node} is not a member yet: {waiting}.";

        var isBehind = status.Leader is { } leader && leader != status.Node && !(progress.Age <= OldestState);
        if (isBehind || status.Snapshot.IsRestoring)
            return $"Node {status.Node} is behind its leader: it has applied the log up to {status.AppliedIndex}.";
        if (status.Configuration is { } members && members.Find(status.Node) is null)
            return $"Node {status.Node} is not a member of its group.";
        // A rolling update would go on, and stop one of the voters that the group needs meanwhile.
        if (status.Configuration?.Find(status.Node) is { PromoteWhenCaughtUp: true })
            return $"Node {status.Node} is a learner, and waits to become a voter.";

        // A leader may have gone just now: what counts is how old the node's state was then.
        var isTooEarly = progress.Silence < timeToBeHeard && !(progress.Age - progress.Silence <= OldestState);
        return status.Leader is null && isTooEarly
            ? $"Node {status.Node} has not heard yet whether there is a leader."
            : null;
    }

    // The others may have to elect a leader, and the first greeting of a restarted node may be lost.
    static TimeSpan TimeToBeHeard(RaftSettings settings) =>
        settings.ElectionTimeoutMax + (2 * settings.GreetingInterval);
}
