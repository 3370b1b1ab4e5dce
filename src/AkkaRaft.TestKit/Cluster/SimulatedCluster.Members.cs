using Akka.Actor;
using AkkaRaft.TestKit.Cluster;
using AkkaRaft.Transport;

namespace AkkaRaft.TestKit;

public sealed partial class SimulatedCluster
{
    /// <summary>An older request has arrived, or never will.</summary>
    static readonly TimeSpan UnderWay = TimeSpan.FromSeconds(10);

    readonly List<(TimeSpan At, Configuration Target)> _asked = [];
    readonly Queue<(int Node, TimeSpan After)> _wipesInBootstrap = [];
    long _changes;

    /// <summary>
    /// Requests a membership change from the leader (Raft 6), once. Does not wait for it. No effect without a leader.
    /// </summary>
    /// <param name="voters">Numbers of all voters.</param>
    /// <param name="learners">Numbers of permanent learners.</param>
    /// <param name="promote">Numbers of learners that vote once they have caught up.</param>
    /// <param name="joint">Whether even one new voter needs a joint configuration.</param>
    public void ChangeMembers(IReadOnlyList<int> voters, IReadOnlyList<int>? learners = null,
        IReadOnlyList<int>? promote = null, bool joint = false)
    {
        ArgumentNullException.ThrowIfNull(voters);
        foreach (var number in voters.Concat(learners ?? []).Concat(promote ?? [])) NodeAt(number);
        Ask($"members {string.Join(",", voters)}", _ => (
            [.. voters.Select(MemberOf)],
            [.. (learners ?? []).Select(MemberOf),
                .. (promote ?? []).Select(number => MemberOf(number) with { PromoteWhenCaughtUp = true })]), joint
                ? JointUse.Always
                : JointUse.WhenNeeded);
    }

    /// <summary>Adds a node by <see cref="ChangeMembers"/>, unless it is a member.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="learner">Whether it stays a learner; else it votes once it has caught up.</param>
    public void AddMember(int node, bool learner = false)
    {
        var added = MemberOf(NodeAt(node).Number) with { PromoteWhenCaughtUp = !learner };
        Ask($"add {node}{(learner ? " as a learner" : "")}",
            now => now.Find(added.Id) is null ? (now.Voters, [.. now.Learners, added]) : null);
    }

    /// <summary>Removes a member by <see cref="ChangeMembers"/>.</summary>
    /// <param name="node">Its number.</param>
    public void RemoveMember(int node)
    {
        var id = NodeAt(node).Id;
        Ask($"remove {node}", now => now.Find(id) is not null
            ? ([.. now.Voters.Where(member => member.Id != id)], [.. now.Learners.Where(member => member.Id != id)])
            : null);
    }

    /// <summary>Makes a learner a voter, or a voter a learner, by <see cref="ChangeMembers"/>.</summary>
    /// <param name="node">Its number.</param>
    public void SwitchRole(int node)
    {
        var id = NodeAt(node).Id;
        Ask($"switch the role of {node}", now => now.Find(id) is not { } member ? null
            : now.IsVoter(id) ? ([.. now.Voters.Where(other => other.Id != id)], [.. now.Learners, member])
            : ([.. now.Voters, member], [.. now.Learners.Where(other => other.Id != id)]));
    }

    /// <summary>Replaces a voter by a learner in one <see cref="ChangeMembers"/>.</summary>
    /// <param name="old">The voter's number.</param>
    /// <param name="by">The learner's number.</param>
    public void ReplaceMember(int old, int by)
    {
        var (gone, next) = (NodeAt(old).Id, NodeAt(by).Id);
        Ask($"replace {old} by {by}",
            now => now.IsVoter(gone) && now.Learners.FirstOrDefault(learner => learner.Id == next) is { } learner
            ? ([.. now.Voters.Where(member => member.Id != gone), learner],
                [.. now.Learners.Where(member => member.Id != next)])
            : null);
    }

