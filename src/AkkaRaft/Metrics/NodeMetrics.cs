using System.Diagnostics.Metrics;
using System.Text.Json;

namespace AkkaRaft.Metrics;

/// <summary>
/// One node's measurements for the <see cref="RaftMeter"/>. The node's thread calls the methods, listeners' threads
/// read the gauges. Without a listener a method only counts, and none reads a clock.
/// </summary>
internal sealed class NodeMetrics(RaftSettings settings)
{
    static readonly (RaftRole Role, string Name)[] AllRoles =
        [.. Enum.GetValues<RaftRole>().Select(role => (role, NameOf(role)))];

    readonly KeyValuePair<string, object?>[] _node = TagsOf(settings);
    long _deliveryFailures;
    long _expiredRows;

    public static KeyValuePair<string, object?>[] TagsOf(RaftSettings settings) =>
    [
        new("akkaraft.cluster", settings.ClusterId.Value),
        new("akkaraft.group", settings.GroupId.Value),
        new("akkaraft.node", settings.NodeId.Value),
    ];

    readonly Queue<(LogIndex UpTo, TimeSpan Since, int Commands)> _uncommitted = [];

    Term _led;
    long _failed;
    volatile RaftRole _role = RaftRole.Recovering;
    volatile Seen? _seen;

    /// <summary>The node's activity log, which counts commands with or without a listener.</summary>
    public NodeActivity Activity { get; init; } = new();

    public EventInstruments? Events { get; } = RaftMeter.For(settings.ClusterId);

    public Func<long> CorruptionsFound { get; init; } = () => 0;

    public IEnumerable<Measurement<long>> FailedCommands => [new(Interlocked.Read(ref _failed), _node)];

    public IEnumerable<Measurement<long>> Corruptions => [new(CorruptionsFound(), _node)];

    public Func<RaftActionStatus> Actions { get; init; } = () => RaftActionStatus.None;

    public IEnumerable<Measurement<long>> Timers => Actions() is var status
        ? [In("pending", status.Timers - status.HeldTimers), In("held", status.HeldTimers)] : [];

    public IEnumerable<Measurement<long>> OutboxMessages => Actions() is var status
        ? [In("pending", status.OutboxMessages - status.HeldMessages - status.FailedMessages),
            In("held", status.HeldMessages), In("failed", status.FailedMessages)] : [];

    public Func<IEnumerable<RaftHold>> Held { get; init; } = () => [];

    public IEnumerable<Measurement<int>> Holds => Held().ToLookup(hold => hold.Kind) is var held
        ? Enum.GetValues<RaftHoldKind>().Select(kind =>
            new Measurement<int>(held[kind].Count(), [.. _node, new("akkaraft.kind", RaftHold.NameOf(kind))]))
        : [];

    public IEnumerable<Measurement<long>> ExpiredRows => [new(Interlocked.Read(ref _expiredRows), _node)];

    public void Expired(int rows) => Interlocked.Add(ref _expiredRows, rows);

    public Func<IEnumerable<RaftProjectionStatus>> Projections { get; init; } = () => [];

    public IEnumerable<Measurement<long>> ProjectionOffsets =>
        Projections().Select(one => new Measurement<long>(one.Offset, TagsOfProjection(one)));

    public IEnumerable<Measurement<double>> ProjectionAges => Projections().Where(one => one.EventAgeMs > 0)
        .Select(one => new Measurement<double>(one.EventAgeMs / 1000.0, TagsOfProjection(one)));

    KeyValuePair<string, object?>[] TagsOfProjection(RaftProjectionStatus projection) =>
        [.. _node, new("akkaraft.projection", projection.Name), new("akkaraft.journal", projection.Journal)];

    public IEnumerable<Measurement<long>> Changes => [new(Actions().Changes, _node)];

    public IEnumerable<Measurement<long>> DeliveryFailures => [new(Volatile.Read(ref _deliveryFailures), _node)];

    public void DeliveryFailed() => Interlocked.Increment(ref _deliveryFailures);

    Measurement<long> In(string state, long count) => new(count, [.. _node, new("akkaraft.state", state)]);

    public Func<bool> HasDiverged { get; init; } = () => false;

    public IEnumerable<Measurement<int>> Diverged => [new(HasDiverged() ? 1 : 0, _node)];

    public Func<bool> IsMachineUnhealthy { get; init; } = () => false;

    public IEnumerable<Measurement<int>> MachineUnhealthy => [new(IsMachineUnhealthy() ? 1 : 0, _node)];

    public TroubleGauges? Surroundings { get; init; }

    public StorageStall Stall { get; } = new();

    /// <summary>The node's monotonic clock; listeners' threads read it.</summary>
    public Func<TimeSpan> Clock { get; init; } = () => TimeSpan.Zero;

