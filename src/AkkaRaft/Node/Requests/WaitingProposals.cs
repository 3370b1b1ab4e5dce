using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>The one queue before the log. A client's command waits here from its admission on.</summary>
/// <remarks>
/// A command is buffered until the next flush. In a deterministic group it then leaves for the log. At the leader of a
/// transactional group it stays, ready to be evaluated, until it is appended; so do the node's own proposals.
/// <para>Those of clients and the node's own each keep their order. They take turns in a batch, so that slow commands
/// do not starve timers, deliveries and state checks, nor those the commands. The opening of a session goes before
/// both, because a client can send no command without its session, and so could not even learn of an overload.</para>
/// </remarks>
internal sealed class WaitingProposals(ProposalBudget budget)
{
    /// <summary>More than the state machine evaluates in the time of one batch.</summary>
    const int MaxOffered = 4096;

    readonly ProposalLane _own = new(budget);
    int _agreements;
    bool _isOwnTurn;

    public ProposalLane Openings { get; } = new(budget);

    /// <summary>The other proposals of clients.</summary>
    public ProposalLane Commands { get; } = new(budget);

    /// <summary>The proposals that are ready to be evaluated.</summary>
    public int Count => Openings.ReadyCount + _own.ReadyCount + Commands.ReadyCount;

    public int Buffered => Openings.BufferedCount + Commands.BufferedCount;

    public bool HasAgreement => _agreements > 0;

    public bool HasRoomFor(long bytes) => budget.Fits(bytes, budget.Waiting);

    /// <summary>Adds a request that has just been admitted.</summary>
    public void Buffer(Proposal proposal, IProposer proposer, PendingRequest request, long bytes) =>
        LaneOf(proposal).Add(new(proposal, proposer) { Claim = request, Bytes = bytes, IsBuffered = true });

    /// <summary>Adds a proposal that is ready to be evaluated. No limit applies.</summary>
    public void Add(Proposal proposal, IProposer? proposer, PendingRequest? request = null)
    {
        var added = new WaitingProposal(proposal, proposer) { Claim = request, Bytes = proposal.Command?.Size ?? 0 };
        added.SetDecoded(request?.TakeDecoded());
        LaneOf(proposal).Add(added);
        if (proposal.Agreement is not null) _agreements++;
    }

    /// <summary>The lane of the next buffered write that is not withdrawn; null if there is none.</summary>
    public ProposalLane? NextBufferedLane()
    {
        if (Openings.BufferedCount > 0) return Openings;
        while (Commands.NextBuffered is { IsWithdrawn: true }) Commands.TakeBuffered();
        return Commands.BufferedCount > 0 ? Commands : null;
    }

    /// <summary>The candidates for the next batch. They stay here until they are appended.</summary>
    public List<Candidate> Offer()
    {
        SkipWithdrawn();
        List<Candidate> offered = new(Math.Min(Count, MaxOffered + 1));
        if (Openings.ReadyCount > 0) offered.AddRange(Openings.Ready);
        using IEnumerator<WaitingProposal> own = _own.Ready.GetEnumerator(), commands = Commands.Ready.GetEnumerator();
        // A command may have been admitted only because an agreement precedes it.
        var (hasOwn, hasCommands) = (true, _agreements == 0);
        _isOwnTurn = !_isOwnTurn;
        for (var isOwn = _isOwnTurn; (hasOwn || hasCommands) && offered.Count < MaxOffered; isOwn = !isOwn)
        {
            if (isOwn && hasOwn) hasOwn = TryOffer(own);
            else if (!isOwn && hasCommands) hasCommands = TryOffer(commands);
        }

        return offered;

        bool TryOffer(IEnumerator<WaitingProposal> lane)
        {
            if (!lane.MoveNext()) return false;
            offered.Add(lane.Current);
            return true;
        }
    }

    public void OnAppended(long proposalId, EntryId entry)
    {
        var appended = Take(LaneOf(proposalId));
        Invariant.Holds(appended.Proposal.ProposalId == proposalId);
        appended.Proposer?.OnAppended(proposalId, entry);
    }

    /// <summary>
    /// Takes out a candidate, so that the others can pass it. The node proposes firings, outcomes and events in lists,
    /// and tracks only the last of each. So for one of these, all of its kind are taken out.
    /// </summary>
    /// <returns>An action that refuses them; null if the candidate is not the next of its lane.</returns>
    public Action? Withdraw(Candidate candidate, RequestRefusal reason)
    {
        var lane = LaneOf(candidate.Proposal.ProposalId);
        if (lane.NextReady != candidate) return null;
        List<WaitingProposal> withdrawn = [Take(lane)];
        if (lane == _own)
            withdrawn.AddRange(_own.TakeAll(candidate.Proposal.Note is ProjectionStep { Key: var projection }
                ? own => own.Proposal.Note is ProjectionStep step && step.Key == projection
                : own => own.Proposal.Note is TimerFired or DeliveryEnded or AttemptMarked));
        return () => Refuse(withdrawn, reason);
    }

    /// <summary>Refuses the proposals that are ready. The buffered wait for the next leader to be known.</summary>
    public void RefuseAll(RequestRefusal reason)
    {
        List<WaitingProposal> refused = [];
        foreach (var lane in (ProposalLane[])[Openings, _own, Commands])
        {
            while (lane.ReadyCount > 0) refused.Add(Take(lane));
        }

        Refuse(refused, reason);
    }

    /// <summary>Frees the commands that were refused while they waited, also behind a handler that hangs.</summary>
    public void RemoveWithdrawn(bool buffered) =>
        Commands.TakeAll(each => each.IsBuffered == buffered && each.IsWithdrawn);

    static void Refuse(List<WaitingProposal> proposals, RequestRefusal reason) =>
        proposals.ForEach(each => each.Proposer?.OnRefused(each.Proposal.ProposalId, reason));

    ProposalLane LaneOf(in Proposal added)
    {
        if (added.ProposalId < 0) return _own;
        return added.Session is OpenSession ? Openings : Commands;
    }

    /// <summary>The lane at whose head an evaluated proposal must be.</summary>
    ProposalLane LaneOf(long proposalId)
    {
        SkipWithdrawn();
        if (proposalId < 0) return _own;
        return Openings.NextReady?.Proposal.ProposalId == proposalId ? Openings : Commands;
    }

    void SkipWithdrawn()
    {
        while (Commands.NextReady is { IsWithdrawn: true }) Commands.TakeReady();
    }

    WaitingProposal Take(ProposalLane lane)
    {
        var next = lane.TakeReady();
        if (next.Proposal.Agreement is not null) _agreements--;
        return next;
    }
}
