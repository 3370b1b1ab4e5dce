using Akka.Event;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Raises the version of a transactional group. The leader's machine evaluates the pending steps, this class appends
/// their writes as <see cref="MigrationPieces"/>, and then the agreement at which every replica applies them.
/// </summary>
/// <remarks>
/// The writes are valid only for the state that the steps saw. That state has the leader's whole log, no batch is
/// evaluated during an attempt, and an attempt ends with its leadership. So no other transaction can come
/// between the steps and their agreement, and by log matching (Raft 5.3) that holds in every log with this agreement.
/// The agreement finds only the pieces of its own attempt, because each leader's first entry discards earlier ones, and
/// so does a leader that abandons an attempt. Without the agreement, the pieces change nothing that a handler can see,
/// and the old build can still start.
/// </remarks>
internal sealed class LeaderMigration(NodeContext context, ActiveNode node, ProposalQueue proposals,
    Agreement agreement, WaitingProposals waiting, ProposalBudget budget, MigrationMajority majority,
    FatalHandlers fatal, TrialTurn trial)
{
    /// <summary>The most bytes of pieces that are appended and not yet applied, so that followers keep up.</summary>
    const int WindowBytes = 4 * 1024 * 1024;

    Attempt? _attempt;
    bool _isAboutToBegin;

    /// <summary>Whether requests and further agreements must wait.</summary>
    public bool IsUnderWay => _isAboutToBegin || _attempt is not null;

    /// <summary>
    /// Whether no batch may be evaluated. An agreement that is proposed already goes first, because its record of keys
    /// describes the tables as they are before the steps.
    /// </summary>
    public bool BlocksBatches => _attempt is not null || (_isAboutToBegin && !waiting.HasAgreement);

    /// <summary>For the leader's status.</summary>
    public string? HeldUp => _attempt is { } running ? $"the migration to version {running.Version} is running" : null;

    public void Advance()
    {
        if (_attempt is { } attempt) Advance(attempt);
        if (_attempt is null) BeginIfDue();
    }

    public void OnEvaluated(MigrationEvaluated evaluated)
    {
        if (_attempt is not { } attempt || !ReferenceEquals(attempt.Request, evaluated.Request)) return;
        // Standby reports a failure.
        if (evaluated.Failure is null) attempt.Pieces = evaluated.Pieces;
        else _attempt = null;
    }

    public void End()
    {
        _attempt = null;
        _isAboutToBegin = false;
    }

    bool IsDue()
    {
        if (!IsRehearsed() || agreement.Version >= agreement.Mine.Version) return false;
        if (node.State.Leadership is null || node.Condition.IsSuspect) return false;
        return !fatal.IsMigrationFatal && !trial.IsClaimed && majority.WaitsFor is null;
    }

    bool IsRehearsed()
    {
        if (context.Machine.Fitness is not { NeedsMigration: true, Kind: var kind }) return false;
        if (kind == FitnessKind.Rehearsed) return true;
        // The attempt itself serves as the rehearsal, unless several groups of the process wait for each other's.
        return kind == FitnessKind.Untried && !context.Options.Rehearsals.HasOthers(context.Settings.GroupId);
    }

    /// <summary>Whether the state has the leader's whole log, and nothing is on its way into that log.</summary>
    bool IsAtRest()
    {
        if (context.Machine.IsEvaluatingMigration || waiting.HasAgreement) return false;
        return node.State.Leadership is { Transfer: null, Evaluating: null }
            && node.State.Applied >= node.State.Log.Last.Index;
    }

    void BeginIfDue()
    {
        _isAboutToBegin = IsDue();
        if (!_isAboutToBegin || !IsAtRest()) return;

        if (Append(_ => []) is not { } basis || basis.First.Index != node.State.Applied.Next) return;
        var request = new EvaluateMigration(basis, majority.Shared, context.Settings.FragmentBytes);
        _attempt = new Attempt(request, context.Monotonic);
        context.Log.Info("node {0}: migrating from version {1} to {2}. Requests wait meanwhile.", context.Id,
            agreement.Version, _attempt.Version);
        context.Machine.Evaluate(request);
    }

    void Advance(Attempt attempt)
    {
        if (attempt.End is { } end)
        {
            if (node.State.Applied < end) return;
            _attempt = null;
            context.Log.Info("node {0}: the migration to version {1} {2} after {3}.", context.Id, attempt.Version,
                agreement.Version >= attempt.Version ? "is complete" : "was abandoned without a change",
                Phrase.Time(context.Now.Monotonic - attempt.BeganAt));
        }
        else if (attempt.Pieces is { } pieces && node.State.Leadership is { Transfer: null } leader
            && budget.RoomInLog(leader, WindowBytes) is > 0 and var room)
        {
            Append(basis => NextEntries(attempt, pieces, basis, room));
        }
    }

    List<Proposal> NextEntries(Attempt attempt, Queue<Payload> pieces, BatchBasis basis, long room)
    {
        List<Proposal> entries = [];
        // The steps have followed the rules of their format. And a suspect state may lack writes.
        var isValid = majority.IsReached
            && basis.Moment.Format == attempt.Request.Basis.Moment.Format && !node.Condition.IsSuspect;
        while (isValid && room > 0 && pieces.TryDequeue(out var piece))
        {
            entries.Add(new Proposal(0, piece));
            room -= piece.Size;
        }

        // The agreement ends rollback, so it is a batch of its own, with its own check.
        if (entries.Count > 0) return entries;
        attempt.End = basis.First.Index;
        return [isValid ? new Proposal { Agreement = attempt.Request.Gained } : new(0, MigrationPieces.Discarding())];
    }

    /// <returns>The basis of the batch; null if the leader may not append now.</returns>
    BatchBasis? Append(Func<BatchBasis, List<Proposal>> entries)
    {
        if (proposals.PrepareBatch() is not { } basis) return null;
        var leader = node.State.Leadership!;
        // The step may have begun a transfer, or appended an entry. The core would then drop the batch.
        var isCurrent = leader.Transfer is null && basis.First.Index == node.State.Log.Last.Index.Next;
        var batch = isCurrent ? entries(basis) : [];
        proposals.AppendBatch(basis, batch);
        if (node.State.Leadership != leader) return null;
        Invariant.Holds(batch.Count == 0 || node.State.Log.Last.Index >= basis.IdAt(batch.Count - 1).Index);
        return isCurrent ? basis : null;
    }

    sealed class Attempt(EvaluateMigration request, TimeSpan beganAt)
    {
        public EvaluateMigration Request => request;

        public int Version => request.Gained.Version;

        public TimeSpan BeganAt => beganAt;

        /// <summary>What remains to be appended; null while the steps run.</summary>
        public Queue<Payload>? Pieces { get; set; }

        /// <summary>The agreement, or the entry that discards the pieces, once it is appended.</summary>
        public LogIndex? End { get; set; }
    }
}
