using AkkaRaft.Storage;
using AkkaRaft.TestKit.Cluster;
using AkkaRaft.TestKit.Kernel;
using AkkaRaft.TestKit.Network;

namespace AkkaRaft.TestKit;

public sealed partial class SimulatedCluster
{
    /// <summary>Changes the network. Messages in flight are affected only by partitions.</summary>
    public NetworkFaults NetworkFaults
    {
        get => Network.Faults;
        set
        {
            ArgumentNullException.ThrowIfNull(value);
            Network.Faults = value.Checked();
            _trace.Note(Now, "", $"network: {value}");
            Observer?.NetworkChanged();
        }
    }

    /// <summary>Partitions the network. A node in no group is isolated. Clients reach only the first group.</summary>
    /// <param name="groups">Numbers of nodes, each at most once.</param>
    public void Partition(params int[][] groups) => CutInto(groups, Reach.FirstGroup);

    /// <summary>Like <see cref="Partition"/>, but clients reach all nodes.</summary>
    /// <param name="groups">Numbers of nodes, each at most once.</param>
    public void PartitionNodes(params int[][] groups) => CutInto(groups, Reach.AllNodes);

    enum Reach
    {
        FirstGroup,
        AllNodes,
    }

    void CutInto(int[][] groups, Reach clients)
    {
        ArgumentNullException.ThrowIfNull(groups);
        if (groups.Contains(null!))
            throw new ArgumentException("A group is null. Nothing was cut. A group without nodes is [].",
                nameof(groups));
        foreach (var node in groups.SelectMany(group => group)) NodeAt(node);
        if (groups.SelectMany(group => group).Count() != groups.SelectMany(group => group).Distinct().Count())
            throw new ArgumentException("A node is in two groups, or twice in one. Nothing was cut. Name each once.",
                nameof(groups));
        var what = $"partition {string.Join(" | ", groups.Select(group => string.Join(",", group)))}";
        _trace.Note(Now, "", what);
        int GroupOf(int node) =>
            Array.FindIndex(groups, group => group.Contains(node)) is >= 0 and var at ? at : groups.Length + node;
        foreach (var from in _nodes)
        {
            foreach (var to in _nodes)
            {
                if (from != to) Cut($"n{from.Number}", $"n{to.Number}", GroupOf(from.Number) != GroupOf(to.Number));
            }

            foreach (var client in _clientHosts)
            {
                var isCut = clients == Reach.FirstGroup && GroupOf(from.Number) != 0;
                Cut($"n{from.Number}", client.Name, isCut);
                Cut(client.Name, $"n{from.Number}", isCut);
            }
        }

        Observer?.CutsChanged(what);
    }

    /// <summary>Cuts one direction of a link.</summary>
    /// <param name="from">The sender's number.</param>
    /// <param name="to">The receiver's number.</param>
    public void CutOneWay(int from, int to)
    {
        if (from == to) throw new ArgumentException($"Node {from} has no link to itself. Nothing was cut.", nameof(to));
        _trace.Note(Now, "", $"cut {from} -> {to}");
        Cut($"n{NodeAt(from).Number}", $"n{NodeAt(to).Number}", true);
        Observer?.CutsChanged($"cut {from} -> {to}");
    }

    /// <summary>Isolates a node from all nodes and clients.</summary>
    /// <param name="node">Its number.</param>
    public void Isolate(int node)
    {
        _trace.Note(Now, "", $"isolate {node}");
        var name = $"n{NodeAt(node).Number}";
        foreach (var other in _nodes.Select(other => $"n{other.Number}").Concat(_clientHosts.Select(host => host.Name)))
        {
            if (other == name) continue;
            Cut(name, other, true);
            Cut(other, name, true);
        }

        Observer?.CutsChanged($"isolate {node}");
    }

    /// <summary>
    /// Delays all messages between a node and the others, and keeps their order. Clients still reach the node. Neither
    /// <see cref="Heal"/> nor a restart ends it, but <see cref="EndFaults"/> does. Of two stalls the later end counts.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <param name="duration">How long.</param>
    /// <param name="direction">Seen from the node.</param>
    public void StallLinks(int node, TimeSpan duration, LinkDirection direction = LinkDirection.Both)
    {
        RequireUsable();
        RequireDuration(duration);
        if (!Enum.IsDefined(direction))
            throw new ArgumentOutOfRangeException(nameof(direction), direction,
                "There is no such direction of links. Nothing hangs.");
        var stalled = NodeAt(node);
        var what = direction switch
        {
            LinkDirection.To => "links from the other nodes hang",
            LinkDirection.From => "links to the other nodes hang",
            _ => "links to and from the other nodes hang",
        };
        _trace.Note(Now, $"n{node}", $"{what} for {duration.TotalSeconds:0.###} s");
        foreach (var other in _nodes)
        {
            if (other == stalled) continue;
            if (direction != LinkDirection.To) Network.Stall($"n{node}", $"n{other.Number}", duration);
            if (direction != LinkDirection.From) Network.Stall($"n{other.Number}", $"n{node}", duration);
        }

        Observer?.LinksHang(stalled, duration, what);
    }

