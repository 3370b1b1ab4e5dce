namespace AkkaRaft.Node;

/// <summary>Receives the outcome of each of its proposals exactly once, perhaps inside a step of the core.</summary>
internal interface IProposer
{
    void OnAppended(long proposalId, EntryId entry);

    /// <summary>The proposal never was in the log, and never will be.</summary>
    void OnRefused(long proposalId, RequestRefusal reason);
}

/// <summary>The proposer of one of the node's own entries.</summary>
/// <param name="onDecided">Gets the appended entry, or null after a refusal.</param>
internal sealed class OwnProposer(Action<EntryId?> onDecided) : IProposer
{
    public void OnAppended(long proposalId, EntryId entry) => onDecided(entry);

    public void OnRefused(long proposalId, RequestRefusal reason) => onDecided(null);
}

/// <summary>
/// Has the core append entries, in the order in which they were added. A callback reports each append or refusal. It
/// runs inside the core's step, and so before any later effect of that step, such as the end of the leadership.
/// </summary>
internal sealed class ProposalQueue(ActiveNode node)
{
    readonly List<Proposal> _unsubmitted = [];

    // The core decides proposals in order, so no lookup is needed. Null if nobody waits for the outcome.
    readonly Queue<(long Id, IProposer? Proposer)> _undecided = [];

    Action? _onBatchAppended;

    // Negative, to tell the node's own proposals from those of clients.
    long _lastOwnId;

    /// <summary>Whether the core would append a proposal: this node leads, and is not handing over.</summary>
    public bool MayPropose => node.State.Leadership is { Transfer: null };

    /// <summary>Adds proposals to the next <see cref="Submit"/>, under ids that the proposer has chosen.</summary>
    public void Add(ReadOnlySpan<Proposal> proposals, IProposer? proposer)
    {
        foreach (ref readonly var proposal in proposals)
        {
            _unsubmitted.Add(proposal);
            _undecided.Enqueue((proposal.ProposalId, proposer));
        }
    }

    /// <summary>Adds an entry of the node's own to the next <see cref="Submit"/>.</summary>
    /// <param name="proposal">Its id is assigned here.</param>
    /// <param name="onDecided">Gets the appended entry, or null after a refusal.</param>
    public void Add(Proposal proposal, Action<EntryId?>? onDecided = null) =>
        Add([proposal with { ProposalId = --_lastOwnId }], onDecided is null ? null : new OwnProposer(onDecided));

    /// <summary>Passes what was added to the core, which appends it in one journal write.</summary>
    public void Submit()
    {
        if (_unsubmitted.Count == 0) return;
        var batch = new Propose([.. _unsubmitted]);
        _unsubmitted.Clear();
        node.Step(batch);
    }

    /// <summary>Adds and submits notes without an evaluation. A leader's duty uses <c>LeaderWrites</c>.</summary>
    /// <param name="notes">At least one.</param>
    /// <param name="onDecided">Gets the last appended entry, or null after a refusal.</param>
    public void Propose(IReadOnlyList<MachineNote> notes, Action<EntryId?>? onDecided = null)
    {
        for (var i = 0; i < notes.Count; i++)
            Add(new Proposal { Note = notes[i] }, i == notes.Count - 1 ? onDecided : null);
        Submit();
    }

    /// <summary>Fixes the place and the time of a batch of transactions, before their handlers run.</summary>
    /// <returns>Null if the node does not lead.</returns>
    public BatchBasis? PrepareBatch()
    {
        node.Step(Consensus.PrepareBatch.Instance);
        return node.State.Leadership?.Evaluating;
    }

    /// <summary>Ends a prepared batch. The core drops it if the log has grown since, or a transfer has begun.</summary>
    /// <param name="basis">From <see cref="PrepareBatch"/>.</param>
    /// <param name="entries">The transactions; none to give the batch up.</param>
    /// <param name="onAppended">Runs if the core appends them.</param>
    public void AppendBatch(BatchBasis basis, IReadOnlyList<Proposal> entries, Action? onAppended = null)
    {
        _onBatchAppended = onAppended;
        node.Step(new AppendBatch(basis, entries));
        _onBatchAppended = null;
    }

    public void OnBatchAppended() => _onBatchAppended?.Invoke();

    public void OnAppended(ProposalAppended appended) =>
        TakeProposer(appended.ProposalId)?.OnAppended(appended.ProposalId, appended.Entry);

    public void OnRefused(ProposalRefused refused) =>
        TakeProposer(refused.ProposalId)?.OnRefused(refused.ProposalId, refused.Reason);

    IProposer? TakeProposer(long id) => _undecided.TryDequeue(out var next) && next.Id == id
        ? next.Proposer
        : throw new RaftInvariantException($"the core decided proposal {id} out of order");
}
