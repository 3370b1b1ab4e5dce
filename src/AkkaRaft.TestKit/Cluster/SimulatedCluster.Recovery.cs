using AkkaRaft.TestKit.Cluster;
using AkkaRaft.TestKit.Invariants;

namespace AkkaRaft.TestKit;

public sealed partial class SimulatedCluster
{
    readonly Lineage _lineage = new();

    bool _isRecovering;
    TimeSpan? _leftBehindUntil;

    /// <summary>
    /// Loses a majority permanently: all nodes crash, and the survivor becomes the only voter with its own data
    /// (<see cref="RaftOfflineNode.Recover"/>). The others are left behind: one at a time may <see cref="Restart"/>
    /// with old data, if it cannot serve clients alone. <see cref="StartAnew"/> and a membership change bring them
    /// back. No effect if the survivor was left behind, wiped or corrupted, has no data, or is no member.
    /// </summary>
    /// <param name="survivor">Its number.</param>
    /// <param name="others">Numbers of nodes that stay members, if the survivor knows them, and only need
    /// <see cref="StartAnew"/>.</param>
    /// <exception cref="SimulationFailedException">Not in time, or the run failed.</exception>
    public void RecoverFrom(int survivor, params int[] others)
    {
        ArgumentNullException.ThrowIfNull(others);
        RequireUsable();
        var recovered = NodeAt(survivor);
        List<NodeId> wanted = [recovered.Id, .. others.Select(number => NodeAt(number).Id)];
        if (recovered.IsLeftBehind || recovered.IsWiped || IsEmpty(recovered.View)
            || recovered.Corruption.HasHappened) return;
        foreach (var node in _nodes) Crash(node.Number);
        var until = Now + DefaultPatience;
        while (!TryRecover(recovered, wanted))
        {
            if (Now >= until) Fail("recovery", $"The disk of node {survivor} failed until there was no time left.");
            RunFor(100.Milliseconds());
        }

        foreach (var node in _nodes.Where(node => !node.IsLeftBehind)) Restart(node.Number);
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
        if (work.GetAwaiter().GetResult().Configuration.Find(node.Id) is not null) Begin(node);
        return true;
    }

    /// <summary>
    /// Makes a node that is down the only voter (<see cref="RaftOfflineNode.Recover"/>). Nodes that are not among the
    /// <paramref name="survivors"/> are left behind.
    /// </summary>
    internal RaftOfflineReport Recover(int node, params int[] survivors)
    {
        RequireUsable();
        var recovered = NodeAt(node);
        NodeId[] left = [.. survivors.Select(number => NodeAt(number).Id)];
        var report = WorkOffline(recovered, offline => offline.Recover(left)).GetAwaiter().GetResult();
        Begin(recovered);
        return report;
    }

    /// <summary>The node must be down; none starts meanwhile.</summary>
    Task<RaftOfflineReport> WorkOffline(SimulatedNode node, Func<RaftOfflineNode, Task<RaftOfflineReport>> what)
    {
        _trace.Note(Now, $"n{node.Number}", "an operator recovers it");
        Task<RaftOfflineReport>? work = null;
        _isRecovering = true;
        var host = node.BootOffline(system => work = Work(system));
        RunUntil(new Condition($"node {node.Number} is recovered", _ => work!.IsCompleted));
        node.EndOffline(host);
        _isRecovering = false;
        return work!;

        async Task<RaftOfflineReport> Work(Akka.Actor.ActorSystem system)
        {
            await using var offline = await RaftOfflineNode.Open(system, _settings.WithNodeId(node.Id));
            return await what(offline);
        }
    }

