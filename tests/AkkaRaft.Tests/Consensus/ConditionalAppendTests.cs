using AkkaRaft.Tests.Node;

namespace AkkaRaft.Tests.Consensus;

public sealed class ConditionalAppendTests
{
    static readonly Proposal[] Transactions =
        [.. Enumerable.Range(1, 3).Select(id => new Proposal(id, new Payload(Payload.TransactionId, "", default)))];

    readonly SteppedNode _leader = new SteppedNode(maxPendingProposals: 1).Elected();

    NodeState State => _leader.Node.State;

    [Fact]
    public void A_batch_is_appended_whole_with_the_clocks_of_its_evaluation()
    {
        var basis = Prepare() with { Time = Entries.Epoch.AddSeconds(1) };

        _leader.Node.Step(new AppendBatch(basis, Transactions));

        _leader.Effects[0].ShouldBeOfType<BatchAppended>();
        _leader.Effects.OfType<AppendToLog>().ShouldHaveSingleItem().Entries.Select(entry => (entry.Id, entry.Time))
            .ShouldBe(Enumerable.Range(0, 3).Select(offset => (basis.IdAt(offset), basis.Time)));
    }

    [Fact]
    public void Nothing_is_appended_after_another_entry()
    {
        var basis = Prepare();
        _leader.Proposals.Propose([CheckBegun.Instance]);

        ShouldIgnore(basis);
    }

    [Fact]
    public void Nothing_is_appended_that_was_evaluated_for_this_index_in_another_term()
    {
        var basis = Prepare();

        ShouldIgnore(basis with { First = basis.First with { Term = State.Term.Next } });
    }

    BatchBasis Prepare()
    {
        _leader.Node.Step(PrepareBatch.Instance);
        return State.Leadership!.Evaluating!;
    }

    void ShouldIgnore(BatchBasis basis)
    {
        _leader.Effects.Clear();
        _leader.Node.Step(new AppendBatch(basis, Transactions));
        _leader.Effects.ShouldBeEmpty();
        State.Leadership!.Evaluating.ShouldBeNull();
    }
}
