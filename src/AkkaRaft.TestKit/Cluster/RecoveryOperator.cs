using AkkaRaft.TestKit.Invariants;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>Recovers a group from one survivor after quorum loss, and adds the other nodes again.</summary>
internal sealed class RecoveryOperator(SimulatedWorld world, NodeProcesses processes, MembershipOperator membership)
{
    public void RecoverFrom(int survivor, params int[] others)
    {
        ArgumentNullException.ThrowIfNull(others);
        world.RequireUsable();
        var recovered = world.NodeAt(survivor);
        List<NodeId> wanted = [recovered.Id, .. others.Select(number => world.NodeAt(number).Id)];
        if (recovered.IsLeftBehind || recovered.IsWiped || IsEmpty(recovered.View)
            || recovered.Corruption.HasHappened) return;
        foreach (var node in world.Nodes) processes.Crash(node.Number);
        var until = world.Now + SimulatedWorld.DefaultPatience;
        while (!TryRecover(recovered, wanted))
        {
            if (world.Now >= until)
                world.Fail("recovery", $"The disk of node {survivor} failed until there was no time left.");
            world.RunFor(100.Milliseconds());
        }

        foreach (var node in world.Nodes.Where(node => !node.IsLeftBehind)) processes.Restart(node.Number);
    }

    /// <summary>
    /// Makes a node that is down the only voter (<see cref="RaftOfflineNode.Recover"/>). Nodes that are not among the
    /// <paramref name="survivors"/> are left behind.
    /// </summary>
    public RaftOfflineReport Recover(int node, params int[] survivors)
    {
        world.RequireUsable();
        var recovered = world.NodeAt(node);
        NodeId[] left = [.. survivors.Select(number => world.NodeAt(number).Id)];
        var report = WorkOffline(recovered, offline => offline.Recover(left)).GetAwaiter().GetResult();
        BeginHistory(recovered);
        return report;
    }

    public void StartAnew(int node)
    {
        world.RequireUsable();
        var anew = world.NodeAt(node);
        if (!anew.IsLeftBehind) return;
        processes.Crash(node);
        anew.Wipe();
        world.History.View.Add(anew.View);
        (anew.History, anew.Joins, anew.IsWiped, anew.IsLeftBehind) = (world.History, true, false, false);
        processes.Restart(node);
    }

    public void MendRecoveries(TimeSpan? patience)
    {
        var until = world.Now + (patience ?? SimulatedWorld.DefaultPatience);
        foreach (var node in world.Nodes) StartAnew(node.Number);
        while (true)
        {
            world.RunUntilLeader(until - world.Now);
            var members = world.NodeAt(world.Leader!.Value).View.State!.Configuration;
            var missing = world.Nodes.FirstOrDefault(node => node.IsToReturn && members.Find(node.Id) is null);
            if (missing is null) break;
            membership.AddMember(missing.Number);
            world.RunFor(100.Milliseconds());
            if (world.Now >= until)
                world.Fail("nodes stay behind", $"Node {missing.Number} is not added. {world.WhyNotConverged()}");
            world.ThrowIfFailed();
        }

        foreach (var node in world.Nodes) node.IsToReturn = false;
    }

    /// <returns>False if the disk failed; another try may succeed.</returns>
    bool TryRecover(SimulatedNode node, IReadOnlyList<NodeId> wanted)
    {
        var work = WorkOffline(node, async offline =>
        {
            var members = offline.Report.Configuration;
            if (members.Find(node.Id) is null) return offline.Report;
            return await offline.Recover([.. wanted.Where(id => members.Find(id) is not null).Distinct()]);
        });
        if (work.Exception?.InnerException is RaftStorageException) return false;
        if (work.GetAwaiter().GetResult().Configuration.Find(node.Id) is not null) BeginHistory(node);
        return true;
    }

    /// <summary>The node must be down; none starts meanwhile.</summary>
    Task<RaftOfflineReport> WorkOffline(SimulatedNode node, Func<RaftOfflineNode, Task<RaftOfflineReport>> what)
    {
        world.Note(node.Name, "an operator recovers it");
        Task<RaftOfflineReport>? work = null;
        processes.IsRecovering = true;
        var host = node.BootOffline(system => work = Work(system));
        world.RunUntil($"node {node.Number} is recovered", () => work!.IsCompleted);
        node.EndOffline(host);
        processes.IsRecovering = false;
        return work!;

        async Task<RaftOfflineReport> Work(Akka.Actor.ActorSystem system)
        {
            await using var offline = await RaftOfflineNode.Open(system, world.Settings.WithNodeId(node.Id));
            return await what(offline);
        }
    }

    /// <summary>Begins a new history (the log until the next recovery) for the survivor and the empty nodes.</summary>
    void BeginHistory(SimulatedNode survivor)
    {
        world.Counters.Recoveries++;
        var empty = world.Nodes.Where(node => node != survivor && node.Joins && IsEmpty(node.View)).ToList();
        foreach (var other in world.Nodes.Except([survivor, .. empty])) other.IsLeftBehind = other.IsToReturn = true;
        // A late message of the old leader would give an empty node the old history, and only an operator ends that.
        foreach (var node in empty) world.Network.DropInFlightTo(node.Name);
        world.Lineage.End(survivor.History, survivor.View.Disk, world.Now);
        world.History = survivor.History.Recovered(survivor.View, [.. empty.Select(node => node.View)]);
        foreach (var node in empty.Append(survivor)) (node.History, node.IsLeftBehind) = (world.History, false);
        survivor.IsToReturn = false;
        world.History.View.Clients.BeginHistory();
        foreach (var client in world.Clients) client.BeginHistory();
        world.Committed = world.History.Committed.Last;
        membership.ForgetRequests();
    }

    static bool IsEmpty(NodeView node) =>
        node.Disk is { Floor: null, Last.Index.Value: 0 }
        && (node.State is null || node.State.Log.Last == EntryId.Zero);
}
