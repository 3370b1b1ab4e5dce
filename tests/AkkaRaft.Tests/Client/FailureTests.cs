using AkkaRaft.Client;

namespace AkkaRaft.Tests.Client;

/// <summary>Callers branch on the outcome, so each error names exactly one.</summary>
public sealed class FailureTests(ITestOutputHelper output) : ClientTestKit(output)
{
    static readonly Dictionary<RaftOutcome, Exception[]> Failures = new()
    {
        [RaftOutcome.NotApplied] =
        [
            new NotLeaderException("m"), new OverloadedException("m"), new CommandRejectedException("m"),
                new QueryFailedException("m"), new NodeUnreachableException("m", Id(1)),
            new TooStaleException("m", Id(1), new LogIndex(1)), new CommandNotAgreedException("m"),
                new LeadershipTransferException("m", LeadershipTransferFailure.Busy), new ClientClosedException("m"),
            new MembershipChangeException("m", MembershipChangeFailure.Busy),
                new GroupNotRunningException("m", new GroupId("g"), []),
            new RaftBackupException("m", RaftBackupFailure.NotSent), new ResyncFailedException("m"),
            new ChangesUnavailableException("m", isOtherHistory: false),
            new CommandFailedException(RaftOutcome.NotApplied, "m", new LogIndex(1), "T", "why"),
            new RequestRefusedException("m"), new AccessDeniedException("m"),
        ],
        [RaftOutcome.Unknown] =
        [
            new OutcomeUnknownException("m"), new SessionExpiredException("m", new LogIndex(1)),
            new StateMachineFailedException(new EntryId(new LogIndex(1), new Term(1)), "c", "m", null),
        ],
        [RaftOutcome.Applied] = [new ResultUnavailableException("m", new LogIndex(1))],
    };

    [Fact]
    public void Every_failure_says_its_outcome()
    {
        foreach (var (outcome, failures) in Failures)
        {
            foreach (var failure in failures)
            {
                var said = failure.ShouldBeAssignableTo<IRaftFailure>()!;
                (said.Outcome, said.IsSurelyNotApplied)
                    .ShouldBe((outcome, outcome == RaftOutcome.NotApplied), failure.GetType().Name);
                failure.Message.ShouldBe("m");
            }
        }

        Failures.Values.SelectMany(failures => failures).Select(failure => failure.GetType().Name).Order().ShouldBe(
            typeof(IRaftFailure).Assembly.GetExportedTypes().Where(type => type.IsAssignableTo(typeof(IRaftFailure))
                && !type.IsAbstract).Select(type => type.Name).Order());
    }

    /// <summary>An error may quote a node's reply to another request.</summary>
    [Theory]
    [InlineData("Node 1 appended the command, and then lost its leadership: it was asked to stop. It may or may not be "
        + "committed. Read the state before you try again.")]
    [InlineData("It may have been applied, or may still be. "
        + "Read the state before you propose it again, unless twice does no harm.")]
    [InlineData("It may have been applied, or may still be. Retry only if the command is idempotent.")]
    public void A_command_that_was_never_sent_does_not_quote_that_another_may_be_committed(string said)
    {
        var client = NewClientOf(leader: 1, term: 7);
        _ = client.Query<long>(new Get());
        Reply(1, leader: null, term: 7, Ended(ExpectQueries(1).Requests.Single(), ClientOutcome.Unknown,
            $"It stops. {said}"));
        var proposal = client.Propose<long>(new Add(1));

        Pass(Timeout);

        var error = FailureOf<NotLeaderException>(proposal);
        error.Message.ShouldContain("The last answer: Node \"1\": ");
        error.Message.ShouldNotContain("appended");
        OutcomesIn(error.Message).ShouldBe([RaftOutcome.NotApplied], error.Message);
    }

    [Theory]
    [InlineData(nameof(ClientOutcome.NotLeader), "Node 2 does not lead. The request was not appended.")]
    [InlineData(nameof(ClientOutcome.NotLeader),
        "Node 2 has stopped: its disk is full. Nothing was changed. The request was not appended.")]
    [InlineData(nameof(ClientOutcome.Rejected),
        "The command has 9 bytes; max-command-size allows 8. Nothing was changed. "
        + "Send less at a time, or raise the setting on all nodes and clients.")]
    [InlineData(nameof(ClientOutcome.Rejected),
        "A request for group \"a\" of cluster \"b\" was not appended: this is node 2. "
        + "Check the client's addresses and cluster id.")]
    [InlineData(nameof(ClientOutcome.SessionExpired),
        "The session is not known at entry 5/1: it was closed. This copy of the command was not applied.")]
    public void A_command_that_may_be_applied_does_not_quote_that_another_copy_is_not(string answer, string said)
    {
        var outcome = Enum.Parse<ClientOutcome>(answer);
        var client = NewClientOf(leader: 1, term: 7, Settings.WithSessions(true));
        var proposal = client.Propose<long>(new Add(1));
        var open = ExpectProposals(1).Call!.Value;
        Reply(1, 1, 7, new ClientReply(open.RequestId, ClientOutcome.Ok, new LogIndex(40), null, null)
            { Session = new SessionGrant(TimeSpan.FromMinutes(10), 100) });
        ExpectProposals(1);
        Hint(from: 2, leader: 2, term: 8);

        Reply(2, outcome == ClientOutcome.NotLeader ? null : 2, 8,
            Ended(ExpectProposals(2).Requests.Single(), outcome, said));
        Pass(Timeout);

        var error = FailureOf<OutcomeUnknownException>(proposal);
        var all = $"{error.Message} {error.InnerException?.Message}";
        all.ShouldContain("Node \"2\": ");
        OutcomesIn(all).ShouldBe([RaftOutcome.Unknown], all);
    }

    [Fact]
    public void A_result_that_cannot_be_read_does_not_quote_that_nothing_was_changed()
    {
        var unreadable = new PayloadUnreadableException(1, "Receipt",
            "A payload of type \"Receipt\" cannot be read: it is not registered. Nothing was changed.", null);

        var error = ClientErrors.Unreadable(new StateAnswer(new Payload(1, "Receipt", new byte[] { 1 }),
            new LogIndex(5), Id(1)), typeof(long), unreadable);

        OutcomesIn(error.Message).ShouldBe([RaftOutcome.Applied], error.Message);
    }

    static IEnumerable<RaftOutcome> OutcomesIn(string text)
    {
        string[] not = ["not applied", "not appended", "othing was changed", "othing was sent", "othing was applied"];
        string[] unknown = ["may have been applied", "may or may not", "may still be", "may still change"];
        string[] applied = ["It was done", "was applied", "was carried out"];
        if (not.Any(text.Contains)) yield return RaftOutcome.NotApplied;
        if (unknown.Any(text.Contains)) yield return RaftOutcome.Unknown;
        if (applied.Any(text.Contains)) yield return RaftOutcome.Applied;
    }
}