    /// <summary>Begins a history of the survivor and of nodes without data.</summary>
    void Begin(SimulatedNode survivor)
    {
        _counters.Recoveries++;
        List<SimulatedNode> empty = [.. _nodes.Where(node => node != survivor && node.Joins && IsEmpty(node.View))];
        foreach (var other in _nodes.Except([survivor, .. empty])) other.IsLeftBehind = other.IsToReturn = true;
        // A late message of the old leader would give an empty node the old history, and only an operator ends that.
        foreach (var node in empty) Network.DropInFlightTo(node.Address.Host!);
        _lineage.End(survivor.History, survivor.View.Disk, Now);
        _history = survivor.History.Recovered(survivor.View, [.. empty.Select(node => node.View)]);
        foreach (var node in empty.Append(survivor)) (node.History, node.IsLeftBehind) = (_history, false);
        survivor.IsToReturn = false;
        _history.View.Clients.BeginHistory();
        foreach (var client in _clients) client.BeginHistory();
        _committed = _history.Committed.Last;
        _asked.Clear();
    }

    static bool IsEmpty(NodeView node) =>
        node.Disk is { Floor: null, Last.Index.Value: 0 }
        && (node.State is null || node.State.Log.Last == EntryId.Zero);

    /// <summary>Empties a node that a recovery left behind, and starts it for <see cref="AddMember"/>.</summary>
    /// <param name="node">Its number.</param>
    public void StartAnew(int node)
    {
        RequireUsable();
        var anew = NodeAt(node);
        if (!anew.IsLeftBehind) return;
        Crash(node);
        anew.Wipe();
        _history.View.Add(anew.View);
        (anew.History, anew.Joins, anew.IsWiped, anew.IsLeftBehind) = (_history, true, false, false);
        Restart(node);
    }

    /// <summary>Starts all nodes that recoveries left behind anew, and adds them.</summary>
    /// <param name="patience">The most virtual time; null for <see cref="DefaultPatience"/>.</param>
    /// <exception cref="SimulationFailedException">Not in time, or the run failed.</exception>
    public void MendRecoveries(TimeSpan? patience = null)
    {
        var until = Now + (patience ?? DefaultPatience);
        foreach (var node in _nodes) StartAnew(node.Number);
        while (true)
        {
            RunUntil(Conditions.LeaderElected, until - Now);
            var members = NodeAt(Leader!.Value).View.State!.Configuration;
            var missing = _nodes.FirstOrDefault(node => node.IsToReturn && members.Find(node.Id) is null);
            if (missing is null) break;
            AddMember(missing.Number);
            RunFor(100.Milliseconds());
            if (Now >= until) Fail("nodes stay behind", $"Node {missing.Number} is not added. {WhyNotConverged()}");
            ThrowIfFailed();
        }

        foreach (var node in _nodes) node.IsToReturn = false;
    }

    /// <summary>Nodes left behind must never serve clients, which would see two states.</summary>
    bool MayComeBack(SimulatedNode node) =>
        _nodes.All(other => !other.IsLeftBehind || other.Host is null) && !ServesAlone(node);

    bool ServesAlone(SimulatedNode node)
    {
        var disk = node.View.Disk;
        var known = disk.Log.OfType<ConfigurationEntry>().Select(change => change.Configuration);
        if (disk.Snapshot is { } snapshot) known = known.Append(snapshot.Meta.Configuration);
        var foundedAlone = _options.Nodes == 1 && !node.Joins;
        return foundedAlone || known.Any(members => members.Quorum.Holds(voter => voter == node.Id));
    }

    /// <summary>Whether an operation may have run in another history.</summary>
    internal bool MayBeOfAnotherHistory(Operation operation) =>
        _history.View.Clients.IsOfEarlierHistory(operation.Number)
        || (operation.IsLocal && WasLeftBehindUp(operation.Invoked));

    bool WasLeftBehindUp(TimeSpan since) =>
        _leftBehindUntil >= since || _nodes.Any(node => node.IsLeftBehind && node.Host is not null);

    /// <summary>Some history since the request must have the operation.</summary>
    void JudgeAcrossRecovery(Operation operation)
    {
        if (operation.IsLocal || _lineage.Explains(operation, _history)) return;
        _history.View.Report(
            "Clients Are Told The Truth",
            $"operation {operation.Number} of client {operation.Client} ({operation.Input}) got index "
            + $"{operation.Index}, and no history since it was sent has it there");
    }
}
