using Akka.Actor;
using AkkaRaft.Transport;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>Changes the membership and replaces disks, but never loses more data than Raft tolerates.</summary>
internal sealed class MembershipOperator(SimulatedWorld world, NodeProcesses processes)
{
    /// <summary>A request older than this has arrived, or never will.</summary>
    static readonly TimeSpan LongestInFlight = TimeSpan.FromSeconds(10);

    readonly List<(TimeSpan At, Configuration Target)> _requests = [];
    readonly Queue<(int Node, TimeSpan After)> _wipesInBootstrap = [];
    long _changes;

    public void ChangeMembers(IReadOnlyList<int> voters, IReadOnlyList<int>? learners = null,
        IReadOnlyList<int>? promote = null, bool joint = false)
    {
        ArgumentNullException.ThrowIfNull(voters);
        foreach (var number in voters.Concat(learners ?? []).Concat(promote ?? [])) world.NodeAt(number);
        Request($"members {string.Join(",", voters)}", _ => (
            [.. voters.Select(MemberOf)],
            [.. (learners ?? []).Select(MemberOf),
                .. (promote ?? []).Select(number => MemberOf(number) with { PromoteWhenCaughtUp = true })]), joint
                ? JointUse.Always
                : JointUse.WhenNeeded);
    }

    public void AddMember(int node, bool learner = false)
    {
        var added = MemberOf(world.NodeAt(node).Number) with { PromoteWhenCaughtUp = !learner };
        Request($"add {node}{(learner ? " as a learner" : "")}",
            now => now.Find(added.Id) is null ? (now.Voters, [.. now.Learners, added]) : null);
    }

    public void RemoveMember(int node)
    {
        var id = world.NodeAt(node).Id;
        Request($"remove {node}", now => now.Find(id) is not null
            ? ([.. now.Voters.Where(member => member.Id != id)], [.. now.Learners.Where(member => member.Id != id)])
            : null);
    }

    public void SwitchRole(int node)
    {
        var id = world.NodeAt(node).Id;
        Request($"switch the role of {node}", now => now.Find(id) is not { } member ? null
            : now.IsVoter(id) ? ([.. now.Voters.Where(other => other.Id != id)], [.. now.Learners, member])
            : ([.. now.Voters, member], [.. now.Learners.Where(other => other.Id != id)]));
    }

    public void ReplaceMember(int old, int by)
    {
        var (gone, next) = (world.NodeAt(old).Id, world.NodeAt(by).Id);
        Request($"replace {old} by {by}",
            now => now.IsVoter(gone) && now.Learners.FirstOrDefault(learner => learner.Id == next) is { } learner
            ? ([.. now.Voters.Where(member => member.Id != gone), learner],
                [.. now.Learners.Where(member => member.Id != next)])
            : null);
    }

    public void WipeDisk(int node)
    {
        world.RequireUsable();
        var wiped = world.NodeAt(node);
        var mayLose = world.Options.AutoJoin
            ? world.Nodes.Take(world.Options.Nodes).Any(initial => initial != wiped && initial.HasFirstDisk)
            : CanLose(wiped);
        if (wiped.IsLeftBehind || !mayLose) return;
        processes.Crash(node);
        world.Note($"n{node}", "disk wiped");
        world.Counters.DisksWiped++;
        ReplaceDisk(wiped);
        // The only initial member would bootstrap a second cluster.
        if (world.Options.Nodes == 1) wiped.Joins = true;
    }

    public void WipeDiskInBootstrap(int node, TimeSpan after)
    {
        SimulatedWorld.RequireDuration(after);
        _wipesInBootstrap.Enqueue((world.NodeAt(node).Number, after));
    }

    public void StartEmpty(int node)
    {
        world.RequireUsable();
        var empty = world.NodeAt(node);
        if (!empty.IsWiped || empty.IsLeftBehind || !IsRemoved(empty.Id)) return;
        processes.Crash(node);
        // Data written since the wipe must not survive into the new membership.
        ReplaceDisk(empty);
        (empty.Joins, empty.IsWiped) = (true, false);
        processes.Restart(node);
    }

