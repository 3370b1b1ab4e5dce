using AkkaRaft.Tests.Client;

namespace AkkaRaft.Tests.Metrics;

[Collection(Collector.Alone)]
public sealed class OperationMetricsTests(ITestOutputHelper output) : ClientTestKit(output)
{
    const string Name = "akkaraft.client.operation.duration";

    static readonly TimeSpan Endless = TimeSpan.FromMilliseconds(-1);

    [Fact]
    public void A_command_takes_from_its_call_to_its_answer_with_a_timeout_or_without()
    {
        using var collector = new Collector("answers");
        var client = ClientOf("answers");
        var timed = client.Propose(new Add(1));
        var endless = client.Propose(new Add(2), Endless);
        Node(1).ExpectMsg<WhoLeadsRequest>();
        Hint(1, leader: 1, term: 7);
        var sent = ExpectProposals(1);

        Pass(TimeSpan.FromMilliseconds(20));
        Reply(1, 1, 7, [.. sent.Requests.Select(request => Ok(request, 12, null))]);

        WaitFor(Task.WhenAll(timed, endless));
        var measured = collector.Collect().Where(point => point.Name == Name).ShouldHaveSingleItem();
        (measured.Attributes, measured.Value).ShouldBe(("group=orders operation=command outcome=ok", 2));
        measured.Sum.ShouldBe(0.04, 1e-9);
    }

    [Fact]
    public void The_outcome_is_what_the_caller_knows()
    {
        using var collector = new Collector("outcomes");
        using var canceled = new CancellationTokenSource();
        var client = ClientOf("outcomes", settings => settings.WithMaxPendingRequests(4));
        Task[] ended =
        [
            client.Query<long>(new Get()),
            client.Propose(new Add(1)),
            client.Propose(new Add(2)),
            client.Propose(new Add(3), cancellationToken: canceled.Token),
        ];
        var tooMany = client.Propose(new Add(4));
        Node(1).ExpectMsg<WhoLeadsRequest>();
        Hint(1, leader: 1, term: 7);
        Reply(1, 1, 7, Ended(ExpectProposals(1).Requests[0], ClientOutcome.Rejected));
        Reply(1, 1, 7, Ended(ExpectQueries(1).Requests.Single(), ClientOutcome.ResultUnavailable));
        canceled.Cancel();
        Pass(Timeout);

        FailureOf<ResultUnavailableException>(ended[0]).IsQuery.ShouldBeTrue();
        FailureOf<CommandRejectedException>(ended[1]);
        FailureOf<OutcomeUnknownException>(ended[2]);
        FailureOf<TaskCanceledException>(ended[3]);
        FailureOf<OverloadedException>(tooMany);
        collector.Collect(Name).ShouldBe(new Dictionary<string, double>
        {
            ["group=orders operation=query outcome=applied"] = 1,
            ["group=orders operation=command outcome=not_applied"] = 2,
            ["group=orders operation=command outcome=unknown"] = 1,
            ["group=orders operation=command outcome=canceled"] = 1,
        }, ignoreOrder: true);
    }

    RaftClient ClientOf(string cluster, Func<RaftClientSettings, RaftClientSettings>? change = null)
    {
        var settings = Settings.WithClusterId(new ClusterId(cluster));
        return NewClient(change?.Invoke(settings) ?? settings);
    }
}
