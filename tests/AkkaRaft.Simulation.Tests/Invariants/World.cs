using System.Text;

namespace AkkaRaft.Simulation.Tests.Invariants;

/// <summary>
/// A scripted cluster for the invariants, which can do what no correct node would. A log is its entries' terms, <c>"1 1
/// 2"</c>.
/// </summary>
internal sealed partial class World
{
    readonly IReadOnlyList<ClusterInvariant> _invariants;

    public World(Func<CommittedLog, ClusterInvariant> invariant, int nodes = 3)
        : this([invariant(new CommittedLog())], nodes)
    {
    }

    public World(IReadOnlyList<ClusterInvariant> invariants, int nodes)
    {
        _invariants = invariants;
        Voters = Entries.Voters(nodes);
        View = new ClusterView
        {
            Nodes = [.. Enumerable.Range(1, nodes)
                .Select(number => new NodeView { Id = Entries.Node(number), Monotonic = () => ClockOf!(number) })],
        };
        ClockOf = _ => View.Now;
    }

    /// <summary>The monotonic time of a node.</summary>
    public Func<int, TimeSpan> ClockOf { get; set; }

    public ClusterView View { get; }

    public Configuration Voters { get; }

    public NodeView this[int node] => View.Nodes[node - 1];

    public static EntryId Entry(long index, long term) => new(new LogIndex(index), new Term(term));

    public static CommandEntry CommandAt(long index, long term, string? text = null) =>
        new(Entry(index, term), DateTimeOffset.UnixEpoch, Entries.Command(text ?? $"{index}/{term}"));

    public static List<LogEntry> Log(string terms, long after = 0) =>
        [.. terms.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select((term, place) => CommandAt(after + place + 1, long.Parse(term, CultureInfo.InvariantCulture)))];

    public World Start(int node, long term, int? vote = null, string log = "", IReadOnlyList<LogEntry>? entries = null,
        Configuration? initialMembers = null)
    {
        Stores(node, term, vote);
        entries ??= Log(log);
        if (entries.Count > 0) Stores(node, EntryId.Zero, entries);
        return Joins(node, new RecoveredState(new Term(term), vote is { } v ? Entries.Node(v) : null, initialMembers
            ?? Voters, entries));
    }

    /// <summary>Whatever its disk holds.</summary>
    public World Joins(int node, RecoveredState recovered)
    {
        this[node].Incarnation++;
        this[node].Machines++;
        if (recovered.Snapshot is { } snapshot) Restores(node, snapshot.Last);
        return Joins(node, new NodeState(this[node].Id, new CoreOptions(), recovered, 1,
            new Instant(TimeSpan.FromSeconds(10), DateTimeOffset.UnixEpoch)));
    }

    public World Joins(int node, NodeState state)
    {
        this[node].State = state;
        foreach (var invariant in _invariants) invariant.OnJoined(this[node], View);
        return Steps(node);
    }

    public World Crashes(int node)
    {
        this[node].State = null;
        foreach (var invariant in _invariants) invariant.OnCrashed(this[node], View);
        return this;
    }

    public World Stores(int node, long term, int? vote = null)
    {
        this[node].Disk.Store(new Term(term), vote is { } v ? Entries.Node(v) : null);
        foreach (var invariant in _invariants) invariant.OnStored(this[node], View);
        return this;
    }

    public World Stores(int node, EntryId previous, IReadOnlyList<LogEntry> entries)
    {
        this[node].Disk.Store(previous, entries);
        foreach (var invariant in _invariants) invariant.OnStored(this[node], View);
        return this;
    }

    /// <summary>In memory, as from the leader of its term.</summary>
    public World Takes(int node, EntryId previous, params IReadOnlyList<LogEntry> entries) =>
        Changes(node, state => state.Log.AppendAfter(previous, entries, LogIndex.Zero).ShouldNotBeNull());

    public World Changes(int node, Action<NodeState> change)
    {
        change(this[node].State.ShouldNotBeNull());
        return Steps(node);
    }

    public World Commits(int node, long index) => Changes(node, state => state.CommitIndex = new LogIndex(index));

    public World Leads(int node)
    {
        var state = this[node].State.ShouldNotBeNull();
        state.Role = RaftRole.Leader;
        return Wants(node, new RoleChange(RaftRole.Candidate, RaftRole.Leader, state.Term, "a test says so")).Steps(node);
    }

    public World Wants(int node, Effect effect)
    {
        foreach (var invariant in _invariants) invariant.OnEffect(this[node], effect, View);
        return this;
    }

    public World Steps(int node)
    {
        foreach (var invariant in _invariants) invariant.OnStep(this[node], View);
        return this;
    }

    public World Applies(int node, LogEntry entry, string result = "")
    {
        foreach (var invariant in _invariants)
            invariant.OnApplied(this[node], entry, Encoding.UTF8.GetBytes(result), View);
        return this;
    }

    public World Runs(int node, long index, long session, long sequence)
    {
        foreach (var invariant in _invariants)
            invariant.OnTakesEffect(this[node], CommandAt(index, 1) with
            { Stamp = new SessionStamp(new LogIndex(session), sequence, 1) }, View);
        return this;
    }

    /// <summary>Calls any other hook of the invariants.</summary>
    public World Tells(Action<ClusterInvariant> hook)
    {
        foreach (var invariant in _invariants) hook(invariant);
        return this;
    }

    public World Begins(int operation, string? command = null)
    {
        View.Clients.Begin(operation, command is null ? null : Entries.Command(command));
        return this;
    }

    public World Ends(int operation, OperationOutcome outcome, long index = 0, bool isQuery = false)
    {
        var ended = new Operation(operation, 1, $"op {operation}", isQuery, TimeSpan.Zero, TimeSpan.Zero, outcome,
            null, new LogIndex(index));
        View.Clients.Add(ended);
        foreach (var invariant in _invariants) invariant.OnEnded(ended, View);
        return this;
    }

    public World Waits(TimeSpan time)
    {
        var now = View.Now + time;
        View.Clock = () => now;
        return this;
    }

    public World Ends(Operation operation)
    {
        foreach (var invariant in _invariants) invariant.OnEnded(operation, View);
        return this;
    }

    public World ShouldHold()
    {
        View.Violation.ShouldBeNull();
        return this;
    }

    public void ShouldBreak(params string[] parts)
    {
        var violation = View.Violation.ShouldNotBeNull("the invariant has not noticed");
        violation.Invariant.ShouldBe(_invariants[0].Name);
        foreach (var part in parts) violation.What.ShouldContain(part);
    }
}
