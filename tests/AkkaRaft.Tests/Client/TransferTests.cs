using Akka.Event;
using Akka.Remote;

namespace AkkaRaft.Tests.Client;

public sealed class TransferTests(ITestOutputHelper output) : ClientTestKit(output)
{
    [Fact]
    public void A_transfer_returns_the_new_leader_once_it_confirms_its_leadership()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var transfer = client.TransferLeadership(Id(2));
        var asked = Node(1).ExpectMsg<TransferRequest>();
        asked.To.ShouldBe(Id(2));

        Answer(1, asked, TransferOutcome.Transferred, leader: null, term: 7);
        transfer.IsCompleted.ShouldBeFalse("it is not known who leads");
        Hint(from: 3, leader: 2, term: 8);
        Settle();
        transfer.IsCompleted.ShouldBeFalse("that was another's word");
        Hint(from: 2, leader: 2, term: 8);

        ResultOf(transfer).ShouldBe(new LeaderInfo(new Term(8), Id(2), AddressOf(2)));
    }

    [Fact]
    public void A_transfer_to_the_current_leader_completes_at_once()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var transfer = client.TransferLeadership(Id(1));

        Answer(1, Node(1).ExpectMsg<TransferRequest>(), TransferOutcome.LeadsAlready, leader: 1, term: 7);

        ResultOf(transfer).Node.ShouldBe(Id(1));
    }

    [Theory]
    [InlineData(TransferOutcome.NotAVoter, LeadershipTransferFailure.NotAVoter)]
    [InlineData(TransferOutcome.NoTarget, LeadershipTransferFailure.NoTarget)]
    [InlineData(TransferOutcome.Busy, LeadershipTransferFailure.Busy)]
    [InlineData(TransferOutcome.TimedOut, LeadershipTransferFailure.TimedOut)]
    internal void A_failed_transfer_gives_the_leaders_reason(TransferOutcome outcome, LeadershipTransferFailure failure)
    {
        var client = NewClientOf(leader: 1, term: 7);
        var transfer = client.TransferLeadership();

        Answer(1, Node(1).ExpectMsg<TransferRequest>(), outcome, leader: 1, term: 7, "it is raining");

        var failed = FailureOf<LeadershipTransferException>(transfer);
        failed.Failure.ShouldBe(failure);
        failed.Message.ShouldContain("it is raining");
        failed.IsSurelyNotApplied.ShouldBeTrue();
    }

    [Fact]
    public void A_node_that_does_not_lead_did_nothing_so_that_the_next_one_is_asked()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var transfer = client.TransferLeadership(Id(3));

        Answer(1, Node(1).ExpectMsg<TransferRequest>(), TransferOutcome.NotLeader, leader: 2, term: 8);
        var again = Node(2).ExpectMsg<TransferRequest>();
        Answer(2, again, TransferOutcome.Transferred, leader: 3, term: 9);
        Hint(from: 3, leader: 3, term: 9);

        ResultOf(transfer).Node.ShouldBe(Id(3));
    }

    /// <summary>The next leader would transfer again.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public void A_transfer_without_a_target_is_not_retried_after_its_leader_is_lost(bool gone)
    {
        var client = NewClientOf(leader: 1, term: 7);
        var transfer = client.TransferLeadership();
        Node(1).ExpectMsg<TransferRequest>();

        if (gone) Publish(new DisassociatedEvent(RemoteAddress(9), RemoteAddress(1), false));
        Hint(from: 2, leader: 2, term: 8);
        Settle();

        ResultOf(transfer).Node.ShouldBe(Id(2));
        while (Node(2).HasMessages) Node(2).ReceiveOne().ShouldBeOfType<WhoLeadsRequest>();
    }

    /// <summary>Akka reports a broken connection first, and its undelivered messages afterwards.</summary>
    [Fact]
    public void A_request_that_never_arrived_goes_to_the_next_leader()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var transfer = client.TransferLeadership();
        var asked = Node(1).ExpectMsg<TransferRequest>();

        Publish(new DisassociatedEvent(RemoteAddress(9), RemoteAddress(1), false));
        Publish(new DeadLetter(asked, Sys.DeadLetters, Node(1).Ref));
        Hint(from: 2, leader: 2, term: 8);
        Answer(2, (TransferRequest)Node(2).FishForMessage(message => message is TransferRequest),
            TransferOutcome.Transferred, leader: null, term: 8);
        Hint(from: 3, leader: 3, term: 9);

        ResultOf(transfer).Node.ShouldBe(Id(3));
    }

    /// <summary>A leader that was deposed for another reason has not transferred its leadership.</summary>
    [Fact]
    public void A_transfer_to_a_named_target_is_retried_at_the_next_leader()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var transfer = client.TransferLeadership(Id(3));
        Node(1).ExpectMsg<TransferRequest>();

        Hint(from: 2, leader: 2, term: 8);
        var again = Node(2).ExpectMsg<TransferRequest>();
        Answer(2, again, TransferOutcome.Transferred, leader: null, term: 8);
        Hint(from: 3, leader: 3, term: 9);

        ResultOf(transfer).Node.ShouldBe(Id(3));
    }

    [Fact]
    public void Without_an_answer_in_time_it_is_not_known_who_leads()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var transfer = client.TransferLeadership();
        Node(1).ExpectMsg<TransferRequest>();

        Pass(Timeout);

        FailureOf<OutcomeUnknownException>(transfer).Message.ShouldContain("Leadership may still change");
    }

    [Fact]
    public void Without_a_leader_in_time_nobody_was_asked()
    {
        var transfer = NewClient().TransferLeadership();

        for (var passed = TimeSpan.Zero; passed <= Timeout; passed += Poll) Pass(Poll);

        FailureOf<NotLeaderException>(transfer).IsSurelyNotApplied.ShouldBeTrue();
    }

    [Fact]
    public void A_refusal_for_overload_says_when_to_retry()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var proposal = client.Propose<long>(new Add(1));

        Reply(1, 1, 7, Ended(ExpectProposals(1).Requests.Single(), ClientOutcome.Overloaded) with
            { RetryAfter = TimeSpan.FromMilliseconds(250) });

        FailureOf<OverloadedException>(proposal).RetryAfter.ShouldBe(TimeSpan.FromMilliseconds(250));
    }

    void Answer(int from, TransferRequest asked, TransferOutcome outcome, int? leader, long term, string why = "") =>
        Tell(new TransferReply(Id(from), HintOf(leader, term), asked.RequestId, outcome, why), from);
}