    public void MendWipedDisks(TimeSpan? patience)
    {
        var until = world.Now + (patience ?? SimulatedWorld.DefaultPatience);
        while (world.Nodes.FirstOrDefault(node => node.IsWiped) is { } wiped)
        {
            world.RunUntilLeader(until - world.Now);
            if (IsRemoved(wiped.Id)) StartEmpty(wiped.Number);
            else RemoveMember(wiped.Number);
            world.RunFor(100.Milliseconds());
            if (world.Now >= until)
                world.Fail("wiped disks stay", $"Node {wiped.Number}, whose disk was wiped, was not removed in time. "
                    + $"{world.WhyNotConverged()}");
            world.ThrowIfFailed();
        }
    }

    public bool RunUntilJoined(TimeSpan? patience)
    {
        var joins = new JoinOutcome(world);
        world.RunUntil("every node votes", () => joins.HaveAllJoined || joins.WaitsForRecovery, patience);
        if (joins.HaveAllJoined) return true;
        world.Counters.MajoritiesLost++;
        if (joins.WhyNotExplained() is { } why) world.Fail("explain does not name recover", why);
        world.ThrowIfFailed();
        return false;
    }

    /// <summary>Schedules the next wipe of <see cref="WipeDiskInBootstrap"/>.</summary>
    public void OnBootstrapAccepted()
    {
        if (!_wipesInBootstrap.TryDequeue(out var wipe)) return;
        world.Kernel.After(wipe.After, 0, null, () =>
        {
            if (world.AreFaultsOver) return;
            WipeDisk(wipe.Node);
            processes.Restart(wipe.Node);
        });
    }

    /// <summary>After a forced recovery, earlier requests can no longer take effect.</summary>
    public void ForgetRequests() => _requests.Clear();

    static void ReplaceDisk(SimulatedNode node)
    {
        var lost = node.View;
        node.Wipe();
        node.History.View.Replace(lost, node.View);
    }

    bool IsRemoved(NodeId node) => world.Leader is { } leading && world.NodeAt(leading).View.State is { } leader
        && leader.Configuration.Find(node) is null && leader.Configurations.EffectiveIndex <= leader.CommitIndex;

    bool CanLose(SimulatedNode wiped)
    {
        var holders = Holders(wiped);
        // Any node's configuration may be in force.
        return world.Leader is not null
            && world.Nodes.Select(node => node.View.State).OfType<NodeState>()
            .SelectMany(state => MayBecome(state.Configuration)).All(quorum => quorum.Holds(holders.Contains))
            && _requests.Where(request => world.Now - request.At < LongestInFlight)
            .All(request => request.Target.Quorum.Holds(holders.Contains));
    }

    /// <summary>
    /// The present quorum, and that after promotions by a leader that has not yet noticed a lost disk.
    /// </summary>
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
        var last = world.History.View.Nodes.Select(node => node.State?.CommitIndex ?? LogIndex.Zero)
            .Append(world.Committed).Append(LogIndex.Zero.Next).Max();
        return [.. world.Nodes.Where(node => node != without && !node.IsWiped && node.View.Disk.Last.Index >= last
            && !node.View.Disk.IsLogVoid).Select(node => node.Id)];
    }

    Member MemberOf(int number) => new(world.NodeAt(number).Id, world.NodeAt(number).Member.Address);

    void Request(string what, Func<Configuration, (IReadOnlyList<Member>, IReadOnlyList<Member>)?> change,
        JointUse joint = JointUse.WhenNeeded)
    {
        world.RequireUsable();
        if (world.Leader is not { } leading || world.NodeAt(leading) is not { View.State: { } state } leader) return;
        if (state.Configuration.IsJoint || change(state.Configuration) is not var (voters, learners)) return;
        // An operator does not rely on a lost disk, even if the leader has not noticed the loss yet.
        if (world.Nodes.Any(node => node.IsWiped) && !new Configuration(voters).Quorum.Holds(Holders(null).Contains))
            return;
        world.Note("", what);
        _requests.Add((world.Now, new Configuration(voters, learners)));
        var request = new MembershipRequest(world.Settings.ClusterId, world.GroupId, ++_changes, voters, learners,
            state.Configurations.EffectiveIndex) { Joint = joint };
        var host = world.ClientHosts[0];
        world.Kernel.RunAs(host, () => NodePath.Resolve((ExtendedActorSystem)host.System!, leader.Member.Address,
            world.GroupId).Tell(request, ActorRefs.NoSender));
    }
}
