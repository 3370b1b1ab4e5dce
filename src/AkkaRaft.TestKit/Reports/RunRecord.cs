using System.Runtime.InteropServices;
using AkkaRaft.TestKit.Network;

namespace AkkaRaft.TestKit.Reports;

/// <summary>
/// All events for <see cref="HtmlPage"/>, by virtual time. It keeps every message as text: only for runs with a page.
/// </summary>
internal sealed class RunRecord
{
    readonly Dictionary<NodeId, Lane> _lanes = [];
    readonly NodeSample?[] _latest;
    readonly int[] _pauses;
    readonly List<SampleRow> _samples = [];
    readonly List<MessageRow> _messages = [];
    readonly List<FaultRow> _faults = [];
    readonly List<WriteRow> _writes = [];
    readonly List<NoteRow> _notes = [];
    readonly List<PhaseRow> _phases = [];
    readonly List<Operation> _operations = [];

    public RunRecord(ulong seed, string title, IReadOnlyList<NodeId> nodes, int clients)
    {
        ArgumentNullException.ThrowIfNull(title);
        ArgumentNullException.ThrowIfNull(nodes);
        ArgumentOutOfRangeException.ThrowIfNegative(clients);
        (Seed, Title, Nodes, Clients) = (seed, title, nodes, clients);
        for (var i = 0; i < nodes.Count; i++) _lanes.Add(nodes[i], new Lane(i));
        _latest = new NodeSample?[nodes.Count];
        _pauses = new int[nodes.Count];
        Array.Fill(_pauses, -1);
    }

    public ulong Seed { get; }

    public string Title { get; }

    public IReadOnlyList<NodeId> Nodes { get; }

    public int Clients { get; }

    /// <summary>The command that repeats the run.</summary>
    public string? Replay { get; set; }

    public string? Failure { get; private set; }

    /// <summary>When the run failed; null if at no single moment, as with a linearizability check.</summary>
    public TimeSpan? FailedAt { get; private set; }

    /// <summary>The failure as SVG.</summary>
    public string? Picture { get; private set; }

    /// <summary>The latest recorded time.</summary>
    public TimeSpan End { get; private set; }

    public ReadOnlySpan<SampleRow> Samples => CollectionsMarshal.AsSpan(_samples);

    public ReadOnlySpan<MessageRow> Messages => CollectionsMarshal.AsSpan(_messages);

    public ReadOnlySpan<FaultRow> Faults => CollectionsMarshal.AsSpan(_faults);

    public ReadOnlySpan<WriteRow> Writes => CollectionsMarshal.AsSpan(_writes);

    public ReadOnlySpan<NoteRow> Notes => CollectionsMarshal.AsSpan(_notes);

    public ReadOnlySpan<PhaseRow> Phases => CollectionsMarshal.AsSpan(_phases);

    public ReadOnlySpan<Operation> Operations => CollectionsMarshal.AsSpan(_operations);

    public Lane NodeLane(NodeId node) => _lanes[node];

    /// <param name="number">From 1, as in <see cref="Operation.Client"/>.</param>
    public Lane ClientLane(int number)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(number, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(number, Clients);
        return new Lane(Nodes.Count + number - 1);
    }

    /// <summary>Extends <see cref="End"/>, as each append does.</summary>
    public void Reach(TimeSpan at)
    {
        if (at > End) End = at;
    }

    /// <summary>Records a node's state, if it has changed.</summary>
    public void Sample(TimeSpan at, Lane node, in NodeSample sample)
    {
        Reach(at);
        if (_latest[node.Value] is { } before && before.Equals(sample)) return;

        _latest[node.Value] = sample;
        _samples.Add(new SampleRow(at, node, sample));
    }

    /// <summary>
    /// Records a message. The page filters by kind. Example text: <c>AppendEntries t3 r12 prev 4/2 +3 commit 5</c>.
    /// </summary>
    /// <returns>Its number.</returns>
    public int Sent(TimeSpan at, Lane from, Lane to, string kind, string text)
    {
        Reach(at);
        _messages.Add(new MessageRow(at, null, from, to, kind, text, MessageFate.InFlight, IsCopy: false));
        return _messages.Count - 1;
    }

    /// <returns>The copy's number.</returns>
    public int Duplicated(int message)
    {
        _messages.Add(_messages[message] with { End = null, Fate = MessageFate.InFlight, IsCopy = true });
        return _messages.Count - 1;
    }

    /// <summary>Records a message's fate. If it was not delivered, the page shows a cross here.</summary>
    public void MessageEnded(int message, TimeSpan at, MessageFate fate)
    {
        Reach(at);
        ref var row = ref CollectionsMarshal.AsSpan(_messages)[message];
        row.End = at;
        row.Fate = fate;
    }