    /// <summary>Does <see cref="StallLinks"/> to the <see cref="Leader"/>, if there is one.</summary>
    /// <param name="duration">How long.</param>
    /// <param name="direction">Seen from the leader.</param>
    public void StallLeaderLinks(TimeSpan duration, LinkDirection direction = LinkDirection.Both)
    {
        if (Leader is { } leader) StallLinks(leader, duration, direction);
    }

    /// <summary>Heals all partitions and cut links.</summary>
    public void Heal()
    {
        _trace.Note(Now, "", "heal");
        Network.HealAll();
        Observer?.CutsChanged("heal");
    }

    /// <summary>
    /// Kills a node, like <c>kill -9</c> or a power failure: unacknowledged writes may be lost, also in part.
    /// </summary>
    /// <param name="node">Its number.</param>
    public void Crash(int node) => GoDown(node, "crash");

    void GoDown(int node, string what)
    {
        var crashed = NodeAt(node);
        if (crashed.Host is null) return;
        _trace.Note(Now, $"n{node}", what);
        _counters.Crashes++;
        crashed.Crash();
        if (crashed.IsLeftBehind) _leftBehindUntil = Now;
        Observer?.Crashed(crashed, what);
        _history.View.Now = Now;
        foreach (var invariant in crashed.History.Invariants) invariant.OnCrashed(crashed.View, crashed.History.View);
    }

    /// <summary>Crashes the <see cref="Leader"/>, if there is one.</summary>
    public void CrashLeader()
    {
        if (Leader is { } leader) Crash(leader);
    }

