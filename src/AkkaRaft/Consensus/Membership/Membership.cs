namespace AkkaRaft.Consensus;

/// <summary>
/// Membership changes at the leader (Raft 6, thesis 4): one change at a time, each an entry. If more than one voter
/// changes, a joint configuration comes in between, so that two majorities never decide side by side.
/// </summary>
internal static class Membership
{
    public static void OnRequest(NodeState node, ChangeMembership request, Effects effects)
    {
        var (outcome, why) = Judge(node, request);
        if (outcome is { } refused)
        {
            effects.Add(new MembershipEnded(request.RequestId, refused, node.Configurations.EffectiveIndex, why));
            return;
        }

        var current = node.Configuration;
        var target = TargetOf(current, request);
        var next = current.IsJoint ? current.Leave()
            : request.Joint == JointUse.WhenNeeded && current.VotersUnlike(target) <= 1 ? target
            : current.Enter(target, stay: request.Joint == JointUse.AlwaysAndStay);
        node.Leadership!.Change = request.RequestId;
        Append(node, next, effects);
    }

    /// <summary>
    /// Takes the next step of a change. Each step is an entry, and the next one waits until it is committed (thesis
    /// 4.1; B64), whichever node leads by then (B68).
    /// </summary>
    public static void Advance(NodeState node, Effects effects)
    {
        if (node.Leadership is not { } leader || !MayChange(node, leader)) return;
        if (node.Configuration is { IsJoint: true, StaysJoint: false })
        {
            Append(node, node.Configuration.Leave(), effects);
            return;
        }

        EndRequest(node, leader, effects);
        // A configuration that is still joint here is meant to stay: nobody is promoted, but a leader without a vote
        // transfers leadership.
        var isJoint = node.Configuration.IsJoint;
        if (!isJoint && LearnerRounds.CaughtUp(node, leader) is { } learner)
            Append(node, Promote(node.Configuration, learner), effects);
        else if (!isJoint && MemberStorages.HasNewStorages(node)) Append(node, node.Configuration, effects);
        else if (!node.Quorum.Contains(node.Self)) RemovedMembers.Advance(node, leader, effects);
    }

    /// <summary>Ends a pending change as interrupted: only the next leader can say what became of it.</summary>
    public static void OnLeadershipLost(NodeState node, LeaderState leader, Effects effects)
    {
        if (leader.Change is not { } change) return;
        leader.Change = null;
        effects.Add(new MembershipEnded(change, MembershipOutcome.Interrupted, node.Configurations.EffectiveIndex,
            "the leader lost its leadership during the change: the next leader may complete the change, or have undone "
            + "it"));
    }

    /// <summary>The leader has committed in its own term (B63), and all changes before are committed (B64).</summary>
    static bool MayChange(NodeState node, LeaderState leader) =>
        leader.Transfer is null && node.CommitIndex >= leader.FirstIndex
        && node.Configurations.EffectiveIndex <= node.CommitIndex;

    static (MembershipOutcome? Outcome, string Why) Judge(NodeState node, ChangeMembership request)
    {
        if (node.Leadership is not { } leader) return (MembershipOutcome.NotLeader, $"node {node.Self} does not lead");
        if (leader.Change is not null) return (MembershipOutcome.Busy, "another change is in progress");
        if (leader.Transfer is { } transfer)
            return (MembershipOutcome.Busy, $"leadership is being handed over to node {transfer.Target}");
        // Until then, a leader cannot know whether the configuration before its newest one was ever agreed on (Ongaro
        // 2015; B63).
        if (node.CommitIndex < leader.FirstIndex)
            return (MembershipOutcome.Busy,
                $"node {node.Self} has not committed an entry of its own term {node.Term} yet");
        var (index, current) = (node.Configurations.EffectiveIndex, node.Configuration);
        if (index > node.CommitIndex)
            return (MembershipOutcome.Busy, $"the change of index {index} is not committed yet");
        // Before the index is compared: a client that retries learns that the change is done.
        if (!current.IsJoint && IsTarget(current, request)) return (MembershipOutcome.Unchanged, "");
        if (request.Expected is { } expected && expected != index)
            return (MembershipOutcome.Conflict,
                $"the configuration in force is that of index {index}, and the change was meant for that of index "
                + $"{expected}");
        if (!current.IsJoint) return JudgeTarget(node, leader, request);
        return IsTarget(current.Leave(), request)
            ? (null, "")
            : (MembershipOutcome.Busy, $"the joint configuration of index {index} has to be left first");
    }

