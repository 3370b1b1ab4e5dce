using Akka.Actor;
using Akka.Event;
using AkkaRaft.TestKit.Cluster;
using AkkaRaft.TestKit.Kernel;
using AkkaRaft.TestKit.Network;
using AkkaRaft.TestKit.Storage;

namespace AkkaRaft.TestKit.Reports;

/// <summary>Records a running cluster's events for its HTML page.</summary>
internal sealed class RunRecorder : IClusterObserver
{
    readonly SimulatedCluster _cluster;
    readonly Dictionary<string, List<Lane>> _lanesOfHost = [];
    readonly Dictionary<long, Queue<int>> _inFlight = [];
    readonly FaultSpans _faults;

    (string What, TimeSpan At)? _failure;

    /// <summary>Create it before the cluster starts.</summary>
    public RunRecorder(SimulatedCluster cluster, string title)
    {
        _cluster = cluster;
        Record = new RunRecord(cluster.Seed, title, [.. cluster.AllNodes.Select(node => node.Id)],
            cluster.World.Clients.Length) { Replay = cluster.World.ReplayCommand };
        foreach (var node in cluster.AllNodes)
        {
            _lanesOfHost[node.Address.Host!] = [LaneOf(node)];
            node.Disk.WriteBegan = events => OnWrite(node, events);
        }

        foreach (var client in cluster.World.Clients)
        {
            var lane = Record.ClientLane(client.Number);
            if (!_lanesOfHost.TryGetValue(client.Host.Name, out var lanes)) _lanesOfHost[client.Host.Name] = lanes = [];
            lanes.Add(lane);
        }

        _faults = new FaultSpans(cluster, Record, _lanesOfHost);
        Record.Phase(cluster.Now, "faults");
        cluster.World.Observer = this;
    }

    public RunRecord Record { get; }

    /// <summary>Completes the record with the run's failure and all operations, also unfinished ones.</summary>
    public void Finish(History history, TimeSpan end, Verdict? verdict)
    {
        Record.Reach(end);
        foreach (var operation in history.Operations) Record.Add(operation);
        // A wrong history has no single moment.
        if (_failure is { } failure) Record.Fail(failure.What, verdict is null ? failure.At : null, verdict?.Picture);
    }

    public void Sent(Packet packet)
    {
        var (from, to) = (LaneOf(packet.Link.From, packet.Sender), LaneOf(packet.Link.To, packet.Receiver));
        _inFlight[packet.Number] = new Queue<int>([Record.Sent(_cluster.Now, from, to, KindOf(packet.Message),
            MessageText.Of(packet.Message))]);
    }

    public void Duplicated(Packet packet) =>
        _inFlight[packet.Number].Enqueue(Record.Duplicated(_inFlight[packet.Number].Peek()));

    public void Ended(Packet packet, MessageFate fate)
    {
        // Copies are equal: either may come first.
        var copies = _inFlight[packet.Number];
        var message = copies.Dequeue();
        if (copies.Count == 0) _inFlight.Remove(packet.Number);
        Record.MessageEnded(message, _cluster.Now, fate);
    }

    public void Stepped(SimulatedNode node)
    {
        _faults.Pass();
        Record.Sample(_cluster.Now, LaneOf(node), SampleOf(node));
    }

    public void Starts(SimulatedNode node)
    {
        if (node.View.Incarnation > 0) Record.Restarted(_cluster.Now, LaneOf(node));
        else Record.Sample(_cluster.Now, LaneOf(node), OnDisk(node, NodeCondition.Recovering));
    }

    public void Crashed(SimulatedNode node, string what)
    {
        _faults.DiskFree(node);
        Record.Crashed(_cluster.Now, LaneOf(node), OnDisk(node, NodeCondition.Down), what);
    }

    public void Paused(SimulatedNode node) => Record.Paused(_cluster.Now, LaneOf(node));

