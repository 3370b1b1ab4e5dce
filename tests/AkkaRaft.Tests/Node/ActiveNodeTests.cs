namespace AkkaRaft.Tests.Node;

public sealed class ActiveNodeTests
{
    readonly SteppedNode _leader = new SteppedNode().Elected();

    [Fact]
    public void Inputs_from_inside_a_step_run_after_all_its_effects_in_order()
    {
        _leader.AtNextEffect = () =>
        {
            _leader.Node.Step(CheckLeadership.Instance);
            _leader.Node.Step(Tick.Instance);
        };

        _leader.Proposals.Propose([CheckBegun.Instance]);

        _leader.Calls.ShouldBe(
            ["begin Propose", nameof(AppendToLog), "end", "begin CheckLeadership", "end", "begin Tick", "end"]);
    }

    [Fact]
    public void Features_learn_of_a_lost_leadership_right_after_the_role_change()
    {
        _leader.Node.Step(new AppendEntries(Entries.Node(2), new Term(2), 1, EntryId.Zero, [], LogIndex.Zero));

        _leader.Calls.SkipWhile(call => call != nameof(RoleChange)).Take(2).ShouldBe([nameof(RoleChange), "lost"]);
        _leader.Calls.Count(call => call == "lost").ShouldBe(1);
    }

    [Fact]
    public void Closing_ends_the_leadership_first()
    {
        _leader.Features.Close("it stops");

        _leader.Calls.ShouldBe(["lost", "closed"]);
    }

    [Fact]
    public void An_effect_that_no_feature_handles_is_an_error() =>
        Should.Throw<ArgumentOutOfRangeException>(() => new FeatureSet().OnEffect(new LeaderChange(Term.Zero, null)));

    [Fact]
    public void A_known_type_of_message_goes_straight_to_its_feature()
    {
        var (numbers, texts) = (new Receiver(message => message is int), new Receiver(message => message is string));
        _leader.Features.Register(numbers, texts);

        foreach (var text in "abc") _leader.Features.OnMessage($"{text}", ActorRefs.Nobody).ShouldBeTrue();

        (numbers.Offered, texts.Offered).ShouldBe((1, 3));
    }

    [Fact]
    public void Features_can_share_a_type_of_message()
    {
        _leader.Features.Register(new Receiver(message => message is 1), new Receiver(message => message is 2));

        int[] messages = [1, 2, 1, 3];

        messages.Select(message => _leader.Features.OnMessage(message, ActorRefs.Nobody))
            .ShouldBe([true, true, true, false]);
    }

    sealed class Receiver(Func<object, bool> accepts) : INodeFeature
    {
        public int Offered { get; private set; }

        public bool OnMessage(object message, IActorRef sender)
        {
            Offered++;
            return accepts(message);
        }
    }
}
