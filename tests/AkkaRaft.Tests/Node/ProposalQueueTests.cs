namespace AkkaRaft.Tests.Node;

public sealed class ProposalQueueTests
{
    readonly Outcomes _outcomes = [];

    [Fact]
    public void A_batch_is_one_write_in_the_order_in_which_it_was_added()
    {
        var leader = new SteppedNode().Elected();
        leader.Proposals.Add(new Proposal { Note = CheckBegun.Instance }, _outcomes.OfOwnEntry);
        leader.Proposals.Add([Command(7), Command(8)], _outcomes);
        _outcomes.ShouldBeEmpty();

        leader.Proposals.Submit();

        _outcomes.ShouldBe(["own at 2", "7 at 3", "8 at 4"]);
        leader.Effects.OfType<AppendToLog>().ShouldHaveSingleItem().Entries.Count.ShouldBe(3);
    }

    [Fact]
    public void A_follower_refuses_every_proposal()
    {
        var follower = new SteppedNode();

        follower.Proposals.Add([Command(7)], _outcomes);
        follower.Proposals.Propose([CheckBegun.Instance], _outcomes.OfOwnEntry);

        _outcomes.ShouldBe(["7 NotLeader", "own refused"]);
    }

    [Fact]
    public void A_refusal_for_overload_affects_only_its_own_proposal()
    {
        var leader = new SteppedNode(maxPendingProposals: 1).Elected();

        leader.Proposals.Add([Command(7), Command(8)], _outcomes);
        leader.Proposals.Propose([CheckBegun.Instance], _outcomes.OfOwnEntry);

        _outcomes.ShouldBe(["7 at 2", "8 Overloaded", "own at 3"]);
    }

    [Fact]
    public void Notes_report_once_with_their_last_entry()
    {
        var leader = new SteppedNode().Elected();

        leader.Proposals.Propose([CheckBegun.Instance, CheckBegun.Instance], _outcomes.OfOwnEntry);

        _outcomes.ShouldBe(["own at 3"]);
    }

    [Fact]
    public void A_proposal_from_inside_a_step_is_reported_after_that_step()
    {
        var leader = new SteppedNode().Elected();
        leader.Proposals.Add(new Proposal { Note = CheckBegun.Instance }, _ =>
        {
            leader.Proposals.Propose([CheckBegun.Instance], _outcomes.OfOwnEntry);
            _outcomes.Add("returned");
        });
        leader.Proposals.Add([Command(7)], _outcomes);

        leader.Proposals.Submit();

        _outcomes.ShouldBe(["returned", "7 at 3", "own at 4"]);
    }

    [Fact]
    public void An_empty_batch_does_not_step_the_core()
    {
        var leader = new SteppedNode().Elected();

        leader.Proposals.Submit();

        leader.Calls.ShouldBeEmpty();
    }

    [Fact]
    public void A_proposal_that_bypasses_the_queue_is_an_error()
    {
        var leader = new SteppedNode().Elected();

        Should.Throw<RaftInvariantException>(() => leader.Node.Step(new Propose([Command(7)])));
    }

    static Proposal Command(long id) => new(id, new Payload(1, "", new byte[1]));

    sealed class Outcomes : List<string>, IProposer
    {
        public void OnAppended(long proposalId, EntryId entry) => Add($"{proposalId} at {entry.Index}");

        public void OnRefused(long proposalId, RequestRefusal reason) => Add($"{proposalId} {reason}");

        public void OfOwnEntry(EntryId? appended) =>
            Add(appended is { } entry ? $"own at {entry.Index}" : "own refused");
    }
}