    /// <summary>Crashes a node in the middle of its work. No effect if it is down.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="messages">The messages that its actors handle before; at least 1.</param>
    public void CrashAfter(int node, int messages)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(messages);
        if (NodeAt(node).Host is null) return;
        NodeAt(node).MessagesToCrash = messages;
        _trace.Note(Now, $"n{node}", $"to crash after {messages} messages");
    }

    /// <summary>Crashes a node during the next snapshot that it gets. It may be down now.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="messages">The messages that its actors handle after the begin; at least 1.</param>
    public void CrashInInstall(int node, int messages)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(messages);
        NodeAt(node).MessagesToCrashInInstall = messages;
        _trace.Note(Now, $"n{node}", $"to crash {messages} messages into the next snapshot that it gets");
    }

    /// <summary>
    /// Starts a node that is down. No effect if a recovery forbids its return (<see cref="RecoverFrom"/>).
    /// </summary>
    /// <param name="node">Its number.</param>
    public void Restart(int node)
    {
        RequireUsable();
        var started = NodeAt(node);
        if (started.Host is not null || _isRecovering || (started.IsLeftBehind && !MayComeBack(started))) return;
        _trace.Note(Now, $"n{node}", "start");
        Observer?.Starts(started);
        var settings = _settings.WithNodeId(started.Id);
        if (settings.TableStore == RaftTableStore.Disk && started.SwitchesToMemory())
            settings = settings.WithTableStore(RaftTableStore.Memory);
        var machine = started.RunsNext ? _options.NextStateMachine! : _options.StateMachine;
        started.Boot(started.Joins && !_options.AutoJoin ? settings.WithMembers().WithJoin(true) : settings, machine);
    }

    /// <summary>Pauses a node, as in a long garbage collection; its clock runs on.</summary>
    /// <param name="node">Its number.</param>
    public void Pause(int node)
    {
        if (NodeAt(node).Host is not { IsPaused: false } host) return;
        _trace.Note(Now, $"n{node}", "pause");
        _counters.Pauses++;
        host.Pause();
        Observer?.Paused(NodeAt(node));
    }

    /// <summary>Ends a pause.</summary>
    /// <param name="node">Its number.</param>
    public void Resume(int node)
    {
        if (NodeAt(node).Host is not { IsPaused: true } host) return;
        _trace.Note(Now, $"n{node}", "resume");
        host.Resume();
        Observer?.Resumed(NodeAt(node));
    }

    /// <summary>Restarts a client: its operation ends as unknown, and it knows only the contact points.</summary>
    /// <param name="client">Its number, from 1.</param>
    public void RestartClient(int client)
    {
        var restarted = ClientAt(client);
        _trace.Note(Now, restarted.Host.Name, $"client {client} starts again");
        _counters.ClientRestarts++;
        restarted.Restart();
    }

    /// <summary>
    /// Runs a client's next operations in a node's process, through <see cref="RaftGroup.Client"/>. Its messages to
    /// that node are not serialized, and a crash of the node ends its operation as unknown. While the node is down, or
    /// has no handler for the input, the client uses its own process.
    /// </summary>
    /// <param name="client">Its number, from 1.</param>
    /// <param name="node">The node's number; 0 for the client's own process.</param>
    public void MoveClient(int client, int node)
    {
        var moved = ClientAt(client);
        moved.Node = node == 0 ? null : NodeAt(node);
        _trace.Note(Now, node == 0 ? moved.Host.Name : $"n{node}", $"client {client} runs in this process");
    }

    /// <summary>Does <see cref="MoveClient"/> to the <see cref="Leader"/>, if there is one.</summary>
    /// <param name="client">Its number, from 1.</param>
    public void MoveClientToLeader(int client)
    {
        if (Leader is { } leader) MoveClient(client, leader);
    }

    /// <summary>
    /// Blocks a node's state machine, as a slow handler does. It resumes with the first command that reaches the node
    /// after the duration, or one second later. No effect if the node is down.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <param name="duration">How long at least.</param>
    public void StallStateMachine(int node, TimeSpan duration)
    {
        RequireDuration(duration);
        if (NodeAt(node) is not { Host: { } host, MachineActor: { } machine }) return;
        _trace.Note(Now, $"n{node}", $"state machine blocks for {duration.TotalSeconds:0.###} s");
        _counters.StateMachineStalls++;
        host.MachineStall.Begin(ActorNames.Stable(machine), duration);
    }

    /// <summary>Does <see cref="StallStateMachine"/> to the <see cref="Leader"/>, if there is one.</summary>
    /// <param name="duration">How long at least.</param>
    public void StallLeaderStateMachine(TimeSpan duration)
    {
        if (Leader is { } leader) StallStateMachine(leader, duration);
    }

    /// <summary>
    /// Blocks a node's state machine until its process ends. After <see cref="EndFaults"/> an operator restarts the
    /// process, but not while it leads other voters: it must hand over by itself.
    /// </summary>
    /// <param name="node">Its number.</param>
    public void HangStateMachine(int node)
    {
        if (NodeAt(node) is not { Host.MachineStall: { Hung: null } stall, MachineActor: { } machine }) return;
        _trace.Note(Now, $"n{node}", "state machine hangs");
        _counters.StateMachineHangs++;
        stall.Hung = ActorNames.Stable(machine);
    }

    /// <summary>
    /// The next command handler on this node throws after it has made its writes, as a logger with a full disk would
    /// make it. A machine without tables is exempt, and an only voter unless it replays.
    /// </summary>
    /// <param name="node">Its number.</param>
    public void FailNextHandler(int node) => NodeAt(node).Failure.IsArmed = true;

    /// <returns>False if this command has failed so before: that would not be once, on one replica.</returns>
    internal bool TryInjectFailure(SimulatedNode node, EntryId entry)
    {
        if (!_injectedFailures.Add(entry)) return false;
        _trace.Note(Now, $"n{node.Number}", $"the handler of entry {entry} throws");
        _counters.InjectedHandlerFailures++;
        return true;
    }

    internal bool HasInjectedFailureAt(EntryId entry) => _injectedFailures.Contains(entry);

    void RestartIfHung(SimulatedNode node)
    {
        if (node.Host?.MachineStall.Hung is null) return;
        if (node.View.State is { Role: RaftRole.Leader, IsOnlyVoter: false })
        {
            Kernel.After(1.Seconds(), 0, null, () => RestartIfHung(node));
            return;
        }

        Crash(node.Number);
        Restart(node.Number);
    }

    /// <summary>A client requests a leadership transfer (thesis 3.10). Does not wait for it.</summary>
    /// <param name="to">Null for the most up-to-date node.</param>
    /// <param name="client">Its number, from 1.</param>
    public void TransferLeadership(int? to = null, int client = 1)
    {
        RequireUsable();
        var asking = ClientAt(client);
        NodeId? target = to is { } number ? NodeAt(number).Id : null;
        _trace.Note(Now, asking.Host.Name, $"transfer leadership{(to is null ? "" : $" to {to}")}");
        _counters.TransfersAsked++;
        asking.TransferLeadership(target, () => _counters.TransfersDone++);
    }

    /// <summary>Changes the speed of a node's clock.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="rate">Its seconds per true second, 0.01 to 100.</param>
    public void SetClockRate(int node, double rate)
    {
        if (rate is not (>= 0.01 and <= 100))
            throw new ArgumentOutOfRangeException(nameof(rate), rate,
                "A clock's rate is between 0.01 and 100; 1 is right.");
        NodeAt(node).Clock.SetRate(rate);
        _history.View.SlowestClockRate = Math.Min(_history.View.SlowestClockRate, rate);
        _trace.Note(Now, $"n{node}", $"clock rate {rate}");
        _counters.ClockChanges++;
        Observer?.ClockChanged(NodeAt(node));
    }

    /// <summary>Sets a node's wall clock wrong.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="skew">Positive for ahead; at most a year.</param>
    public void SetClockSkew(int node, TimeSpan skew)
    {
        if (skew.Duration() > TimeSpan.FromDays(365))
            throw new ArgumentOutOfRangeException(nameof(skew), skew,
                "A clock is wrong by a year at most. Nothing was changed.");
        NodeAt(node).Clock.Skew = skew;
        _trace.Note(Now, $"n{node}", $"clock skew {skew}");
        _counters.ClockChanges++;
        Observer?.ClockChanged(NodeAt(node));
    }

    /// <summary>Changes a node's disk.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="faults">Its faults from now on.</param>
    public void SetDiskFaults(int node, DiskFaults faults)
    {
        ArgumentNullException.ThrowIfNull(faults);
        NodeAt(node).Disk.Faults = faults;
        _trace.Note(Now, $"n{node}", $"disk: {faults}");
        Observer?.DiskChanged(NodeAt(node));
    }

    /// <summary>Stalls a node's disk: no operation takes effect.</summary>
    /// <param name="node">Its number.</param>
    /// <param name="duration">How long.</param>
    public void StallDisk(int node, TimeSpan duration)
    {
        RequireDuration(duration);
        NodeAt(node).Disk.Stall(duration);
        _trace.Note(Now, $"n{node}", $"disk hangs for {duration.TotalSeconds:0.###} s");
        Observer?.DiskHangs(NodeAt(node), duration);
    }

    /// <summary>
    /// Corrupts a node's data permanently; the node should repair itself when it detects this. No effect where it could
    /// not (docs/repair.md): without a data folder, before format 5, on an only voter, on both copies of the vote, or
    /// with zeros, a truncation or a deletion that looks like a crash during a write. Those three need a node that is
    /// down.
    /// </summary>
    /// <param name="node">Its number.</param>
    /// <param name="file">Where.</param>
    /// <param name="how">What happens there.</param>
    /// <param name="place">Counts the blocks in use from the last one, 0, and wraps around.</param>
    /// <returns>Whether it had an effect.</returns>
    public bool Corrupt(int node, NodeFile file, Corruption how = Corruption.FlippedBit, int place = 0)
    {
        RequireUsable();
        ArgumentOutOfRangeException.ThrowIfNegative(place);
        if (!Enum.IsDefined(file) || !Enum.IsDefined(how))
            throw new ArgumentException($"There is no corruption {how} of a file {file}. Nothing was changed.");
        if (NodeAt(node).Corruption.Try(file, how, place) is not { } where) return false;
        _trace.Note(Now, $"n{node}", $"corrupt: {how} in {where}");
        _counters.Corruptions++;
        if (file == NodeFile.Log && VoteFile.TryRead(NodeAt(node).Disk.Data.Group(GroupId)) is { State: var copy })
            NodeAt(node).View.Disk.SecondCopy = (copy.Term, copy.VotedFor);
        return true;
    }

    /// <summary>From now on another group writes to the node's log, and verifies its part at each start.</summary>
    /// <param name="node">Its number.</param>
    public void ShareLog(int node)
    {
        RequireUsable();
        var host = NodeAt(node);
        if (host.Neighbor is not null) return;
        host.Neighbor = new NeighborGroup(host, Random.For($"neighbor of node {node}"),
            what => Fail("shared log", what));
        host.StartNeighbor();
    }

    /// <summary>Ends all faults and pauses, starts all nodes, and moves clients back to their own processes.</summary>
    public void EndFaults()
    {
        _trace.Note(Now, "", "all faults end");
        _areFaultsOver = true;
        Observer?.FaultsEnded();
        Network.HealAll();
        Network.EndStalls();
        Network.Faults = NetworkFaults.None;
        foreach (var client in _clients) client.Node = null;
        foreach (var node in _nodes)
        {
            node.Disk.Faults = DiskFaults.None;
            node.Disk.EndStalls();
            node.Host?.MachineStall.End();
            node.Clock.Skew = TimeSpan.Zero;
            if (node.Clock.Rate != 1) node.Clock.SetRate(1);
            node.MessagesToCrash = null;
            node.MessagesToCrashInInstall = null;
            node.FailsInstall = false;
            if (HasDataFolders) node.Disk.Data.Snapshots(GroupId).BeforeFailingReplace = null;
            node.Failure.IsArmed = false;
            Resume(node.Number);
            Restart(node.Number);
            RestartIfHung(node);
        }
    }

    void Cut(string from, string to, bool isCut)
    {
        if (isCut && !Network.IsCut(from, to)) _counters.Cuts++;
        Network.SetCut(from, to, isCut);
    }
}