    public IEnumerable<Measurement<double>> Stalled => [new(Stall.At(Clock()).TotalSeconds, _node)];

    public IEnumerable<Measurement<int>> IsRepairing => _seen is { } seen ? [new(seen.IsRepairing ? 1 : 0, _node)] : [];

    public IEnumerable<Measurement<int>> Roles
    {
        get
        {
            var now = _role;
            return AllRoles.Select(each => new Measurement<int>(each.Role == now ? 1 : 0,
                [.. _node, new("akkaraft.role", each.Name)]));
        }
    }

    public IEnumerable<Measurement<long>> ApplyLag => _seen is { } seen ? [new(seen.ApplyLag, _node)] : [];

    public IEnumerable<Measurement<long>> SnapshotSize => _seen is { } seen ? [new(seen.SnapshotSize, _node)] : [];

    public IEnumerable<Measurement<long>> PeerLags => _seen is { } seen
        ? seen.Peers.Select(peer => new Measurement<long>(peer.Lag, [.. _node, new("akkaraft.peer", peer.Node.Value)]))
        : [];

    public void Became(RaftRole role)
    {
        _role = role;
        if (role is RaftRole.Recovering or RaftRole.Stopping) _seen = null;
    }

    /// <summary>Copies values for the gauges at each tick. They must not read the state, which changes.</summary>
    public void Sample(NodeState state)
    {
        Stall.Sample(state);
        _seen = RaftMeter.NeedsSamples ? Seen.Of(state) : null;
    }

    /// <summary>Starts timing a leader's append until its commit. One append is one measurement.</summary>
    public void Appended(AppendToLog append, NodeState state)
    {
        if (state.Role != RaftRole.Leader) return;
        var commands = 0;
        foreach (var part in append.Entries.Parts()) commands += CommandsIn(part);
        _uncommitted.Enqueue((append.Entries[^1].Index, state.Now.Monotonic, commands));
    }

    /// <summary>Records the latency of appends that are now committed. Called after each step of the core.</summary>
    public void Stepped(NodeState state)
    {
        if (_uncommitted.Count == 0) return;
        if (state.Role != RaftRole.Leader) _uncommitted.Clear();
        while (_uncommitted.TryPeek(out var append) && append.UpTo <= state.CommitIndex)
        {
            _uncommitted.Dequeue();
            var took = state.Now.Monotonic - append.Since;
            if (append.Commands > 0) Activity.Committed(append.Commands, took);
            Events?.Commits.Record(took.TotalSeconds, _node);
        }
    }

    public void Stored(TimeSpan took)
    {
        Events?.JournalWrites.Record(took.TotalSeconds, _node);
    }

    public void Applied(long entries)
    {
        Events?.Applied.Add(entries, _node);
    }

    public void Failed(int commands) => Interlocked.Add(ref _failed, commands);

    /// <summary>Counts leader changes. Regaining contact with the same leader is not one.</summary>
    public void Follows(Term term)
    {
        if (term <= _led) return;
        _led = term;
        Events?.LeaderChanges.Add(1, _node);
    }

    public void Refused(ClientOutcome outcome)
    {
        Activity.Ended(outcome, 1);
        if (Events is { Refused.Enabled: true })
            Events.Refused.Add(1, [.. _node, new("akkaraft.outcome", NameOf(outcome))]);
    }

    public static string NameOf(Enum value) => JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString());

    // The transaction of a timer or a delivery begins with its cause, or has no type if it was obsolete. A large one
    // counts as a command, because its cause is in a fragment.
    static bool IsCommand(CommandKind kind, ReadOnlySpan<byte> bytes) =>
        kind.Manifest != StateMachine.SchemaRecord.Name && (kind.SerializerId != Payload.TransactionId
            || (kind.Manifest.Length > 0 && bytes is not [(byte)StateMachine.TransactionTags.Cause, ..]));

    static int CommandsIn(EntryPart part)
    {
        if (part.Holder is not EntryRun run)
            return part.Holder is CommandEntry { Command: var only } && IsCommand(only.Kind, only.Bytes.Span) ? 1 : 0;
        var commands = 0;
        for (var i = 0; i < part.Count; i++)
        {
            var record = run.RecordAt(part.Index + i);
            if (IsCommand(run.Kinds[record.Kind], record.Command)) commands++;
        }

        return commands;
    }

    sealed record Seen(long ApplyLag, long SnapshotSize, bool IsRepairing, (NodeId Node, long Lag)[] Peers)
    {
        public static Seen Of(NodeState state) => new(state.CommitIndex - state.Applied, state.Snapshot?.Length ?? 0,
            state.Repair is not null || state.ReplaceSnapshotAt is not null,
            state.Leadership is { } leader
                ? [.. leader.Peers.Select(peer => (peer.Key, state.Log.Last.Index - peer.Value.Match))]
                : []);
    }
}
