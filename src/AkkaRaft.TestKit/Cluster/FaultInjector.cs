using AkkaRaft.Storage;
using AkkaRaft.TestKit.Kernel;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>
/// Injects faults into the network, processes, clocks and disks. <see cref="SimulatedCluster"/> documents each one.
/// </summary>
internal sealed class FaultInjector(SimulatedWorld world, NodeProcesses processes)
{
    public void SetNetworkFaults(NetworkFaults value)
    {
        ArgumentNullException.ThrowIfNull(value);
        world.Network.Faults = value.Checked();
        world.Note("", $"network: {value}");
        world.Observer?.NetworkChanged();
    }

    public void Partition(int[][] groups, bool clientsReachAll)
    {
        ArgumentNullException.ThrowIfNull(groups);
        if (groups.Contains(null!))
            throw new ArgumentException("A group is null. Nothing was cut. A group without nodes is [].",
                nameof(groups));
        foreach (var node in groups.SelectMany(group => group)) world.NodeAt(node);
        if (groups.SelectMany(group => group).Count() != groups.SelectMany(group => group).Distinct().Count())
            throw new ArgumentException("A node is in two groups, or twice in one. Nothing was cut. Name each once.",
                nameof(groups));
        var what = $"partition {string.Join(" | ", groups.Select(group => string.Join(",", group)))}";
        world.Note("", what);
        int GroupOf(int node) =>
            Array.FindIndex(groups, group => group.Contains(node)) is >= 0 and var at ? at : groups.Length + node;
        foreach (var from in world.Nodes)
        {
            foreach (var to in world.Nodes)
            {
                if (from != to) Cut(from.Name, to.Name, GroupOf(from.Number) != GroupOf(to.Number));
            }

            foreach (var client in world.ClientHosts)
            {
                var isCut = !clientsReachAll && GroupOf(from.Number) != 0;
                Cut(from.Name, client.Name, isCut);
                Cut(client.Name, from.Name, isCut);
            }
        }

        world.Observer?.CutsChanged(what);
    }

    public void CutOneWay(int from, int to)
    {
        if (from == to) throw new ArgumentException($"Node {from} has no link to itself. Nothing was cut.", nameof(to));
        world.Note("", $"cut {from} -> {to}");
        Cut(world.NodeAt(from).Name, world.NodeAt(to).Name, true);
        world.Observer?.CutsChanged($"cut {from} -> {to}");
    }

    public void Isolate(int node)
    {
        world.Note("", $"isolate {node}");
        var name = world.NodeAt(node).Name;
        foreach (var other in world.Nodes.Select(each => each.Name).Concat(world.ClientHosts.Select(host => host.Name)))
        {
            if (other == name) continue;
            Cut(name, other, true);
            Cut(other, name, true);
        }

        world.Observer?.CutsChanged($"isolate {node}");
    }

    public void StallLinks(int node, TimeSpan duration, LinkDirection direction)
    {
        world.RequireUsable();
        SimulatedWorld.RequireDuration(duration);
        if (!Enum.IsDefined(direction))
            throw new ArgumentOutOfRangeException(nameof(direction), direction,
                "There is no such direction of links. Nothing hangs.");
        var stalled = world.NodeAt(node);
        var what = direction switch
        {
            LinkDirection.To => "links from the other nodes hang",
            LinkDirection.From => "links to the other nodes hang",
            _ => "links to and from the other nodes hang",
        };
        world.Note($"n{node}", $"{what} for {duration.TotalSeconds:0.###} s");
        foreach (var other in world.Nodes)
        {
            if (other == stalled) continue;
            if (direction != LinkDirection.To) world.Network.Stall($"n{node}", other.Name, duration);
            if (direction != LinkDirection.From) world.Network.Stall(other.Name, $"n{node}", duration);
        }

        world.Observer?.LinksHang(stalled, duration, what);
    }