    /// <summary>Records a crash. <paramref name="left"/> is what the disk still has.</summary>
    public void Crashed(TimeSpan at, Lane node, NodeSample left, string text = "crash")
    {
        Mark(at, FaultKind.Crash, node, text);
        Resumed(at, node);
        foreach (ref var write in CollectionsMarshal.AsSpan(_writes))
        {
            if (write.Node == node && write.Outcome == WriteOutcome.Pending)
                (write.End, write.Outcome) = (at, WriteOutcome.Interrupted);
        }

        Sample(at, node, left);
    }

    public void Restarted(TimeSpan at, Lane node, string text = "restart")
    {
        Mark(at, FaultKind.Restart, node, text);
        Sample(at, node, (_latest[node.Value] ?? default) with { Condition = NodeCondition.Recovering });
    }

    /// <summary>The node is paused until <see cref="Resumed"/>.</summary>
    public void Paused(TimeSpan at, Lane node, string text = "pause")
    {
        Resumed(at, node);
        _pauses[node.Value] = Begin(at, FaultKind.Pause, node, text);
    }

    /// <summary>Ends the node's pause, if it has one.</summary>
    public void Resumed(TimeSpan at, Lane node)
    {
        if (_pauses[node.Value] >= 0) Ended(_pauses[node.Value], at);
        _pauses[node.Value] = -1;
    }

    /// <returns>Its number, for <see cref="Ended"/>.</returns>
    public int Cut(TimeSpan at, IReadOnlyList<LaneLink> links, string text) =>
        Add(at, new FaultRow(FaultKind.Cut, at, null, null, text, links));

    /// <summary>Begins a lasting fault. <paramref name="node"/> is null for the whole network.</summary>
    /// <returns>Its number, for <see cref="Ended"/>.</returns>
    public int Begin(TimeSpan at, FaultKind kind, Lane? node, string text) =>
        Add(at, new FaultRow(kind, at, null, node, text, []));

    /// <summary>Ends a fault. A second end changes nothing.</summary>
    public void Ended(int fault, TimeSpan at)
    {
        Reach(at);
        ref var row = ref CollectionsMarshal.AsSpan(_faults)[fault];
        row.End ??= at;
    }

    /// <summary>Records a fault without duration, such as a clock jump.</summary>
    public void Mark(TimeSpan at, FaultKind kind, Lane? node, string text) =>
        Add(at, new FaultRow(kind, at, at, node, text, []));

    /// <summary>Ends all faults.</summary>
    public void Healed(TimeSpan at)
    {
        for (var i = 0; i < _faults.Count; i++) Ended(i, at);
        Array.Fill(_pauses, -1);
        Mark(at, FaultKind.Heal, null, "all faults end");
    }

    /// <returns>The write's number, for <see cref="WriteEnded"/>.</returns>
    public int WriteBegan(TimeSpan at, Lane node, string text)
    {
        Reach(at);
        _writes.Add(new WriteRow(at, null, node, text, WriteOutcome.Pending));
        return _writes.Count - 1;
    }

    /// <summary>Records a write's outcome, unless the node's crash has interrupted it.</summary>
    public void WriteEnded(int write, TimeSpan at, WriteOutcome outcome)
    {
        Reach(at);
        ref var row = ref CollectionsMarshal.AsSpan(_writes)[write];
        if (row.Outcome == WriteOutcome.Pending) (row.End, row.Outcome) = (at, outcome);
    }

    /// <summary>Records an operation, at its end or that of the run.</summary>
    public void Add(Operation operation)
    {
        ArgumentNullException.ThrowIfNull(operation);
        ClientLane(operation.Client);   // throws for an unknown client
        Reach(operation.Returned ?? operation.Invoked);
        _operations.Add(operation);
    }

    /// <summary>Records a line of text. <paramref name="lane"/> is null for the whole run.</summary>
    public void Note(TimeSpan at, Lane? lane, string text)
    {
        Reach(at);
        _notes.Add(new NoteRow(at, lane, text));
    }

    /// <summary>Begins a phase of the run, and ends the one before.</summary>
    public void Phase(TimeSpan at, string name)
    {
        Reach(at);
        _phases.Add(new PhaseRow(at, name));
    }

    /// <summary>Keeps the first failure. <paramref name="picture"/> is an SVG document.</summary>
    public void Fail(string failure, TimeSpan? at, string? picture = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(failure);
        if (Failure is not null) return;

        (Failure, FailedAt, Picture) = (failure, at, picture);
        if (at is { } time) Reach(time);
    }

    int Add(TimeSpan at, FaultRow fault)
    {
        Reach(at);
        _faults.Add(fault);
        return _faults.Count - 1;
    }
}
