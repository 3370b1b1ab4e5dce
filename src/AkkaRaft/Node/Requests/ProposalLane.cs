using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>A proposal in <see cref="WaitingProposals"/>.</summary>
internal sealed class WaitingProposal(Proposal proposal, IProposer? proposer) : Candidate(proposal)
{
    public IProposer? Proposer => proposer;

    /// <summary>The client's request; null for the node's own proposals.</summary>
    public PendingRequest? Request => Claim as PendingRequest;

    /// <summary>What it takes of the <see cref="ProposalBudget"/>.</summary>
    public long Bytes { get; init; }

    /// <summary>Whether it waits for a flush. Until then no state machine has seen it, and it may change.</summary>
    public bool IsBuffered { get; set; }

    public bool IsWithdrawn => Claim is { IsWithdrawn: true };
}

/// <summary>Proposals that keep their order: first those that are ready to be evaluated, then the buffered.</summary>
internal sealed class ProposalLane(ProposalBudget budget)
{
    readonly Queue<WaitingProposal> _ready = [];
    readonly Queue<WaitingProposal> _buffered = [];

    public int BufferedCount => _buffered.Count;

    public int ReadyCount => _ready.Count;

    public WaitingProposal? NextBuffered => _buffered.TryPeek(out var next) ? next : null;

    public WaitingProposal? NextReady => _ready.TryPeek(out var next) ? next : null;

    public IReadOnlyCollection<WaitingProposal> Ready => _ready;

    public void Add(WaitingProposal proposal)
    {
        (proposal.IsBuffered ? _buffered : _ready).Enqueue(proposal);
        budget.Waiting += proposal.Bytes;
    }

    /// <summary>Makes <see cref="NextBuffered"/> ready, in its place.</summary>
    public void ReleaseNext()
    {
        var next = _buffered.Dequeue();
        next.SetDecoded(next.Request?.TakeDecoded());
        next.IsBuffered = false;
        _ready.Enqueue(next);
    }

    public WaitingProposal TakeBuffered() => Removed(_buffered.Dequeue());

    public WaitingProposal TakeReady() => Removed(_ready.Dequeue());

    public List<WaitingProposal> TakeAll(Func<WaitingProposal, bool> isChosen)
    {
        List<WaitingProposal> taken = [];
        _ready.RemoveAll(isChosen, taken.Add);
        _buffered.RemoveAll(isChosen, taken.Add);
        return taken.ConvertAll(Removed);
    }

    WaitingProposal Removed(WaitingProposal proposal)
    {
        proposal.IsBuffered = false;
        budget.Waiting -= proposal.Bytes;
        return proposal;
    }
}
