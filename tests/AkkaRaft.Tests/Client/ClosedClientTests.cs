using AkkaRaft.Client;

namespace AkkaRaft.Tests.Client;

public sealed class ClosedClientTests(ITestOutputHelper output) : ClientTestKit(output)
{
    static readonly Dictionary<string, Func<RaftClient, Task>> Calls = new()
    {
        ["propose"] = client => client.Propose<long>(new Add(1)),
        ["propose without a result"] = client => client.Propose(new Add(1)),
        ["query"] = client => client.Query<long>(new Get()),
        ["query of a node's own state"] = client => client.Query<long>(new Get(), ReadConsistency.Local),
        ["status"] = client => client.GetStatus(Id(1)),
        ["explain"] = client => client.Explain(Id(1)),
        ["diagnose"] = client => client.Diagnose(),
        ["find the leader"] = client => client.FindLeader(),
        ["transfer leadership"] = client => client.TransferLeadership(Id(2)),
        ["members"] = client => client.GetConfiguration(),
        ["change members"] = client =>
            client.ChangeMembers(new RaftMembershipChange(
            [new RaftWantedMember(new RaftMember(Id(1), AddressOf(1)), RaftMemberRole.Voter)], new LogIndex(1))),
        ["add a member"] = client => client.AddMember(new RaftMember(Id(4), AddressOf(4))),
        ["remove a member"] = client => client.RemoveMember(Id(3)),
        ["wait for a voter"] = client => client.WaitUntilVoter(Id(3)),
        ["backup"] = client => client.Backup(new MemoryStream()),
    };

    public static TheoryData<string> AllCalls => new(Calls.Keys);

    [Theory, MemberData(nameof(AllCalls))]
    public void A_closed_client_answers_every_call_as_definitely_not_applied(string call)
    {
        var client = NewClient();
        WaitFor(client.DisposeAsync().AsTask());

        var closed = FailureOf<ObjectDisposedException>(Calls[call](client));

        closed.ShouldBeOfType<ClientClosedException>().IsSurelyNotApplied.ShouldBeTrue();
        closed.Message.ShouldBe(
            "The client is closed: it was disposed of, or its actor system is terminating. Nothing was sent. "
            + "Create another one, or ask another process.");
    }

    [Fact]
    public void A_query_whose_download_is_cut_short_ends_like_any_query_in_flight()
    {
        var client = NewClientOf(leader: 1, term: 1);
        var query = client.Query<long>(new Get());
        var id = Node(1).ExpectMsg<QueryBatch>().Requests[0].RequestId;
        var large = PayloadReference.To(new Payload(1, "", new byte[100_000]));
        Tell(new ClientReplyBatch(Id(1), new LeaderHint(new Term(1), Id(1), AddressOf(1)),
            [new ClientReply(id, ClientOutcome.Ok, new LogIndex(1), large, null)]), from: 1);
        Node(1).ExpectMsg<PieceRequest>();

        WaitFor(client.DisposeAsync().AsTask());

        FailureOf<OutcomeUnknownException>(query).IsQuery.ShouldBeTrue();
    }

    [Fact]
    public void A_client_ends_with_its_actor_system_where_none_can_be_made_any_more()
    {
        var client = NewClient();
        WaitFor(Sys.Terminate());

        FailureOf<ClientClosedException>(client.Propose<long>(new Add(1)));
        Should.Throw<ClientClosedException>(() => new RequestChannel(Sys, Settings, isShared: false, _ => Node(1).Ref))
            .Message.ShouldContain("is ending, so no client can be created in it");
    }

    /// <summary>A sent request may still have an effect.</summary>
    [Theory]
    [InlineData("propose", RaftOutcome.Unknown), InlineData("query", RaftOutcome.Unknown),
        InlineData("transfer leadership", RaftOutcome.Unknown)]
    [InlineData("change members", RaftOutcome.Unknown), InlineData("status", RaftOutcome.NotApplied),
        InlineData("explain", RaftOutcome.NotApplied)]
    public void Requests_in_flight_when_the_client_is_closed_end_with_their_true_outcome(string call,
        RaftOutcome outcome)
    {
        var client = NewClientOf(leader: 1, term: 7);
        var pending = Calls[call](client);
        Settle();
        Node(1).HasMessages.ShouldBeTrue();

        WaitFor(client.DisposeAsync().AsTask());

        FailureOf<Exception>(pending).ShouldBeAssignableTo<IRaftFailure>()!.Outcome.ShouldBe(outcome);
    }

    [Theory, MemberData(nameof(AllCalls))]
    public void What_waits_for_a_leader_when_the_client_is_closed_has_definitely_changed_nothing(string call)
    {
        if (call is "query" or "query of a node's own state") return;   // a query changes nothing anyhow, and says so
        var client = NewClient();
        var pending = Calls[call](client);
        Settle();

        WaitFor(client.DisposeAsync().AsTask());

        FailureOf<Exception>(pending).ShouldBeAssignableTo<IRaftFailure>()!.IsSurelyNotApplied.ShouldBeTrue();
    }
}
