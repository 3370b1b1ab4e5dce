namespace AkkaRaft.Tests.Node;

/// <summary>The beginning and the end of a leadership, in a transactional group of three.</summary>
public sealed class LeadershipLifetimeTests : NodeTestKit
{
    readonly IActorRef _node;
    readonly AppendToLog _firstEntry;

    public LeadershipLifetimeTests(ITestOutputHelper output) : base(output)
    {
        _node = StartLeader(Settings(3));
        _firstEntry = ExpectAppend();
    }

    [Fact]
    public void A_command_waits_until_the_first_entry_is_applied()
    {
        Client.Send(_node, Proposals((17, "a")));
        (Client.HasMessages, Machine.HasMessages).ShouldBe((false, false));

        ApplyFirstEntry();

        Machine.ExpectMsg<EvaluateBatch>().Candidates.ShouldHaveSingleItem().TakeDecoded().ShouldBe("a");
    }

    [Fact]
    public void An_operator_is_told_to_ask_this_leader_again_until_then()
    {
        Client.Send(_node, new VerifyRequest(Cluster, GroupName, 17));

        Client.ExpectMsg<VerifyReply>().Leader.Leader.ShouldBe(Node(1));
    }

    [Fact]
    public void A_command_in_evaluation_is_refused_at_the_end_and_its_late_transaction_is_dropped()
    {
        ApplyFirstEntry();
        Client.Send(_node, Proposals((17, "a")));
        var batch = Machine.ExpectMsg<EvaluateBatch>();

        _node.Tell(FromPeer(2, new AppendEntries(Node(2), batch.Basis.First.Term.Next, 1, EntryId.Zero, [], default)));
        var evaluated = new BatchEvaluated(batch.Basis);
        evaluated.Entries.AddRange(batch.Candidates.Select(candidate => candidate.Proposal));
        Machine.Send(Child("machine"), evaluated);

        Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem().Outcome.ShouldBe(ClientOutcome.NotLeader);
        (Client.HasMessages, LogJournal.HasMessages).ShouldBe((false, false));
    }

    [Fact]
    public void A_batch_that_shows_this_replica_in_the_minority_makes_it_refuse_the_very_next_command()
    {
        var index = _firstEntry.Entries[^1].Index;
        var divergence = new RaftDivergence(LogIndex.Zero, index, [[Node(2), Node(3)], [Node(1)]]);
        ApplyFirstEntry(new RaftStateCheckStatus(index, LogIndex.Zero, divergence));

        Client.Send(_node, Proposals((17, "a")));

        Client.HasMessages.ShouldBeTrue();
        Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem().Error.ShouldNotBeNull()
            .ShouldContain("in the minority");
    }

    void ApplyFirstEntry(RaftStateCheckStatus? check = null)
    {
        var last = _firstEntry.Entries[^1].Id;
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(_firstEntry.WriteId, last)));
        _node.Tell(FromPeer(2, AppendEntriesReply.Accepted(Node(2), last.Term, 0, last.Index, last.Index)));
        Machine.ExpectMsg<ApplyEntries>();
        Machine.Send(Child("machine"),
            new EntriesApplied(last.Index, []) { IsTransactional = true, Check = check ?? RaftStateCheckStatus.None });
    }
}