    /// <summary>
    /// Crashes a node and empties its disk. The others refuse it until it is removed and added again
    /// (<see cref="StartEmpty"/>). No effect unless a majority without it has all committed entries: no cluster
    /// survives more. With <see cref="ClusterOptions.AutoJoin"/> it is replaced by itself, and any node may lose its
    /// disk but the last initial member that still has its first one (<see cref="RunUntilJoined"/>).
    /// </summary>
    /// <param name="node">Its number.</param>
    public void WipeDisk(int node)
    {
        RequireUsable();
        var wiped = NodeAt(node);
        var mayLose = _options.AutoJoin
            ? _nodes.Take(_options.Nodes).Any(initial => initial != wiped && initial.HasFirstDisk)
            : CanLose(wiped);
        if (wiped.IsLeftBehind || !mayLose) return;
        Crash(node);
        _trace.Note(Now, $"n{node}", "disk wiped");
        _counters.DisksWiped++;
        var lost = wiped.View;
        wiped.Wipe();
        wiped.History.View.Replace(lost, wiped.View);
        // The only founder would found the cluster again.
        if (_options.Nodes == 1) wiped.Joins = true;
    }

    /// <summary>
    /// Does <see cref="WipeDisk"/> and <see cref="Restart"/> while a cluster with auto-join forms. Each call is for
    /// another acceptance of a bootstrap that some node stores. <see cref="EndFaults"/> cancels it.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <param name="after">The time from that acceptance.</param>
    public void WipeDiskInBootstrap(int node, TimeSpan after)
    {
        RequireDuration(after);
        _wipesInBootstrap.Enqueue((NodeAt(node).Number, after));
    }

    void OnAttemptsStored(SimulatedNode node, IReadOnlyList<Configuration> attempts)
    {
        var isNew = attempts.Count > node.Attempts.Count;
        node.Attempts = attempts;
        if (isNew && node.Number == 1) _counters.Bootstraps++;
        if (!isNew || !_wipesInBootstrap.TryDequeue(out var wipe)) return;
        Kernel.After(wipe.After, 0, null, () =>
        {
            if (_areFaultsOver) return;
            WipeDisk(wipe.Node);
            Restart(wipe.Node);
        });
    }

    /// <summary>Starts a node with a wiped disk, to be added. No effect until its removal is committed.</summary>
    /// <param name="node">Its number.</param>
    public void StartEmpty(int node)
    {
        RequireUsable();
        var empty = NodeAt(node);
        if (!empty.IsWiped || empty.IsLeftBehind || !IsRemoved(empty.Id)) return;
        Crash(node);
        // The data since the wipe must not mix with the next life's.
        var lost = empty.View;
        empty.Wipe();
        empty.History.View.Replace(lost, empty.View);
        (empty.Joins, empty.IsWiped) = (true, false);
        Restart(node);
    }

    /// <summary>Removes each node with a wiped disk, and starts it empty.</summary>
    /// <param name="patience">The most virtual time; null for <see cref="DefaultPatience"/>.</param>
    /// <exception cref="SimulationFailedException">Not in time, or the run failed.</exception>
    public void MendWipedDisks(TimeSpan? patience = null)
    {
        var until = Now + (patience ?? DefaultPatience);
        while (_nodes.FirstOrDefault(node => node.IsWiped) is { } wiped)
        {
            RunUntil(Conditions.LeaderElected, until - Now);
            if (IsRemoved(wiped.Id)) StartEmpty(wiped.Number);
            else RemoveMember(wiped.Number);
            RunFor(100.Milliseconds());
            if (Now >= until)
                Fail("wiped disks stay", $"Node {wiped.Number}, whose disk was wiped, was not removed in time. "
                    + $"{WhyNotConverged()}");
            ThrowIfFailed();
        }
    }

    /// <summary>
    /// With <see cref="ClusterOptions.AutoJoin"/>: lets virtual time pass until every node votes, unless it was
    /// removed.
    /// </summary>
    /// <param name="patience">The most virtual time; null for <see cref="DefaultPatience"/>.</param>
    /// <returns>False if a majority of the voters has lost its disks: then all wait, and say to run recover.</returns>
    /// <exception cref="SimulationFailedException">Neither happened in time, or the run failed.</exception>
    public bool RunUntilJoined(TimeSpan? patience = null)
    {
        var joins = new JoinOutcome(this);
        RunUntil(new Condition("every node votes", _ => joins.HaveAllJoined || joins.WaitsForRecovery), patience);
        if (joins.HaveAllJoined) return true;
        _counters.MajoritiesLost++;
        if (joins.WhyNotExplained() is { } why) Fail("explain does not name recover", why);
        ThrowIfFailed();
        return false;
    }

