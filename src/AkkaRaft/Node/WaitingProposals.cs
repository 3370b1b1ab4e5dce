using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>The proposals of a transactional group's leader, until they are evaluated and appended.</summary>
/// <remarks>
/// Those of clients and the node's own each keep their order. They take turns in a batch, so that slow commands do not
/// starve timers, deliveries and state checks, nor those the commands. The opening of a session goes before both,
/// because a client can send no command without its session, and so could not even learn of an overload.
/// </remarks>
internal sealed class WaitingProposals(long maxBytes)
{
    /// <summary>More than the state machine evaluates in the time of one batch.</summary>
    const int MaxOffered = 4096;

    readonly Queue<Waiting> _openings = [];
    readonly Queue<Waiting> _own = [];
    readonly Queue<Waiting> _ofClients = [];
    long _bytes;
    int _agreements;
    bool _isOwnTurn;

    /// <summary>Whether proposals must wait here: the group is transactional, or its leader has proposed so.</summary>
    public bool IsInUse { get; set; }

    public int Count => _openings.Count + _own.Count + _ofClients.Count;

    public bool HasAgreement => _agreements > 0;

    public void Add(Proposal proposal, IProposer? proposer)
    {
        var (id, size) = (proposal.ProposalId, proposal.Command?.Size ?? 0);
        if (size > 0 && _bytes > 0 && _bytes + size > maxBytes)
        {
            proposer?.OnRefused(id, RequestRefusal.Overloaded);
            return;
        }

        var request = proposer?.RequestOf(id);
        (id < 0 ? _own : proposal.Session is OpenSession ? _openings : _ofClients)
            .Enqueue(new Waiting(proposal, proposer, request?.TakeDecoded()) { Claim = request });
        _bytes += size;
        if (proposal.Agreement is not null) _agreements++;
    }

    /// <summary>The candidates for the next batch. They stay here until they are appended.</summary>
    public List<Candidate> Offer()
    {
        SkipWithdrawn();
        List<Candidate> offered = new(Math.Min(Count, MaxOffered + 1));
        offered.AddRange(_openings);
        var (own, ofClients) = (_own.GetEnumerator(), _ofClients.GetEnumerator());
        // A command may have been admitted only because an agreement precedes it.
        var (hasOwn, hasClients) = (true, _agreements == 0);
        _isOwnTurn = !_isOwnTurn;
        for (var isOwn = _isOwnTurn; (hasOwn || hasClients) && offered.Count < MaxOffered; isOwn = !isOwn)
        {
            if (isOwn && hasOwn && (hasOwn = own.MoveNext())) offered.Add(own.Current);
            if (!isOwn && hasClients && (hasClients = ofClients.MoveNext())) offered.Add(ofClients.Current);
        }

        return offered;
    }

    public void OnAppended(long proposalId, EntryId entry)
    {
        var appended = Dequeue(QueueOf(proposalId));
        Invariant.Holds(appended.Proposal.ProposalId == proposalId);
        appended.Proposer?.OnAppended(proposalId, entry);
    }

    /// <summary>
    /// Takes out a candidate, so that the others can pass it. The node proposes firings and outcomes in lists, and
    /// tracks only the last of each. So for one of these, all of them are taken out.
    /// </summary>
    /// <returns>An action that refuses them; null if the candidate is not the next of its queue.</returns>
    public Action? Withdraw(Candidate candidate)
    {
        var queue = QueueOf(candidate.Proposal.ProposalId);
        if (!queue.TryPeek(out var next) || next != candidate) return null;
        List<Waiting> withdrawn = [queue.Dequeue()];
        if (queue == _own)
            queue.RemoveAll(each => each.Proposal.Note is TimerFired or DeliveryEnded or AttemptMarked, withdrawn.Add);
        withdrawn.ForEach(Release);
        return () => withdrawn.ForEach(
            each => each.Proposer?.OnRefused(each.Proposal.ProposalId, RequestRefusal.Transferring));
    }

    public void RefuseAll(RequestRefusal reason)
    {
        List<Waiting> refused = [];
        while (_openings.Count > 0) refused.Add(Dequeue(_openings));
        while (Count > 0) refused.Add(Dequeue(_own.Count > 0 ? _own : _ofClients));
        foreach (var each in refused) each.Proposer?.OnRefused(each.Proposal.ProposalId, reason);
    }

    /// <summary>Frees the commands that were refused while they waited, also behind a handler that hangs.</summary>
    public void RemoveWithdrawn() => _ofClients.RemoveAll(each => each.IsWithdrawn, Release);

    /// <summary>The queue at whose head an evaluated proposal must be.</summary>
    Queue<Waiting> QueueOf(long proposalId)
    {
        SkipWithdrawn();
        if (proposalId < 0) return _own;
        return _openings.TryPeek(out var next) && next.Proposal.ProposalId == proposalId ? _openings : _ofClients;
    }

    void SkipWithdrawn()
    {
        while (_ofClients.TryPeek(out var next) && next.IsWithdrawn) Dequeue(_ofClients);
    }

    Waiting Dequeue(Queue<Waiting> queue)
    {
        var next = queue.Dequeue();
        Release(next);
        return next;
    }

    void Release(Waiting removed)
    {
        _bytes -= removed.Proposal.Command?.Size ?? 0;
        if (removed.Proposal.Agreement is not null) _agreements--;
    }

    sealed class Waiting(Proposal proposal, IProposer? proposer, object? decoded) : Candidate(proposal, decoded)
    {
        public bool IsWithdrawn => Claim is { IsWithdrawn: true };

        public IProposer? Proposer => proposer;
    }
}
