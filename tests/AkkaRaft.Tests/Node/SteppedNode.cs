namespace AkkaRaft.Tests.Node;

/// <summary>The core of a single voter, which records each effect other than the outcome of a proposal.</summary>
internal sealed class SteppedNode : IEffectExecutor
{
    public SteppedNode(int maxPendingProposals = 100)
    {
        var now = new Instant(TimeSpan.Zero, Entries.Epoch);
        var core = new RaftCore(Entries.Node(1), new CoreOptions { MaxPendingProposals = maxPendingProposals },
            new RecoveredState(Term.Zero, null, Entries.Voters(1), []), 1, now);
        Node = new ActiveNode(core, () => now, this);
        Proposals = new ProposalQueue(Node);
    }

    public ActiveNode Node { get; }

    public ProposalQueue Proposals { get; }

    public List<Effect> Effects { get; } = [];

    /// <summary>The beginning and end of each step, and the types of its effects.</summary>
    public List<string> Calls { get; } = [];

    /// <summary>Runs once, inside a step, at the next recorded effect.</summary>
    public Action? AtNextEffect { get; set; }

    /// <summary>Makes it the leader of term 1, with its no-op at index 1.</summary>
    public SteppedNode Elected()
    {
        Node.Step(new Campaign());
        Node.Step(new TermPersisted(Node.State.Term, Entries.Node(1)));
        Node.State.Role.ShouldBe(RaftRole.Leader);
        Effects.Clear();
        Calls.Clear();
        return this;
    }

    public void Execute(Input input, IReadOnlyList<Effect> effects)
    {
        Calls.Add($"begin {input.GetType().Name}");
        foreach (var effect in effects)
        {
            if (effect is ProposalAppended appended) Proposals.OnAppended(appended);
            else if (effect is ProposalRefused refused) Proposals.OnRefused(refused);
            else Record(effect);
        }

        Calls.Add("end");
    }

    void Record(Effect effect)
    {
        Effects.Add(effect);
        (var action, AtNextEffect) = (AtNextEffect, null);
        action?.Invoke();
        Calls.Add(effect.GetType().Name);
    }
}
