using AkkaRaft.Protocol;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Decides whether a command that threw here has failed in the group, or on this replica alone.</summary>
/// <remarks>
/// <para>The exception does not tell: a bug throws on every replica, and a logger with a full disk on one. So a leader
/// asks the voters, and a follower its leader, whether the command changed their state. A failure is confirmed if it
/// changed nothing on a majority, or on the follower's leader, or if the log has its record. Failures are decided in
/// log order, since a wrong one may cause the next. One that is not confirmed puts the replica in doubt.</para>
/// <para>There may be no witness: with one voter, older releases, or replicas that have forgotten. A leader then
/// decides alone for its own term, in which nobody else has answered a client. That counts once the record is
/// committed: before, a crash and a replay could still undo it. Any other command must fail again in a replay.</para>
/// </remarks>
internal sealed class FailureConfirmations(NodeContext context, ActiveNode node)
{
    /// <summary>Request and reply fit the smallest frame that Akka.Remote allows.</summary>
    const int MaxAsked = 2000;

    readonly Queue<Failure> _open = [];
    readonly Dictionary<LogIndex, Failure> _byIndex = [];

    (Term Term, NodeId? Leader) _askedUnder;
    TimeSpan _askAt;

    // The last failure that this leader has accepted, and that waits for its record or behind one that does.
    LogIndex _accepted;
    bool _mustDecide;

    /// <summary>The first failure that is not confirmed; null if none.</summary>
    public LogIndex? First => _open.TryPeek(out var first) ? first.Index : null;

    public IEnumerable<LogIndex> Open => _open.Select(failure => failure.Index);

    /// <summary>Null unless a failure has waited for long.</summary>
    public string? Trouble => _open.TryPeek(out var first) && Now - first.Since >= context.Settings.StallTimeout
        ? $"command {first.Thrown.Type} at index {first.Index} threw here, and the node applies nothing until other "
        + "replicas have confirmed that. Check that there is a leader, and that a majority applies its entries."
        : null;

    TimeSpan Now => context.Now.Monotonic;

    public void OnApplied(ApplyOutput output)
    {
        if (output.Thrown.IsEmpty && _open.Count == 0) return;
        if (!output.Thrown.IsEmpty) node.Failures.OnThrown(output.Thrown);
        if (node.Doubt.IsOn) return;
        foreach (var thrown in output.Thrown)
        {
            _open.Enqueue(_byIndex[thrown.Entry.Index] = new Failure(thrown, Now));
            _askAt = TimeSpan.MinValue;
        }

        foreach (var failed in output.Recorded) _byIndex.GetValueOrDefault(failed.Index)?.IsConfirmed = true;
        _mustDecide = true;
    }

    public void OnReply(OutcomeReply reply)
    {
        if (reply.Term != _askedUnder.Term) return;
        foreach (var (index, outcome) in reply.Outcomes)
            _byIndex.GetValueOrDefault(index)?.Answers[reply.From] = outcome;
        _mustDecide = true;
    }

    public void OnTick() => _mustDecide = true;

    /// <summary>Runs after a step, never within one.</summary>
    public void Settle()
    {
        if (_open.Count == 0) return;
        if (_askedUnder != (node.State.Term, node.State.Leader))
        {
            (_askedUnder, _askAt, _accepted) = ((node.State.Term, node.State.Leader), TimeSpan.MinValue, default);
            foreach (var failure in _open) failure.Answers.Clear();
        }

        if (_mustDecide) Decide();
        while (_open.TryPeek(out var first) && first.Index <= _accepted
            && (node.Failures.IsRecordCommitted(first.Index) || first.IsConfirmed))
            _byIndex.Remove(_open.Dequeue().Index);
        if (_open.Count > 0 && Now >= _askAt) Ask();
    }

    void Decide()
    {
        _mustDecide = false;
        foreach (var failure in _open.Where(failure => failure.Index > _accepted))
        {
            var isRefuted = failure.Answers.ContainsValue(ReplicaOutcome.Changed);
            var (isOwn, isAnswered) = (node.Failures.CanRecord(failure.Thrown), Enough(failure, _ => true));
            var isUnwitnessed = isAnswered && !isRefuted;
            failure.IsConfirmed |= !node.State.IsOnlyVoter && Enough(failure, said => said == ReplicaOutcome.Unchanged);
            // Fields have no records, so every failure in a long log would cost a replay.
            failure.IsConfirmed |= isUnwitnessed && context.Replays.Refuted != failure.Index
                && (failure.Thrown.Failure.Effect == FailureEffect.Partial || context.Replays.HasFailed(failure.Index));
            if (failure.IsConfirmed
                || (isOwn && isUnwitnessed && Enough(failure, said => said != ReplicaOutcome.Forgotten)))
            {
                node.Failures.Accept(failure.Thrown);
                _accepted = failure.Index;
                continue;
            }

            // The record, or the answers of further voters, may be on their way.
            if (!isAnswered || Now - (failure.AnsweredAt ??= Now) < context.Settings.ElectionTimeoutMin) return;
            node.Doubt.Begin(failure.Thrown, isRefuted, Open);
            _open.Clear();
            _byIndex.Clear();
            return;
        }
    }

    /// <summary>Whether a leader's majority, itself included, or a follower's leader has answered so.</summary>
    bool Enough(Failure failure, Func<ReplicaOutcome, bool> counts)
    {
        return node.State.Role == RaftRole.Leader
            ? node.State.Quorum.Holds(voter => voter == context.Id || Says(voter))
            : node.State.Leader is { } leader && Says(leader);

        bool Says(NodeId peer) => IsOfOlderRelease(peer)
            ? counts(ReplicaOutcome.Abstained)
            : failure.Answers.TryGetValue(peer, out var said) && counts(said);
    }

    bool IsOfOlderRelease(NodeId peer) => node.State.LastMoment.Format < Formats.Containment
        && node.State.FormatsRead.GetValueOrDefault(peer, Formats.First) < Formats.Containment;

    void Ask()
    {
        var state = node.State;
        _askAt = Now + context.Settings.HeartbeatInterval;
        if (state.Leader is not { } leader || state.IsOnlyVoter) return;
        var request = new OutcomeRequest(context.Settings.ClusterId, context.Settings.GroupId, context.Id, state.Term,
            [.. Open.Take(MaxAsked)]);
        foreach (var peer in leader == context.Id ? state.Quorum.Voters : [leader])
        {
            if (peer != context.Id && !IsOfOlderRelease(peer)) context.Tell(node.Peers.AddressOf(peer), request);
        }

        // The followers would otherwise apply the command only after the next heartbeat.
        if (leader == context.Id) node.Step(AnnounceCommit.Instance);
    }

    sealed class Failure(ThrownCommand thrown, TimeSpan since)
    {
        public ThrownCommand Thrown => thrown;

        public LogIndex Index => thrown.Entry.Index;

        public TimeSpan Since => since;

        public Dictionary<NodeId, ReplicaOutcome> Answers { get; } = [];

        public TimeSpan? AnsweredAt { get; set; }

        public bool IsConfirmed { get; set; }
    }
}