    bool IsRemoved(NodeId node) => Leader is { } leading && NodeAt(leading).View.State is { } leader
        && leader.Configuration.Find(node) is null && leader.Configurations.EffectiveIndex <= leader.CommitIndex;

    bool CanLose(SimulatedNode wiped)
    {
        var holders = Holders(wiped);
        // Any node's configuration may be in force.
        return Leader is not null
            && _nodes.Select(node => node.View.State).OfType<NodeState>()
            .SelectMany(state => MayBecome(state.Configuration)).All(quorum => quorum.Holds(holders.Contains))
            && _asked.Where(asked => Now - asked.At < UnderWay)
            .All(asked => asked.Target.Quorum.Holds(holders.Contains));
    }

    /// <summary>The present quorum, and that after promotions by a leader that does not miss a node yet.</summary>
    static IEnumerable<Quorum> MayBecome(Configuration configuration)
    {
        if (configuration.Members.IsEmpty) yield break;
        yield return configuration.Quorum;
        var promoted = configuration.Learners.Where(learner => learner.PromoteWhenCaughtUp).ToList();
        if (promoted.Count > 0) yield return new Configuration([.. configuration.Voters, .. promoted]).Quorum;
    }

    /// <summary>
    /// The nodes with all committed entries on an intact disk. An empty disk never counts: it looks like a wiped one.
    /// </summary>
    HashSet<NodeId> Holders(SimulatedNode? without)
    {
        var last = _history.View.Nodes.Select(node => node.State?.CommitIndex ?? LogIndex.Zero).Append(_committed)
            .Append(LogIndex.Zero.Next).Max();
        return [.. _nodes.Where(node => node != without && !node.IsWiped && node.View.Disk.Last.Index >= last
            && !node.View.Disk.IsLogVoid).Select(node => node.Id)];
    }

    string? WhyMembershipIsUnsettled(NodeState leader)
    {
        if (leader.Configurations.EffectiveIndex > leader.CommitIndex)
            return $"The configuration of index {leader.Configurations.EffectiveIndex} is not committed.";
        if (leader.Configuration is { IsJoint: true, StaysJoint: false }) return "The joint configuration is not left.";
        if (leader.Configuration.Learners.FirstOrDefault(learner => learner.PromoteWhenCaughtUp) is { } waiting)
            return $"Learner {waiting.Id} is not promoted.";
        return leader.Quorum.Contains(leader.Self) ? null : $"Node {leader.Self} leads, and is no voter.";
    }

    Member MemberOf(int number) => new(NodeAt(number).Id, NodeAt(number).Member.Address);

    void Ask(string what, Func<Configuration, (IReadOnlyList<Member> Voters, IReadOnlyList<Member> Learners)?> change,
        JointUse joint = JointUse.WhenNeeded)
    {
        RequireUsable();
        if (Leader is not { } leading || NodeAt(leading) is not { View.State: { } state } leader) return;
        if (state.Configuration.IsJoint || change(state.Configuration) is not var (voters, learners)) return;
        // An operator does not rely on a lost disk, even if the leader does not miss the node yet.
        if (_nodes.Any(node => node.IsWiped) && !new Configuration(voters).Quorum.Holds(Holders(null).Contains)) return;
        _trace.Note(Now, "", what);
        _asked.Add((Now, new Configuration(voters, learners)));
        var request = new MembershipRequest(_settings.ClusterId, _settings.GroupId, ++_changes, voters, learners,
            state.Configurations.EffectiveIndex) { Joint = joint };
        var host = _clientHosts[0];
        Kernel.RunAs(host, () => NodePath.Resolve((ExtendedActorSystem)host.System!, leader.Member.Address,
            _settings.GroupId).Tell(request, ActorRefs.NoSender));
    }
}