    public void Resumed(SimulatedNode node) => Record.Resumed(_cluster.Now, LaneOf(node));

    public void CutsChanged(string what) => _faults.CutsChanged(what);

    public void NetworkChanged() => _faults.NetworkChanged();

    public void DiskChanged(SimulatedNode node) => _faults.DiskChanged(node);

    public void DiskHangs(SimulatedNode node, TimeSpan duration) =>
        _faults.Hang(node, duration, FaultKind.Disk, "disk hangs");

    public void LinksHang(SimulatedNode node, TimeSpan duration, string what) =>
        _faults.Hang(node, duration, FaultKind.Network, what);

    public void ClockChanged(SimulatedNode node) => _faults.ClockChanged(node);

    public void FaultsEnded()
    {
        _faults.End();
        Record.Phase(_cluster.Now, "healing");
    }

    public void Logged(TraceLine line)
    {
        if (line.Message is not LogEvent { } log || log.LogLevel() < LogLevel.WarningLevel) return;
        var lanes = _lanesOfHost[line.Host];
        Record.Note(line.At, lanes.Count == 1 ? lanes[0] : null,
            lanes.Count == 1 ? MessageText.Of(log) : $"{line.Host}: {MessageText.Of(log)}");
    }

    public void Failed(string problem, string what)
    {
        if (_failure is not null) return;
        _failure = ($"{problem}: {what}", _cluster.Now);
        Record.Note(_cluster.Now, null, $"failed: {problem}");
    }

    Lane LaneOf(SimulatedNode node) => Record.NodeLane(node.Id);

    /// <summary>The lane of a sender or receiver. Clients may share a host, so the actor decides.</summary>
    Lane LaneOf(string host, ActorPath? actor) =>
        actor is not null
        && _cluster.World.Clients.FirstOrDefault(client => client.Host.Name == host
            && client.ActorNames.Contains(actor.Name)) is { } client
            ? Record.ClientLane(client.Number)
            : _lanesOfHost[host][0];

    NodeSample SampleOf(SimulatedNode node)
    {
        if (node.Host is null) return OnDisk(node, NodeCondition.Down);
        if (node.View.State is not { } state) return OnDisk(node, NodeCondition.Recovering);
        var condition = Enum.Parse<NodeCondition>(state.Role.ToString());
        Lane? leader = state.Leader is { } leading ? Record.NodeLane(leading) : null;
        return new NodeSample(condition, state.Term, leader, state.Log.Last, state.Log.Durable,
            state.CommitIndex, state.Applied);
    }

    static NodeSample OnDisk(SimulatedNode node, NodeCondition condition) =>
        new(condition, node.View.Disk.Term, null, node.View.Disk.Last, node.View.Disk.Last.Index, LogIndex.Zero,
            LogIndex.Zero);

    Action<WriteResult> OnWrite(SimulatedNode node, IEnumerable<object> events)
    {
        var write = Record.WriteBegan(_cluster.Now, LaneOf(node), string.Join(", ", events.Select(TextOf)));
        return result =>
            Record.WriteEnded(write, _cluster.Now,
                result == WriteResult.Stored ? WriteOutcome.Durable : WriteOutcome.Failed);
    }

    static string TextOf(object journalEvent) => journalEvent switch
    {
        TermChanged change => $"term {change.Term} vote {change.VotedFor?.ToString() ?? "-"}",
        EntriesAppended appended =>
            string.Create(CultureInfo.InvariantCulture,
                $"after {appended.Previous} +{appended.Entries.Count} up to {appended.Entries[^1].Id}"),
        _ => journalEvent.GetType().Name,
    };

    static string KindOf(object message) => message switch
    {
        PeerMessage { Message: VoteRequest request } => $"{request.Kind}Request",
        PeerMessage { Message: VoteReply reply } => $"{reply.Kind}Reply",
        PeerMessage peer => peer.Message.GetType().Name,
        _ => message.GetType().Name,
    };
}
