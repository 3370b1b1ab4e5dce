namespace AkkaRaft.Tests.Node;

/// <summary>A single voter whose state machine, played by the test, says that the group is transactional.</summary>
public sealed class EvaluatedWritesTests : NodeTestKit
{
    readonly IActorRef _node;

    public EvaluatedWritesTests(ITestOutputHelper output) : base(output)
    {
        _node = StartLeader(Settings(1).WithMaxPendingProposals(40).WithMaxPendingProposalBytes(1 << 20));
        Commit(ExpectAppend());
    }

    [Fact]
    public void A_command_is_appended_as_its_transaction_and_answered_when_that_is_applied()
    {
        Client.Send(_node, Proposals((17, "a")));
        var batch = Machine.ExpectMsg<EvaluateBatch>();
        LogJournal.HasMessages.ShouldBeFalse();
        Advance(10);

        Finish(batch);

        var write = ExpectAppend();
        write.Entries.ShouldBe(
            [new CommandEntry(batch.Basis.First, batch.Basis.Time, Transaction) { Moment = batch.Basis.Moment }]);
        Client.HasMessages.ShouldBeFalse();
        Commit(write);
        Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem().Index.ShouldBe(batch.Basis.First.Index);
    }

    [Fact]
    public void What_a_batch_leaves_over_is_evaluated_on_top_of_it_before_it_commits()
    {
        Client.Send(_node, Proposals((17, "a"), (18, "b")));

        Finish(Machine.ExpectMsg<EvaluateBatch>(), count: 1);

        var next = Machine.ExpectMsg<EvaluateBatch>();
        next.Unapplied.ShouldBe(ExpectAppend().Entries);
        next.Candidates.ShouldHaveSingleItem().TakeDecoded().ShouldBe("b");
    }

    [Fact]
    public void Behind_many_uncommitted_entries_a_batch_waits_until_it_has_grown()
    {
        Client.Send(_node, Proposals([.. Enumerable.Range(1, 35).Select(id => ((long)id, "a"))]));
        Finish(Machine.ExpectMsg<EvaluateBatch>(), count: 20);
        Machine.HasMessages.ShouldBeFalse();

        Client.Send(_node, Proposals((36, "a")));

        var next = Machine.ExpectMsg<EvaluateBatch>();
        (next.Unapplied.Count, next.Candidates.Count).ShouldBe((20, 16));
    }

    [Fact]
    public void After_a_barrier_the_next_batch_waits_for_the_commit()
    {
        Client.Send(_node, Proposals((17, "a"), (18, "b")));

        Finish(Machine.ExpectMsg<EvaluateBatch>(), count: 1, isBarrier: true);

        Machine.HasMessages.ShouldBeFalse();
        Commit(ExpectAppend());
        Machine.ExpectMsg<EvaluateBatch>().Unapplied.ShouldBeEmpty();
    }

    [Fact]
    public void A_batch_is_evaluated_again_if_the_log_has_grown_meanwhile()
    {
        Client.Send(_node, Proposals((17, "a")));
        var first = Machine.ExpectMsg<EvaluateBatch>();
        Client.Send(_node, new MembershipRequest(Cluster, GroupName, 1, [Member(1)], [Member(2)],
            Expected: first.Basis.First.Index.Previous));
        var change = ExpectAppend();

        Finish(first);

        LogJournal.HasMessages.ShouldBeFalse();
        Commit(change);
        var second = Machine.ExpectMsg<EvaluateBatch>();
        second.Basis.First.Index.ShouldBe(first.Basis.First.Index.Next);
        second.Candidates.ShouldBe(first.Candidates);
    }

    [Fact]
    public void A_query_is_not_held_by_waiting_commands()
    {
        Client.Send(_node, Proposals((17, "a")));
        Machine.ExpectMsg<EvaluateBatch>();
        Client.Send(_node, Proposals((18, "b")));

        Client.Send(_node, new QueryBatch(Cluster, GroupName, [new ClientRequest(19, TextCodec.Of("q"))]));

        Machine.ExpectMsg<RunQueries>();
    }

    [Fact]
    public void Waiting_commands_count_as_pending()
    {
        for (var id = 1; id <= 41; id++) Client.Send(_node, Proposals((id, "a")));

        var reply = Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem();
        (reply.RequestId, reply.Outcome).ShouldBe((41, ClientOutcome.Overloaded));
    }

    [Fact]
    public void Waiting_commands_count_by_their_bytes_too()
    {
        // Seventeen of them fit into the limit.
        var large = new string('a', 60_000);

        for (var id = 1; id <= 18; id++) Client.Send(_node, Proposals((id, large)));

        var reply = Client.ExpectMsg<ClientReplyBatch>().Replies.ShouldHaveSingleItem();
        (reply.RequestId, reply.Outcome).ShouldBe((18, ClientOutcome.Overloaded));
    }

    static Payload Transaction { get; } = new(Payload.TransactionId, "text", new byte[1]);

    static Member Member(int id) => new(Node(id), Address(id));

    void Finish(EvaluateBatch batch, int count = int.MaxValue, bool isBarrier = false)
    {
        var evaluated = new BatchEvaluated(batch.Basis) { IsBarrier = isBarrier };
        evaluated.Entries.AddRange(
            batch.Candidates.Take(count).Select(candidate => candidate.Proposal with { Command = Transaction }));
        Machine.Send(Child("machine"), evaluated);
    }

    void Commit(AppendToLog write)
    {
        var last = write.Entries[^1].Id;
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(write.WriteId, last)));
        Machine.ExpectMsg<ApplyEntries>();
        Machine.Send(Child("machine"),
            new EntriesApplied(last.Index, [new EntryResult(last, null, null)]) { IsTransactional = true });
    }
}
