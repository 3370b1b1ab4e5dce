using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Decides whether a command that threw here has failed in the group, or on this replica alone.</summary>
/// <remarks>
/// <para>The exception does not show which: a bug throws on every replica, and a logger with a full disk on one. So a
/// leader asks the voters, and a follower its leader, whether the command changed their state. A failure is confirmed
/// if it changed nothing on a majority, or on the follower's leader, or if the log has its record. Failures are decided
/// in log order, since a wrong one may cause the next. One that is not confirmed puts the replica in doubt: its state
/// may lack a write that others have applied.</para>
/// <para>There may be no witness: with one voter, or replicas that have forgotten. A leader then decides alone for its
/// own term, in which nobody else has answered a client. That counts once the record is committed: before, a crash
/// and a replay could still undo it. Any other command must fail again in a replay.</para>
/// </remarks>
internal sealed class FailureConfirmations(NodeContext context, ActiveNode node, PeerLinks peers,
    CommandFailures failures, StateDoubt doubt, ReplayHistory replays)
{
    /// <summary>The most commands per request, so that it and its reply fit Akka.Remote's smallest frame.</summary>
    const int MaxAsked = 2000;

    readonly Queue<Failure> _open = [];
    readonly Dictionary<LogIndex, Failure> _byIndex = [];
    readonly SortedSet<LogIndex> _recorded = [];

    (Term Term, NodeId? Leader) _askedUnder;
    TimeSpan _askAt;
    LogIndex _scanned;

    // Up to here the history knows which commands have thrown in this replay.
    LogIndex _followed = node.State.Applied;

    // The last failure that this leader has accepted, and that waits for its record or behind one that does.
    LogIndex _accepted;
    bool _mustDecide;

    /// <summary>The first failure that is not confirmed; null if none.</summary>
    public LogIndex? FirstUnconfirmed => _open.TryPeek(out var first) ? first.Index : null;

    public IEnumerable<LogIndex> Unconfirmed => _open.Select(failure => failure.Index);

    /// <summary>A warning if a failure has long been unconfirmed; otherwise null.</summary>
    public string? Problem => _open.TryPeek(out var first) && Now - first.Since >= context.Settings.StallTimeout
        ? $"command {first.Thrown.Type} at index {first.Index} threw here, and the node applies nothing until other "
        + "replicas have confirmed that. Check that there is a leader, and that a majority applies its entries."
        : null;

    TimeSpan Now => context.Now.Monotonic;

    public void OnThrown(ImmutableList<ThrownCommand> commands)
    {
        failures.Report(commands);
        doubt.LastThrown = commands[^1].Entry.Index;
        if (doubt.IsInDoubt) return;
        foreach (var thrown in commands)
        {
            replays.OnPassed(_followed.Next, thrown.Entry.Index.Previous);
            _followed = thrown.Entry.Index;
            _open.Enqueue(_byIndex[thrown.Entry.Index] = new Failure(thrown, Now));
        }

        (_askAt, _mustDecide) = (TimeSpan.MinValue, true);
    }

    /// <summary>The machine has got this far, and <see cref="OnThrown"/> has had its failures.</summary>
    public void OnProgress(LogIndex upTo)
    {
        if (!doubt.IsInDoubt) replays.OnPassed(_followed.Next, upTo);
        _followed = upTo;
    }

    public void OnReply(OutcomeReply reply)
    {
        if (reply.Term != _askedUnder.Term) return;
        foreach (var (index, outcome) in reply.Outcomes)
            _byIndex.GetValueOrDefault(index)?.Answers[reply.From] = outcome;
        _mustDecide = true;
    }

    public void OnTick() => _mustDecide = true;

    public void Advance()
    {
        if (_open.Count == 0) return;
        if (_askedUnder != (node.State.Term, node.State.Leader))
        {
            (_askedUnder, _askAt, _accepted) = ((node.State.Term, node.State.Leader), TimeSpan.MinValue, default);
            foreach (var failure in _open) failure.Answers.Clear();
        }

        ReadRecords();
        if (_mustDecide) Decide();
        while (_open.TryPeek(out var first) && first.Index <= _accepted
            && (first.IsConfirmed || _recorded.Contains(first.Index)))
            _byIndex.Remove(_open.Dequeue().Index);
        if (_open.Count > 0 && Now >= _askAt) Ask();
    }

    // Reads failure records from the log: OutputGate's backpressure may keep the machine from ever reaching them.
    void ReadRecords()
    {
        var state = node.State;
        while (_recorded.Count > 0 && _recorded.Min <= state.Applied) _recorded.Remove(_recorded.Min);
        _scanned = LogIndex.Max(_scanned, LogIndex.Max(state.Applied, state.Log.Base.Index));
        while (_scanned < state.CommitIndex)
        {
            _scanned = _scanned.Next;
            if (state.Log.IsPacked(_scanned) || state.Log[_scanned] is not NoteEntry { Note: FailureRecord record })
                continue;
            foreach (var failed in record.Commands) _recorded.Add(failed.Index);
            _mustDecide = true;
        }
    }

    void Decide()
    {
        _mustDecide = false;
        foreach (var failure in _open.Where(failure => failure.Index > _accepted))
        {
            if (!IsAccepted(failure))
            {
                DoubtIfOverdue(failure);
                return;
            }

            failures.Accept(failure.Thrown);
            _accepted = failure.Index;
        }
    }

    bool IsAccepted(Failure failure)
    {
        failure.IsConfirmed |= _recorded.Contains(failure.Index)
            || (!node.State.IsOnlyVoter && QuorumSays(failure, outcome => outcome == ReplicaOutcome.Unchanged));
        if (failure.IsConfirmed) return true;
        if (!QuorumSays(failure, _ => true) || IsRefuted(failure) || MayStillBeWitnessed(failure)) return false;
        // State in fields gets no failure records, so each failure in a long log would cost a replay.
        failure.IsConfirmed = !failure.IsRolledBack || replays.HasFailed(failure.Index);
        return failure.IsConfirmed
            || (failures.CanRecord(failure.Thrown)
                && QuorumSays(failure, outcome => outcome != ReplicaOutcome.Forgotten));
    }

    void DoubtIfOverdue(Failure failure)
    {
        // The record, or the answers of further voters, may be on their way.
        if (!QuorumSays(failure, _ => true)
            || Now - (failure.AnsweredAt ??= Now) < context.Settings.ElectionTimeoutMin) return;
        if (failure.Answers.ContainsValue(ReplicaOutcome.Changed)) replays.Refuted = failure.Index;
        doubt.Begin(failure.Thrown, Unconfirmed);
        _open.Clear();
        _byIndex.Clear();
    }

    bool IsRefuted(Failure failure) =>
        failure.Answers.ContainsValue(ReplicaOutcome.Changed) || replays.Refuted == failure.Index;

    // An abstention arrives at once, and must not outrun a voter that knows. Only a leader knows who is down.
    bool MayStillBeWitnessed(Failure failure) => Now - failure.Since < context.Settings.ElectionTimeoutMin
        && node.State.Quorum.Voters.Any(voter => voter != context.Id && AnswerOf(voter, failure) is null
            && (node.State.Role != RaftRole.Leader
                || Now - peers.HeardAt(voter) < context.Settings.ElectionTimeoutMin));

    /// <summary>Whether a leader's majority, itself included, or a follower's leader gave such an answer.</summary>
    bool QuorumSays(Failure failure, Func<ReplicaOutcome, bool> counts)
    {
        return node.State.Role == RaftRole.Leader
            ? node.State.Quorum.Holds(voter => voter == context.Id || Says(voter))
            : node.State.Leader is { } leader && Says(leader);

        bool Says(NodeId peer) => AnswerOf(peer, failure) is { } outcome && counts(outcome);
    }

    static ReplicaOutcome? AnswerOf(NodeId peer, Failure failure) =>
        failure.Answers.TryGetValue(peer, out var outcome) ? outcome : null;

    void Ask()
    {
        var state = node.State;
        _askAt = Now + context.Settings.HeartbeatInterval;
        if (state.Leader is not { } leader || state.IsOnlyVoter) return;
        var request = new OutcomeRequest(context.Settings.ClusterId, context.Settings.GroupId, context.Id, state.Term,
            [.. Unconfirmed.Take(MaxAsked)]);
        // If a follower's leader cannot tell, another voter may still refute the failure.
        var asksAll = leader == context.Id || AnswerOf(leader, _open.Peek()) is not null;
        foreach (var peer in asksAll ? state.Quorum.Voters : [leader])
        {
            if (peer != context.Id) context.Tell(peers.AddressOf(peer), request);
        }

        // The followers would otherwise apply the command only after the next heartbeat.
        if (leader == context.Id) node.Step(AnnounceCommit.Instance);
    }

    sealed class Failure(ThrownCommand thrown, TimeSpan since)
    {
        public ThrownCommand Thrown => thrown;

        public LogIndex Index => thrown.Entry.Index;

        public bool IsRolledBack => thrown.Failure.Effect != FailureEffect.Partial;

        public TimeSpan Since => since;

        public Dictionary<NodeId, ReplicaOutcome> Answers { get; } = [];

        public TimeSpan? AnsweredAt { get; set; }

        public bool IsConfirmed { get; set; }
    }
}
