namespace AkkaRaft.Consensus;

/// <summary>
/// currentTerm and votedFor (Raft 5.1, 5.2): one term for everything (B09), and only a higher one clears the vote (B03,
/// B10). Both are in force at once, but announced only when they are durable.
/// </summary>
internal sealed class TermAndVote(Term term, NodeId? votedFor)
{
    NodeId? _durableVote = votedFor;
    (Term, NodeId?) _requested = (term, votedFor);

    public Term Term { get; private set; } = term;

    public NodeId? VotedFor { get; private set; } = votedFor;

    public Term DurableTerm { get; private set; } = term;

    /// <summary>No message and no entry of this term may exist until this is true.</summary>
    public bool IsTermDurable => DurableTerm == Term;

    /// <summary>The vote must not be announced until this is true.</summary>
    public bool IsVoteDurable => IsTermDurable && _durableVote == VotedFor;

    public void Raise(Term term)
    {
        Invariant.Holds(term > Term);
        Term = term;
        VotedFor = null;
    }

    public void Give(NodeId candidate)
    {
        Invariant.Holds(VotedFor is null || VotedFor == candidate);
        VotedFor = candidate;
    }

    /// <summary>One write for all that a step changed; null if nothing.</summary>
    public PersistTerm? NextWrite()
    {
        if (_requested == (Term, VotedFor)) return null;
        _requested = (Term, VotedFor);
        return new PersistTerm(Term, VotedFor);
    }

    public void Confirm(TermPersisted written)
    {
        Invariant.Holds(written.Term >= DurableTerm && written.Term <= Term);
        DurableTerm = written.Term;
        _durableVote = written.VotedFor;
    }
}
