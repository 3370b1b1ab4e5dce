namespace AkkaRaft.Tests.Node;

/// <summary>The core of a single voter, with a feature that records each effect that no other one handles.</summary>
internal sealed class SteppedNode : INodeFeature
{
    public SteppedNode(int maxPendingProposals = 100)
    {
        var now = new Instant(TimeSpan.Zero, Entries.Epoch);
        var core = new RaftCore(Entries.Node(1), new CoreOptions { MaxPendingProposals = maxPendingProposals },
            new RecoveredState(Term.Zero, null, Entries.Voters(1), []), 1, now);
        Node = new ActiveNode(core, () => now, Features);
        Proposals = new ProposalQueue(Node, new WaitingProposals(new ProposalBudget(long.MaxValue)));
        Features.Register(Proposals, this);
    }

    public FeatureSet Features { get; } = new();

    public ActiveNode Node { get; }

    public ProposalQueue Proposals { get; }

    public List<Effect> Effects { get; } = [];

    /// <summary>The hooks of each step, and the types of its effects.</summary>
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

    public void BeforeEffects(Input input, IReadOnlyList<Effect> effects) => Calls.Add($"begin {input.GetType().Name}");

    public bool OnEffect(Effect effect)
    {
        if (effect is ProposalAppended or ProposalRefused) return false;
        Effects.Add(effect);
        (var action, AtNextEffect) = (AtNextEffect, null);
        action?.Invoke();
        Calls.Add(effect.GetType().Name);
        return true;
    }

    public void AfterEffects() => Calls.Add("end");

    public void OnLeadershipLost(string why) => Calls.Add("lost");

    public void Close(string why) => Calls.Add("closed");
}
