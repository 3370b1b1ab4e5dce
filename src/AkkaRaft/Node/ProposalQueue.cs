namespace AkkaRaft.Node;

/// <summary>Receives the outcome of each of its proposals exactly once, perhaps inside a step of the core.</summary>
internal interface IProposer
{
    void OnAppended(long proposalId, EntryId entry);

    /// <summary>The proposal never was in the log, and never will be.</summary>
    void OnRefused(long proposalId, RequestRefusal reason);

    /// <summary>The client's request that a proposal stands for; null for the node's own proposals.</summary>
    PendingRequest? RequestOf(long proposalId) => null;
}

/// <summary>
/// The only way into the log for client writes, fragments of large commands and the node's own entries. Proposals are
/// appended in the order in which they were added, in a transactional group by way of <see cref="WaitingProposals"/>.
/// A callback reports each append or refusal; it may run before or after <see cref="Submit"/> returns, and callers must
/// work either way.
/// </summary>
internal sealed class ProposalQueue(ActiveNode node, WaitingProposals waiting) : INodeFeature
{
    readonly List<Proposal> _unsubmitted = [];
    readonly Throttle _cleanups = new(TimeSpan.FromSeconds(1));

    // The core decides proposals in order, so no lookup is needed. Null if nobody waits for the outcome.
    readonly Queue<(long Id, IProposer? Proposer)> _undecided = [];

    // Negative, to tell the node's own proposals from those of clients.
    long _lastOwnId;

    /// <summary>Whether this node leads, has applied all that earlier leaders committed, and may append.</summary>
    public bool MayPropose =>
        node.State.Leadership is { Transfer: null } leader && node.State.Applied >= leader.FirstIndex;

    /// <summary>Whether commands are evaluated here before they are appended.</summary>
    public bool Evaluates => waiting.IsInUse && node.State.Role == RaftRole.Leader;

    /// <summary>Adds proposals to the next batch, under ids that the proposer has chosen.</summary>
    public void Add(ReadOnlySpan<Proposal> proposals, IProposer? proposer)
    {
        foreach (ref readonly var proposal in proposals)
        {
            // A failure from before a group's switch holds back the machine's output until its record is in the log.
            // No batch is evaluated meanwhile, so the record must not wait for one.
            if (Evaluates && proposal.Note is not FailureRecord)
            {
                waiting.Add(proposal, proposer);
                continue;
            }

            _unsubmitted.Add(proposal);
            _undecided.Enqueue((proposal.ProposalId, proposer));
            // No handler may run at apply after this entry.
            if (proposal.Agreement is { IsTransactional: true }) waiting.IsInUse = true;
        }
    }

    /// <summary>Adds an entry of the node's own to the next batch.</summary>
    /// <param name="proposal">Its id is assigned here.</param>
    /// <param name="onDecided">Gets the appended entry, or null after a refusal.</param>
    public void Add(Proposal proposal, Action<EntryId?>? onDecided = null) =>
        Add([proposal with { ProposalId = --_lastOwnId }], onDecided is null ? null : new Callback(onDecided));

    /// <summary>Passes the batch to the core, which appends it in one journal write.</summary>
    public void Submit()
    {
        if (_unsubmitted.Count == 0) return;
        var batch = new Propose([.. _unsubmitted]);
        _unsubmitted.Clear();
        node.Step(batch);
    }

    /// <summary>
    /// Submits notes, the leader's own entries. No limit applies. If the last one is appended, all are; if it is
    /// refused, some before it may have been appended.
    /// </summary>
    /// <param name="notes">At least one.</param>
    /// <param name="onDecided">Gets the last appended entry, or null after a refusal.</param>
    public void Propose(IReadOnlyList<MachineNote> notes, Action<EntryId?>? onDecided = null)
    {
        for (var i = 0; i < notes.Count; i++)
            Add(new Proposal { Note = notes[i] }, i == notes.Count - 1 ? onDecided : null);
        Submit();
    }

    public void OnTick()
    {
        if (_cleanups.TryPass(node.State.Now.Monotonic)) waiting.RemoveWithdrawn(buffered: false);
    }

    public bool OnEffect(Effect effect)
    {
        if (effect is ProposalAppended appended)
            TakeProposer(appended.ProposalId)?.OnAppended(appended.ProposalId, appended.Entry);
        else if (effect is ProposalRefused refused)
            TakeProposer(refused.ProposalId)?.OnRefused(refused.ProposalId, refused.Reason);
        else return false;
        return true;
    }

    IProposer? TakeProposer(long id) => _undecided.TryDequeue(out var next) && next.Id == id
        ? next.Proposer
        : throw new RaftInvariantException($"the core decided proposal {id} out of order");

    sealed class Callback(Action<EntryId?> onDecided) : IProposer
    {
        public void OnAppended(long proposalId, EntryId entry) => onDecided(entry);

        public void OnRefused(long proposalId, RequestRefusal reason) => onDecided(null);
    }
}