    public void CloseConnections(int node, TimeSpan refuseFor)
    {
        world.RequireUsable();
        SimulatedWorld.RequireDuration(refuseFor);
        if (world.NodeAt(node).Host is not { } host) return;
        world.Note($"n{node}", $"connections close, and its port refuses for {refuseFor.TotalSeconds:0.###} s");
        world.Network.CloseConnections(host, refuseFor);
    }

    public void Heal()
    {
        world.Note("", "heal");
        world.Network.HealAll();
        world.Observer?.CutsChanged("heal");
    }

    public void CrashAfter(int node, int messages)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(messages);
        if (world.NodeAt(node).Host is null) return;
        world.NodeAt(node).MessagesToCrash = messages;
        world.Note($"n{node}", $"to crash after {messages} messages");
    }

    public void CrashInInstall(int node, int messages)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(messages);
        world.NodeAt(node).MessagesToCrashInInstall = messages;
        world.Note($"n{node}", $"to crash {messages} messages into the next snapshot that it gets");
    }

    public void Pause(int node)
    {
        if (world.NodeAt(node).Host is not { IsPaused: false } host) return;
        world.Note($"n{node}", "pause");
        world.Counters.Pauses++;
        host.Pause();
        world.Observer?.Paused(world.NodeAt(node));
    }

    public void Resume(int node)
    {
        if (world.NodeAt(node).Host is not { IsPaused: true } host) return;
        world.Note($"n{node}", "resume");
        host.Resume();
        world.Observer?.Resumed(world.NodeAt(node));
    }

    public void SlowHandlers(TimeSpan command, TimeSpan query, TimeSpan duration)
    {
        foreach (var time in (TimeSpan[])[command, query, duration]) SimulatedWorld.RequireDuration(time);
        world.Note("", $"commands take {command.TotalSeconds:0.####} s and queries {query.TotalSeconds:0.####} s, for "
            + $"{duration.TotalSeconds:0.###} s");
        world.Kernel.Load.SlowHandlers = (command, query, world.Now + duration);
    }

    public void KeepBusy(TimeSpan duration)
    {
        SimulatedWorld.RequireDuration(duration);
        world.Note("", $"all processes are busy for {duration.TotalSeconds:0.###} s");
        if (world.Now + duration > world.Kernel.Load.BusyUntil) world.Kernel.Load.BusyUntil = world.Now + duration;
    }

    public void RestartClient(int client)
    {
        var restarted = world.ClientAt(client);
        world.Note(restarted.Host.Name, $"client {client} starts again");
        world.Counters.ClientRestarts++;
        restarted.Restart();
    }

    public void MoveClient(int client, int node)
    {
        var moved = world.ClientAt(client);
        moved.Node = node == 0 ? null : world.NodeAt(node);
        world.Note(node == 0 ? moved.Host.Name : $"n{node}", $"client {client} runs in this process");
    }

    public void StallStateMachine(int node, TimeSpan duration)
    {
        SimulatedWorld.RequireDuration(duration);
        if (world.NodeAt(node) is not { Host: { } host, MachineActor: { } machine }) return;
        world.Note($"n{node}", $"state machine blocks for {duration.TotalSeconds:0.###} s");
        world.Counters.StateMachineStalls++;
        host.MachineStall.Begin(ActorNames.Stable(machine), duration);
    }

    public void HangStateMachine(int node)
    {
        if (world.NodeAt(node) is not { Host.MachineStall: { Hung: null } stall, MachineActor: { } machine }) return;
        world.Note($"n{node}", "state machine hangs");
        world.Counters.StateMachineHangs++;
        stall.Hung = ActorNames.Stable(machine);
        // A query is the only handler that every replica of a transactional group runs.
        if (world.NodeAt(node) is { View.State: not null, Machine: { Replicated.IsTransactional: true } hung }
            && hung.Replica.Entries.Activity is { Work: StateMachine.MachineWork.None } idle)
            idle.Begin(StateMachine.MachineWork.Query, 0, nameof(HangStateMachine));
    }

    public void TransferLeadership(int? to, int client)
    {
        world.RequireUsable();
        var asking = world.ClientAt(client);
        NodeId? target = to is { } number ? world.NodeAt(number).Id : null;
        world.Note(asking.Host.Name, $"transfer leadership{(to is null ? "" : $" to {to}")}");
        world.Counters.TransfersAsked++;
        asking.TransferLeadership(target, () => world.Counters.TransfersDone++);
    }

    public void SetClockRate(int node, double rate)
    {
        if (rate is not (>= 0.01 and <= 100))
            throw new ArgumentOutOfRangeException(nameof(rate), rate,
                "A clock's rate is between 0.01 and 100; 1 is an accurate clock.");
        world.NodeAt(node).Clock.SetRate(rate);
        world.History.View.SlowestClockRate = Math.Min(world.History.View.SlowestClockRate, rate);
        world.Note($"n{node}", $"clock rate {rate}");
        world.Counters.ClockChanges++;
        world.Observer?.ClockChanged(world.NodeAt(node));
    }

    public void SetClockSkew(int node, TimeSpan skew)
    {
        if (skew.Duration() > TimeSpan.FromDays(365))
            throw new ArgumentOutOfRangeException(nameof(skew), skew,
                "A clock is wrong by a year at most. Nothing was changed.");
        world.NodeAt(node).Clock.Skew = skew;
        world.Note($"n{node}", $"clock skew {skew}");
        world.Counters.ClockChanges++;
        world.Observer?.ClockChanged(world.NodeAt(node));
    }

    public void SetDiskFaults(int node, DiskFaults faults)
    {
        ArgumentNullException.ThrowIfNull(faults);
        world.NodeAt(node).Disk.Faults = faults;
        world.Note($"n{node}", $"disk: {faults}");
        world.Observer?.DiskChanged(world.NodeAt(node));
    }

    public void StallDisk(int node, TimeSpan duration)
    {
        SimulatedWorld.RequireDuration(duration);
        world.NodeAt(node).Disk.Stall(duration);
        world.Note($"n{node}", $"disk hangs for {duration.TotalSeconds:0.###} s");
        world.Observer?.DiskHangs(world.NodeAt(node), duration);
    }

    public bool Corrupt(int node, NodeFile file, Corruption how, int place)
    {
        world.RequireUsable();
        ArgumentOutOfRangeException.ThrowIfNegative(place);
        if (!Enum.IsDefined(file) || !Enum.IsDefined(how))
            throw new ArgumentException($"There is no corruption {how} of a file {file}. Nothing was changed.");
        var target = world.NodeAt(node);
        if (target.Corruption.Try(file, how, place) is not { } where) return false;
        world.Note($"n{node}", $"corrupt: {how} in {where}");
        world.Counters.Corruptions++;
        if (file == NodeFile.Log && VoteFile.TryRead(target.Disk.Data.Group(world.GroupId)) is { State: var copy })
            target.View.Disk.SecondCopy = (copy.Term, copy.VotedFor);
        return true;
    }

    public void ShareLog(int node)
    {
        world.RequireUsable();
        var host = world.NodeAt(node);
        if (host.Neighbor is not null) return;
        host.Neighbor = new NeighborGroup(host, world.Random.For($"neighbor of node {node}"),
            what => world.Fail("shared log", what));
        host.StartNeighbor();
    }

    public void DamageSnapshot(int node, int chunk)
    {
        world.RequireUsable();
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(chunk);
        var corrupted = world.NodeAt(node);
        var rows = corrupted.View.Disk.Snapshots;
        foreach (var slot in rows.Slots)
        {
            if (slot.Snapshot != rows.Newest || !TryCorruptChunk(corrupted, slot, chunk)) continue;
            corrupted.HasCorruptSnapshot = true;
            world.Note($"n{node}", $"chunk {chunk} of its snapshot of {slot.Snapshot.Last} is corrupt on disk");
            return;
        }

        throw new InvalidOperationException(
            $"Nothing was corrupted: the disk of node {node} has "
            + (rows.Newest is { } newest ? $"a snapshot of {newest.Last} without a chunk {chunk}." : "no snapshot."));
    }

    public void FailInstall(SimulatedNode node) =>
        node.FailInstall = world.HasDataFolders ? () => FailAfterLastChunk(node) : null;

    public void EndFaults()
    {
        world.Note("", "all faults end");
        world.AreFaultsOver = true;
        world.Observer?.FaultsEnded();
        world.Network.HealAll();
        world.Network.EndStalls();
        world.Kernel.Load.BusyUntil = TimeSpan.Zero;
        world.Kernel.Load.SlowHandlers = default;
        world.Network.Faults = NetworkFaults.None;
        foreach (var client in world.Clients) client.Node = null;
        foreach (var node in world.Nodes)
        {
            node.Disk.Faults = DiskFaults.None;
            node.Disk.EndStalls();
            node.Host?.MachineStall.End();
            node.Clock.Skew = TimeSpan.Zero;
            if (node.Clock.Rate != 1) node.Clock.SetRate(1);
            node.MessagesToCrash = null;
            node.MessagesToCrashInInstall = null;
            node.FailInstall = null;
            if (world.HasDataFolders) node.Disk.Data.Snapshots(world.GroupId).BeforeFailingReplace = null;
            (node.Failure.IsArmed, node.Stop.At) = (false, 0);
            Resume(node.Number);
            processes.Restart(node.Number);
            RestartIfHung(node);
        }
    }

    void RestartIfHung(SimulatedNode node)
    {
        if (node.Host?.MachineStall.Hung is null) return;
        if (node.View.State is { Role: RaftRole.Leader, IsOnlyVoter: false } leader && !HasOnlyUnfitPeers(leader))
        {
            world.Kernel.After(1.Seconds(), 0, null, () => RestartIfHung(node));
            return;
        }

        processes.Crash(node.Number);
        processes.Restart(node.Number);
    }

    // A hung leader must hand over by itself, but not to a build with a finding. Then only its restart helps.
    bool HasOnlyUnfitPeers(NodeState leader) => world.Nodes
        .Where(peer => peer.View.State != leader && leader.Quorum.Contains(peer.Id))
        .All(peer => peer.Fitness == StateMachine.FitnessKind.Unfit);

    void Cut(string from, string to, bool isCut)
    {
        if (isCut && !world.Network.IsCut(from, to)) world.Counters.Cuts++;
        world.Network.SetCut(from, to, isCut);
    }

    void FailAfterLastChunk(SimulatedNode node)
    {
        var folder = node.Disk.Data.Snapshots(world.GroupId);
        var silence = 3 * world.Settings.ElectionTimeoutMax;
        // After the sync of the last chunk the store lists the snapshot, and no longer abandons the transfer.
        folder.Synced = _ =>
        {
            if (node.FailInstall is not null) folder.BeforeFailingReplace = Hang;
            node.FailInstall = null;
            folder.Synced = _ => { };
        };

        void Hang()
        {
            node.Disk.Delay(folder, 2 * silence);
            StallLinks(node.Number, silence, LinkDirection.To);
        }
    }

    bool TryCorruptChunk(SimulatedNode node, SnapshotSlot slot, int chunk)
    {
        if (!world.HasDataFolders) return node.Disk.Contents.Corrupt($"{node.SnapshotsId}/{slot.Number}", chunk);
        if (slot.Tables is not null) return node.Corruption.TryTables(Corruption.FlippedBit, chunk - 1) is not null;
        var offset = (chunk - 1L) * world.Settings.SnapshotStoreChunkBytes;
        if (offset >= slot.Snapshot.Length) return false;
        node.Disk.Data.Snapshots(world.GroupId).Find(SnapshotNames.OfSlot(slot.Number))
            ?.Flip(new SnapshotBlocks(slot.ChunkBytes).PositionOf(offset));
        return true;
    }
}
