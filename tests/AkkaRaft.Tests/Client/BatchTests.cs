using AkkaRaft.Client;

namespace AkkaRaft.Tests.Client;

public sealed class BatchTests(ITestOutputHelper output) : ClientTestKit(output)
{
    // Requests that wait for a leader go out together, as from a mailbox under load.
    IReadOnlyList<Task<long>> Waiting(RaftClient client, int count)
    {
        Task<long>[] proposals = [.. Enumerable.Range(1, count).Select(i => client.Propose<long>(new Add(i)))];
        ExpectLeaderRequest(1);
        Settle();
        return proposals;
    }

    long AmountOf(ClientRequest request) => ((Add)Codec.Decode(request.Body)).Amount;

    [Fact]
    public void Proposals_that_wait_travel_as_one_message_in_their_order()
    {
        var client = NewClient();
        var proposals = Waiting(client, 50);

        Hint(1, leader: 2, term: 7);

        var batch = ExpectProposals(2);
        batch.Cluster.ShouldBe(new ClusterId("shop"));
        batch.Group.ShouldBe(new GroupId("orders"));
        batch.Requests.Select(AmountOf).ShouldBe(Enumerable.Range(1, 50).Select(i => (long)i));
        Reply(2, 2, 7, [.. batch.Requests.Select((r, i) => Ok(r, 10 + i, AmountOf(r) * 2))]);
        proposals.Select(p => ResultOf(p)).ShouldBe(Enumerable.Range(1, 50).Select(i => 2L * i));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void They_are_packed_only_if_all_members_read_that(bool readsPacked)
    {
        Waiting(NewClient(), 5);

        Tell(new LeaderReply(Id(1), HintOf(2, 7) with { ReadsPacked = readsPacked }), from: 1);

        ExpectProposals(2).IsPacked.ShouldBe(readsPacked);
    }

    [Fact]
    public void Canceling_one_query_of_a_batch_names_only_that_one_to_the_node()
    {
        var client = NewClient();
        using var cancellation = new CancellationTokenSource();
        _ = client.Query<long>(new Get());
        _ = client.Query<long>(new Get(), cancellationToken: cancellation.Token);
        ExpectLeaderRequest(1);
        Hint(1, leader: 2, term: 7);
        var sent = ExpectQueries(2);

        cancellation.Cancel();

        ExpectQueries(2).Canceled.ShouldBe([sent.Requests[1].RequestId]);
    }

    [Fact]
    public void Watched_queries_do_not_cut_the_batch_of_the_others()
    {
        var client = NewClient();
        var watched = new RequestBody(Codec.Encode(new Get()));
        for (var pair = 0; pair < 10; pair++)
        {
            _ = client.Query<long>(new Get());
            _ = client.Watches.Ask(watched, new WatchCall(), TimeSpan.FromMinutes(1), CancellationToken.None);
        }

        ExpectLeaderRequest(1);
        Hint(1, leader: 2, term: 7);

        QueryBatch[] batches = [ExpectQueries(2), ExpectQueries(2)];
        batches.Select(batch => (batch.Options.IsWatched, batch.Requests.Count)).ShouldBe([(false, 10), (true, 10)]);
    }

    [Fact]
    public void Message_carries_no_more_requests_than_max_batch_requests()
    {
        var client = NewClient(Settings.WithMaxBatchRequests(20));
        Waiting(client, 50);

        Hint(1, leader: 2, term: 7);

        var batches = (ProposeBatch[])[ExpectProposals(2), ExpectProposals(2), ExpectProposals(2)];
        batches.Select(b => b.Requests.Count).ShouldBe([20, 20, 10]);
        batches.SelectMany(b => b.Requests).Select(AmountOf).ShouldBe(Enumerable.Range(1, 50).Select(i => (long)i));
        batches.SelectMany(b => b.Requests).Select(r => r.RequestId).ShouldBeUnique();
    }

    [Fact]
    public void Message_carries_no_more_bytes_than_max_batch_bytes()
    {
        const int limit = 6 * 1024;
        var client = NewClient(Settings.WithMaxCommandSize(1024).WithMaxBatchBytes(limit));
        Waiting(client, 100);

        Hint(1, leader: 2, term: 7);

        var requests = 0;
        while (requests < 100)
        {
            var batch = ExpectProposals(2);
            batch.Requests.Sum(r => r.Body.Size + CommandOrQuery.RequestOverhead)
                .ShouldBeInRange(requests + batch.Requests.Count < 100 ? limit / 2 : 1, limit);
            requests += batch.Requests.Count;
        }

        requests.ShouldBe(100);
    }

    [Fact]
    public void While_four_messages_are_unanswered_what_comes_waits_for_an_answer_and_travels_together()
    {
        var client = NewClientOf(leader: 2, term: 7);
        var first = Enumerable.Range(1, 4).Select(i => Sent(client, i)).ToList();
        for (var i = 5; i <= 9; i++) _ = client.Propose<long>(new Add(i));
        ExpectNothingSent(1, 2, 3);

        Reply(2, 2, 7, Ok(first[1].Requests[0], 12, 0));

        ExpectProposals(2).Requests.Select(AmountOf).ShouldBe([5, 6, 7, 8, 9]);
        ExpectNothingSent(1, 2, 3);
    }

    [Fact]
    public void While_many_clients_of_the_system_have_requests_in_flight_each_has_one_message_in_flight()
    {
        var client = NewClientOf(leader: 2, term: 7);
        var others = SystemClients.Of(Sys);
        others.AddBusy(SystemClients.ManyClients - 1);
        var first = Sent(client, 1);
        for (var i = 2; i <= 3; i++) _ = client.Propose<long>(new Add(i));
        ExpectNothingSent(1, 2, 3);

        Reply(2, 2, 7, Ok(first.Requests[0], 12, 0));

        ExpectProposals(2).Requests.Select(AmountOf).ShouldBe([2, 3]);
        others.AddBusy(-1);
        Sent(client, 4);
    }

    [Fact]
    public async Task Waiting_requests_are_sent_when_a_batch_is_full_or_one_in_flight_is_abandoned()
    {
        var client = NewClientOf(leader: 2, term: 7, Settings.WithMaxBatchRequests(3));
        using var cancelled = new CancellationTokenSource();
        var first = Enumerable.Range(1, 3).Select(i => Sent(client, i)).ToList();
        var abandoned = client.Propose<long>(new Add(4), cancellationToken: cancelled.Token);
        ExpectProposals(2);
        _ = client.Propose<long>(new Add(5));
        _ = client.Propose<long>(new Add(6));
        ExpectNothingSent(1, 2, 3);

        _ = client.Propose<long>(new Add(7));
        ExpectProposals(2).Requests.Select(AmountOf).ShouldBe([5, 6, 7]);
        _ = client.Propose<long>(new Add(8));
        ExpectNothingSent(1, 2, 3);
        Reply(2, 2, 7, Ok(first[0].Requests[0], 12, 0));
        ExpectNothingSent(1, 2, 3);   // there are four others still

        cancelled.Cancel();

        ExpectProposals(2).Requests.Select(AmountOf).ShouldBe([8]);
        await Should.ThrowAsync<OperationCanceledException>(() => abandoned);
    }

    /// <summary>Later callers must not wait until the lost message's caller gives up.</summary>
    [Fact]
    public void A_long_unanswered_batch_does_not_block_later_ones()
    {
        var client = NewClientOf(leader: 2, term: 7);
        for (var i = 0; i < 4; i++)
        {
            _ = client.Query<long>(new Get());
            ExpectQueries(2);
        }

        _ = client.Query<long>(new Get());
        ExpectNothingSent(1, 2, 3);
        Pass(Silence);
        ExpectLeaderRequest(2);   // it is silent, and asked whether it still leads

        Hint(2, leader: 2, term: 7);

        ExpectQueries(2).Requests.Count.ShouldBe(1);
    }

    ProposeBatch Sent(RaftClient client, int amount)
    {
        _ = client.Propose<long>(new Add(amount));
        return ExpectProposals(2);
    }

    [Fact]
    public void Commands_and_queries_travel_apart()
    {
        var client = NewClient();
        _ = client.Propose<long>(new Add(1));
        _ = client.Query<long>(new Get());
        _ = client.Propose<long>(new Add(2));
        ExpectLeaderRequest(1);
        Settle();

        Hint(1, leader: 2, term: 7);

        ExpectProposals(2).Requests.Count.ShouldBe(2);
        ExpectQueries(2).Requests.Count.ShouldBe(1);
    }

    [Fact]
    public void Command_over_max_command_size_is_rejected_and_never_sent()
    {
        var client = NewClientOf(leader: 1, term: 7, Settings.WithMaxCommandSize(100));

        var error = FailureOf<CommandRejectedException>(client.Propose<long>(new string('x', 200)));
        var query = FailureOf<QueryFailedException>(client.Query<long>(new string('x', 200)));

        error.IsSurelyNotApplied.ShouldBeTrue();
        error.Message.ShouldContain("akka.raft.max-command-size = 100");
        query.Message.ShouldContain("max-command-size");
        ExpectNothingSent(1, 2, 3);
    }

    [Fact]
    public void Command_that_cannot_be_serialized_is_rejected_and_never_sent()
    {
        var client = NewClientOf(leader: 1, term: 7);

        var error = FailureOf<CommandRejectedException>(client.Propose<long>(new StateMachine.Unwritable("x")));

        error.InnerException.ShouldBeOfType<NotSupportedException>();
        error.Message.ShouldContain(nameof(StateMachine.Unwritable));
        ExpectNothingSent(1, 2, 3);
    }

    [Fact]
    public void More_than_max_pending_requests_are_refused_at_once_until_capacity_returns()
    {
        var client = NewClientOf(leader: 1, term: 7, Settings.WithMaxPendingRequests(2));
        var first = client.Propose<long>(new Add(1));
        _ = client.Query<long>(new Get());

        var error = FailureOf<OverloadedException>(client.Propose<long>(new Add(3)));

        error.IsSurelyNotApplied.ShouldBeTrue();
        error.Message.ShouldContain("akka.raft.client.max-pending-requests = 2");
        Reply(1, 1, 7, Ok(ExpectProposals(1).Requests.Single(), 5, 1L));
        ResultOf(first);
        _ = client.Propose<long>(new Add(4));
        AmountOf(Node(1).FishForMessage<ProposeBatch>(_ => true).Requests.Single()).ShouldBe(4);
    }

    [Fact]
    public void More_than_max_pending_bytes_are_refused_at_once()
    {
        var client = NewClientOf(leader: 1, term: 7, Settings.WithMaxCommandSize(1000).WithMaxPendingBytes(1000));
        _ = client.Propose<long>(new string('x', 700));

        FailureOf<OverloadedException>(client.Propose<long>(new string('y', 700)))
            .Message.ShouldContain("akka.raft.client.max-pending-bytes = 1000");

        ExpectProposals(1).Requests.Count.ShouldBe(1);
        ExpectNothingSent(1);
    }
}
