using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// The write path of a transactional group: the leader's state machine evaluates the waiting proposals, one batch at a
/// time, and the core appends the transactions. If the log has grown meanwhile, the same proposals are evaluated again.
/// </summary>
/// <remarks>
/// <para>A command passes <see cref="Flush"/>, <see cref="Advance"/>, the machine's <see cref="BatchEvaluator"/>, and
/// <see cref="OnEvaluated"/>.</para>
/// <para>A batch need not wait until the one before it is committed, because the machine has <see cref="KeptWrites"/>.
/// So the machine's thread works while entries replicate. But each batch costs a round of messages and a sync on every
/// node. So behind many entries a small batch waits, and grows.</para>
/// </remarks>
internal sealed class EvaluatedWrites(NodeContext context, ActiveNode node, ProposalQueue proposals,
    PendingWrites writes, WaitingProposals waiting, ProposalBudget budget, CommandAcceptance acceptance,
    BuildHandover builds, IndexReports indexes, FatalHandlers fatal, Agreement agreement)
{
    const int FewEntries = 16;
    const int MaxStaged = 1024;
    const int MaxStagedBytes = 1024 * 1024;

    readonly Throttle _cleanups = new(TimeSpan.FromSeconds(1));
    readonly Throttle _reports = new(TimeSpan.FromSeconds(10));
    readonly IdempotencyLimits _idempotency = IdempotencyLimits.Of(context.Settings);
    readonly IdempotencySpaceWarning _idempotencySpace = new(context);
    long _unreported;
    bool _isEvaluating;

    // Negative, to tell the node's own proposals from those of clients.
    long _lastOwnId;

    // The entries after the barrier and up to the end are from this leadership's batches, and can be staged.
    LogIndex _barrier;
    EntryId _end;

    /// <summary>How many proposals this leadership has appended, however many entries each has taken.</summary>
    public long AppendedProposals { get; private set; }

    /// <summary>Makes the buffered commands ready for the next batch, or refuses them.</summary>
    public void Flush()
    {
        while (waiting.NextBufferedLane() is { NextBuffered: { } next } lane)
        {
            if (WhyNot(next) is { } why)
            {
                var request = lane.TakeBuffered().Request!;
                writes.Refuse(request, request.Refusal(ClientOutcome.NotAgreed, QuotedError.Short(why)));
            }
            else
            {
                lane.ReleaseNext();
            }
        }
    }

    /// <inheritdoc cref="LeaderWrites.Propose(IReadOnlyList{MachineNote}, Action{EntryId?})" />
    public void Propose(IReadOnlyList<MachineNote> notes, Action<EntryId?> onDecided)
    {
        for (var i = 0; i < notes.Count; i++)
        {
            var proposer = i == notes.Count - 1 ? new OwnProposer(onDecided) : null;
            waiting.Add(new Proposal { ProposalId = --_lastOwnId, Note = notes[i] }, proposer);
        }
    }

    public void Propose(Capabilities gained) =>
        waiting.Add(new Proposal { ProposalId = --_lastOwnId, Agreement = gained }, proposer: null);

    /// <summary>Takes the commands that were on their way into the log when the group switched.</summary>
    public void TakeOver(List<Proposal> commands)
    {
        foreach (var command in commands) waiting.Add(command, writes, writes.RequestOf(command.ProposalId));
    }

    /// <summary>Sends the next batch to the state machine, if there is one and the machine is free.</summary>
    public void Advance()
    {
        // A new build records its schema in its first batch, even without a command.
        var hasWork = waiting.Count > 0 || context.Machine.Fitness.Kind == FitnessKind.Unrecorded;
        if (!hasWork || _isEvaluating || !MayEvaluate()) return;

        if (proposals.PrepareBatch() is not { } basis) return;
        // That step may have begun a transfer, or appended an entry.
        if (!MayEvaluate())
        {
            proposals.AppendBatch(basis, []);
            return;
        }

        _isEvaluating = true;
        context.Machine.Evaluate(new EvaluateBatch(basis, Unapplied(), waiting.Offer(), Rules()));
    }

    /// <summary>Appends the transactions that the machine has made of a batch.</summary>
    public void OnEvaluated(BatchEvaluated evaluated)
    {
        _isEvaluating = false;
        foreach (var warning in evaluated.Warnings) context.Log.Warning("node {0}: {1}", context.Id, warning);
        if (node.Condition.IsSuspect || evaluated.Entries.Count == 0)
        {
            // A state that may lack writes must not be the source of new ones.
            proposals.AppendBatch(evaluated.Basis, []);
        }
        else
        {
            evaluated.Compress();
            proposals.AppendBatch(evaluated.Basis, evaluated.Entries, onAppended: () => OnAppended(evaluated));
        }

        if (evaluated.Deferred is var (candidate, gap)) Defer(candidate, gap);
    }

    public void OnTick()
    {
        if (_cleanups.TryPass(node.State.Now.Monotonic)) waiting.RemoveWithdrawn(buffered: false);
    }

    public void End()
    {
        waiting.RefuseAll(RequestRefusal.NotLeader);
        indexes.ReleaseWaiting();
    }

    public RaftStatus AddTo(RaftStatus status) => _idempotencySpace.AddTo(status);

    string? WhyNot(WaitingProposal write) => write is { Proposal.Command: { } command, Request: { } request }
        ? acceptance.ForEvaluation(command, request.Decoded).WhyNot
        : null;

    bool MayEvaluate()
    {
        var state = node.State;
        // After this leader has proposed the switch to transactions, the machine must apply that first.
        if (!agreement.IsTransactional) return false;
        if (state.Leadership is not { Transfer: null } leader) return false;
        if (node.Condition.IsSuspect || state.IsMachineRestoring) return false;

        // An entry that is no transaction of ours, such as a membership change, must be applied before the next batch.
        if (state.Log.Last != _end)
        {
            _end = state.Log.Last;
            _barrier = _end.Index;
        }

        // The machine applies what it was given before it evaluates.
        if (state.Applying < _barrier) return false;
        var staged = state.Log.Last.Index - state.Applying;
        if (staged > (waiting.Count < FewEntries ? FewEntries : MaxStaged)) return false;
        // Unsettled bytes limit the machine to its disk's pace.
        return budget.RoomInLog(leader, staged > 0 ? MaxStagedBytes : long.MaxValue) > 0;
    }

    IReadOnlyList<LogEntry> Unapplied()
    {
        var state = node.State;
        if (state.Applying == state.Log.Last.Index) return [];
        return state.Log.Slice(state.Applying.Next, state.Log.Last.Index, int.MaxValue, long.MaxValue);
    }

    EvaluationRules Rules() => new(context.Settings.MaxCommandSize, context.Settings.FragmentBytes)
    {
        HasSuccessor = builds.Finder,
        DropsUnknownMembers = context.Settings.Get(SettingKeys.DropUnknownMembers),
        Idempotency = _idempotency,
        IsOutboxFull = context.Machine.Actions.Outbox.IsFullUnder(context.Settings),
        IsHeapFull = context.Resources.IsHeapFull,
        HeapLimit = context.Resources.HeapLimit,
        Withheld = fatal.Withheld,
    };

    /// <summary>Tells each proposer its entry. A client's is <see cref="PendingWrites.OnAppended"/>.</summary>
    void OnAppended(BatchEvaluated evaluated)
    {
        var (basis, entries) = (evaluated.Basis, evaluated.Entries);
        _end = basis.IdAt(entries.Count - 1);
        if (evaluated.IsBarrier) _barrier = _end.Index;
        foreach (var stuck in evaluated.StuckSteps) context.Projections.Stuck.TryAdd(stuck.Step.Key, stuck);
        for (var i = 0; i < entries.Count; i++)
        {
            if (entries[i].ProposalId == 0) continue;
            AppendedProposals++;
            waiting.OnAppended(entries[i].ProposalId, basis.IdAt(i));
        }

        foreach (var failed in evaluated.Failures) Report(failed);
        if (evaluated.ExpiredRows > 0) context.Metrics.Expired(evaluated.ExpiredRows);
        _idempotencySpace.Check(evaluated.Idempotency);
    }

    /// <summary>The machine could not evaluate a proposal now. It is refused when a retry has a chance.</summary>
    void Defer(Candidate candidate, BuildGap gap)
    {
        if (waiting.Withdraw(candidate, gap.NoRoom ?? RequestRefusal.Transferring) is not { } refuse) return;
        if (gap.AwaitsIndex) indexes.AfterBuild(refuse);
        else if (gap.NoRoom is not null || !builds.TryDefer(gap, refuse)) refuse();
    }

    void Report(FailedEvaluation failed)
    {
        if (failed.IsRefusal) return;
        context.Metrics.Failed(1);
        _unreported++;
        if (failed.Kept is null && !_reports.TryPass(context.Now.Monotonic)) return;
        var others = _unreported - 1;
        _unreported = 0;
        context.Log.Error(failed.Cause, "node {0}: command {1} at index {2} failed, and was rolled back: {3} {4}{5}",
            context.Id, failed.Type, failed.Entry.Index, failed.Cause.Message,
            failed.Kept ?? failed.Retried ?? "The group continues.",
            others == 0 ? "" : $" {others} other commands have failed since the last report.");
        context.Publish(new Events.CommandFailed(failed.Entry, failed.Type, UserErrors.Restore(failed.Cause), others));
    }
}
