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
    readonly LinkedList<WaitingProposal> _all = [];
    LinkedListNode<WaitingProposal>? _firstBuffered;

    public int BufferedCount { get; private set; }

    public int ReadyCount => _all.Count - BufferedCount;

    public WaitingProposal? NextBuffered => _firstBuffered?.Value;

    public WaitingProposal? NextReady => ReadyCount > 0 ? _all.First!.Value : null;

    public IEnumerable<WaitingProposal> Ready => _all.Take(ReadyCount);

    public void Add(WaitingProposal proposal)
    {
        var node = proposal.IsBuffered || _firstBuffered is null ? _all.AddLast(proposal)
            : _all.AddBefore(_firstBuffered, proposal);
        budget.Waiting += proposal.Bytes;
        if (proposal.IsBuffered && BufferedCount++ == 0) _firstBuffered = node;
    }

    /// <summary>Makes <see cref="NextBuffered"/> ready, in its place.</summary>
    public void ReleaseNext()
    {
        NextBuffered!.SetDecoded(NextBuffered.Request?.TakeDecoded());
        Unbuffer(_firstBuffered!);
    }

    public WaitingProposal TakeBuffered() => Remove(_firstBuffered!);

    public WaitingProposal TakeReady() => Remove(_all.First!);

    public List<WaitingProposal> TakeAll(Predicate<WaitingProposal> isChosen)
    {
        List<WaitingProposal> taken = [];
        for (var node = _all.First; node is not null;)
        {
            (var current, node) = (node, node.Next);
            if (isChosen(current.Value)) taken.Add(Remove(current));
        }

        return taken;
    }

    WaitingProposal Remove(LinkedListNode<WaitingProposal> node)
    {
        if (node.Value.IsBuffered) Unbuffer(node);
        _all.Remove(node);
        budget.Waiting -= node.Value.Bytes;
        return node.Value;
    }

    void Unbuffer(LinkedListNode<WaitingProposal> node)
    {
        if (node == _firstBuffered) _firstBuffered = node.Next;
        node.Value.IsBuffered = false;
        BufferedCount--;
    }
}