    static (MembershipOutcome? Outcome, string Why) JudgeTarget(NodeState node, LeaderState leader,
        ChangeMembership request)
    {
        if (request.Voters.Count == 0)
            return (MembershipOutcome.Refused, "without voters nothing would ever be committed again");
        var members = request.Voters.Count + request.Learners.Count;
        if (members + node.Configuration.Voters.Length > Configuration.MaxMembers)
            return (MembershipOutcome.Refused,
                $"with {members} members a configuration would be too large: at most {Configuration.MaxMembers} fit, "
                + "the voters before the change included");
        if (request.Voters.Concat(request.Learners).GroupBy(member => member.Id)
            .FirstOrDefault(same => same.Count() > 1) is { } twice)
            return (MembershipOutcome.Refused, $"node {twice.Key} is wanted twice");
        if (request.Voters.Concat(request.Learners).GroupBy(member => member.Address, StringComparer.Ordinal)
            .FirstOrDefault(same => same.Count() > 1) is { } shared)
            return (MembershipOutcome.Refused,
                $"nodes {string.Join(" and ", shared.Select(member => member.Id))} cannot both be at {shared.Key}");
        var target = TargetOf(node.Configuration, request);
        if (request.Force || node.Configuration.VotersUnlike(target) == 0) return default;
        // A voter without a log votes only for a candidate whose log has its storage id (disk identity; B71): others
        // would wait for it in vain.
        if (target.Voters.FirstOrDefault(voter => !MemberStorages.IsKnown(node, voter)
            && !node.Configuration.IsVoter(voter.Id)) is { } unheard)
            return (MembershipOutcome.Refused,
                $"node {unheard.Id} {WhyNotReady(node, leader, unheard.Id)}, and could not vote until a leader has "
                + "heard it; add it as a learner first, and start it");

        var missing = target.Voters.Where(voter => WhyNotReady(node, leader, voter.Id) is not null).ToList();
        if (target.Quorum.Holds(voter => missing.TrueForAll(other => other.Id != voter))) return default;
        // A new leader does not know yet which voters are reachable.
        if (missing.Exists(voter => leader.Peers.GetValueOrDefault(voter.Id) is { Leaves: null,
            HasAnswered: false } peer && node.Now.Monotonic - peer.LastContact <= node.Options.ElectionTimeoutMax))
            return (MembershipOutcome.Busy,
                $"node {node.Self} has only just become leader, and has not heard all voters yet");
        return (MembershipOutcome.Refused,
            $"of the {target.Voters.Length} voters after the change, {target.Quorum.Majorities[0].Size} must answer "
            + "and have the log, or nothing would be committed: "
            + string.Join("; ", missing.Select(voter => $"node {voter.Id} {WhyNotReady(node, leader, voter.Id)}")));
    }

    /// <summary>Why the voter cannot count yet; null if it is responsive and has nearly all of the log.</summary>
    static string? WhyNotReady(NodeState node, LeaderState leader, NodeId voter)
    {
        if (voter == node.Self) return null;
        if (leader.Peers.GetValueOrDefault(voter) is not { Leaves: null } peer)
            return "is not there yet; add it as a learner first";
        // What it acknowledges could be gone with its disk, and no node would know (B71).
        if (node.Configuration.Find(voter) is { } member && !MemberStorages.IsKnown(node, member))
            return "has not been heard by a leader yet";
        if (node.Now.Monotonic - peer.LastContact > node.Options.ElectionTimeoutMax)
            return $"was last heard {(node.Now.Monotonic - peer.LastContact).TotalMilliseconds:0} ms ago";
        if (!peer.HasAnswered) return "has not answered this leader yet";
        // A voter has no catch-up rounds, and one lost message on the way to it does not matter.
        var isClose = node.Configuration.IsVoter(voter)
            ? node.Log.Last.Index - peer.Match <= node.Options.MaxAppendEntries
            : LearnerRounds.IsClose(node, peer);
        return isClose ? null : $"lacks {node.Log.Last.Index - peer.Match} entries";
    }

    static bool IsTarget(Configuration current, ChangeMembership request) =>
        IsWellFormed(request) && TargetOf(current, request).Equals(current);

    static bool IsWellFormed(ChangeMembership request) =>
        !request.Voters.Concat(request.Learners).GroupBy(member => member.Id).Any(same => same.Count() > 1);

    /// <summary>The requested configuration, with storage ids from the log or from the joining node.</summary>
    static Configuration TargetOf(Configuration current, ChangeMembership request) =>
        new Configuration(request.Voters.Select(voter => voter with { PromoteWhenCaughtUp = false }), request.Learners)
            { RecoveryEpoch = current.RecoveryEpoch }
            .With(member => member with { Storage = current.Find(member.Id)?.Storage ?? request.StorageOf(member.Id) });

    static Configuration Promote(Configuration current, NodeId learner)
    {
        var promoted = current.Find(learner)! with { PromoteWhenCaughtUp = false };
        return new Configuration([.. current.Voters, promoted], current.Learners.Where(other => other.Id != learner))
            { RecoveryEpoch = current.RecoveryEpoch };
    }

    static void Append(NodeState node, Configuration configuration, Effects effects)
    {
        var leader = node.Leadership!;
        Invariant.Holds(MayChange(node, leader));   // one at a time (thesis 4.1)
        Invariant.Holds(configuration.RecoveryEpoch == node.Configuration.RecoveryEpoch);
        var id = new EntryId(node.Log.Last.Index.Next, node.Term);
        var next = MemberStorages.Bind(node, configuration).After(node.Configuration);
        var entry = new ConfigurationEntry(id, Proposals.Timestamp(node), next) { Moment = GroupClock.Next(node) };
        LeaderReplication.Append(node, [entry], effects);
    }

    static void EndRequest(NodeState node, LeaderState leader, Effects effects)
    {
        if (leader.Change is not { } change) return;
        leader.Change = null;
        effects.Add(new MembershipEnded(change, MembershipOutcome.Changed, node.Configurations.EffectiveIndex, ""));
    }
}

/// <summary>When a change goes through a joint configuration (Raft 6).</summary>
internal enum JointUse
{
    /// <summary>Only when more than one voter changes.</summary>
    WhenNeeded,

    Always,

    /// <summary>Always, and only a further request leaves it.</summary>
    AlwaysAndStay,
}

/// <summary>How a membership request ended. Only <c>Changed</c> and <c>Interrupted</c> may have an effect.</summary>
internal enum MembershipOutcome
{
    Changed,

    Unchanged,

    NotLeader,

    /// <summary>Another change, a transfer or a new leader's first entry is in progress.</summary>
    Busy,

    /// <summary>Another configuration is in force than the request expects.</summary>
    Conflict,

    /// <summary>The configuration is invalid, or would lose the quorum.</summary>
    Refused,

    /// <summary>The leader was deposed: the change may or may not take effect.</summary>
    Interrupted,
}
