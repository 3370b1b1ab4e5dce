using Akka.Actor;
using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// In a transactional group: has the leader's state machine evaluate the waiting proposals, one batch at a time, and
/// the core append the result. If the log has grown meanwhile, the same proposals are evaluated again.
/// </summary>
/// <remarks>
/// A batch need not wait until the one before it is committed, because the machine has <see cref="KeptWrites"/>. So the
/// machine's thread works while entries replicate. But each batch costs a round of messages and a sync on every node.
/// So behind many entries a small batch waits, and grows.
/// </remarks>
internal sealed class LeaderEvaluation(NodeContext context, ActiveNode node, WaitingProposals waiting,
    ProposalBudget budget, BuildHandover handover, FatalHandlers fatal, LeaderMigration migration, IndexUpkeep indexes)
    : INodeFeature
{
    const int FewEntries = 16;
    const int MaxStaged = 1024;
    const int MaxStagedBytes = 1024 * 1024;

    readonly Throttle _reports = new(TimeSpan.FromSeconds(10));
    readonly IdempotencyLimits _idempotency = IdempotencyLimits.Of(context.Settings);
    readonly IdempotencySpaceWarning _idempotencySpace = new(context);
    long _unreported;
    bool _isTransactional;
    bool _isEvaluating;
    BatchEvaluated? _evaluated;

    // The entries after the barrier and up to the end are from this leadership's batches, and can be staged.
    LogIndex _barrier;
    EntryId _end;

    public void OnApplied(EntriesApplied applied) => waiting.IsInUse |= _isTransactional = applied.IsTransactional;

    public void AfterMessage()
    {
        if ((waiting.Count == 0 && context.Machine.Fitness.Kind != FitnessKind.Unrecorded) || _isEvaluating
            || migration.BlocksBatches || !MayEvaluate()) return;
        node.Step(PrepareBatch.Instance);
        var state = node.State;
        // The step may have ended the leadership, or appended an entry.
        if (state.Leadership?.Evaluating is not { } basis) return;
        if (!MayEvaluate())
        {
            node.Step(new AppendBatch(basis, []));
            return;
        }

        _isEvaluating = true;
        var unapplied = state.Applying == state.Log.Last.Index ? []
            : state.Log.Slice(state.Applying.Next, state.Log.Last.Index, int.MaxValue, long.MaxValue);
        context.Machine.Evaluate(new EvaluateBatch(basis, unapplied, waiting.Offer(),
            new EvaluationRules(context.Settings.MaxCommandSize, context.Settings.FragmentBytes)
            {
                HasSuccessor = handover.Finder,
                DropsUnknownMembers = context.Settings.Get(SettingKeys.DropUnknownMembers),
                Idempotency = _idempotency,
                IsOutboxFull = context.Machine.Actions.Outbox.IsFullUnder(context.Settings),
                IsHeapFull = context.Resources.IsHeapFull,
                HeapLimit = context.Resources.HeapLimit,
                Withheld = fatal.Withheld,
            }));
    }

    public bool OnMessage(object message, IActorRef sender)
    {
        if (message is not BatchEvaluated evaluated) return false;
        if (!sender.Equals(context.Children.Machine)) return true;
        _isEvaluating = false;
        foreach (var warning in evaluated.Warnings) context.Log.Warning("node {0}: {1}", context.Id, warning);
        // A state that may lack writes must not be the source of new ones.
        _evaluated = node.State.IsStateSuspect ? null : evaluated;
        _evaluated?.Compress();
        node.Step(new AppendBatch(evaluated.Basis, _evaluated?.Entries ?? []));
        _evaluated = null;
        if (evaluated.Deferred is not var (candidate, gap)) return true;
        if (waiting.Withdraw(candidate, gap.NoRoom ?? RequestRefusal.Transferring) is not { } refuse) return true;
        if (gap.AwaitsIndex) indexes.AfterBuild(refuse);
        else if (gap.NoRoom is not null || !handover.TryDefer(gap, refuse)) refuse();
        return true;
    }

    public bool OnEffect(Effect effect)
    {
        if (effect is not BatchAppended { Batch: var (basis, entries) }) return false;
        if (_evaluated is not { } evaluated || entries.Count == 0) return true;
        _end = basis.IdAt(entries.Count - 1);
        if (evaluated.IsBarrier) _barrier = _end.Index;
        for (var i = 0; i < entries.Count; i++)
        {
            if (entries[i].ProposalId != 0) waiting.OnAppended(entries[i].ProposalId, basis.IdAt(i));
        }

        foreach (var failed in evaluated.Failures) Report(failed);
        if (evaluated.ExpiredRows > 0) context.Metrics.Expired(evaluated.ExpiredRows);
        _idempotencySpace.Check(evaluated.Idempotency);
        return true;
    }

    public RaftStatus AddTo(RaftStatus status) => _idempotencySpace.AddTo(status);

    public void OnLeadershipLost(string why)
    {
        waiting.IsInUse = _isTransactional;
        waiting.RefuseAll(RequestRefusal.NotLeader);
    }

    bool MayEvaluate()
    {
        var state = node.State;
        if (!_isTransactional || state.Leadership is not { Transfer: null } leader || state.IsStateSuspect
            || state.IsMachineRestoring) return false;
        if (state.Log.Last != _end) (_barrier, _end) = (state.Log.Last.Index, state.Log.Last);
        // The machine applies what it was given before it evaluates. Unsettled bytes limit it to its disk's pace.
        var staged = state.Log.Last.Index - state.Applying;
        return state.Applying >= _barrier && staged <= (waiting.Count < FewEntries ? FewEntries : MaxStaged)
            && budget.RoomInLog(leader, staged > 0 ? MaxStagedBytes : long.MaxValue) > 0;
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
