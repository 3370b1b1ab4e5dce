namespace AkkaRaft.Consensus;

/// <summary>The voters' answers in this node's last campaign, only for <c>akkaraft explain</c>.</summary>
internal sealed class CampaignRecord(ElectionKind kind, Term term, long round, TimeSpan began,
    IReadOnlyList<NodeId> asked)
{
    readonly SortedDictionary<NodeId, VoterAnswer> _answers = [];

    public ElectionKind Kind => kind;

    public Term Term => term;

    public TimeSpan Began => began;

    public IReadOnlyList<NodeId> Asked => asked;

    public IReadOnlyDictionary<NodeId, VoterAnswer> Answers => _answers;

    public void Note(VoteReply reply, TimeSpan now)
    {
        if (reply.Kind == kind && reply.Round == round && asked.Contains(reply.From))
            _answers[reply.From] = new VoterAnswer(reply.Refusal, reply.Term, now);
    }
}

internal readonly record struct VoterAnswer(VoteRefusal Refusal, Term Term, TimeSpan At);
