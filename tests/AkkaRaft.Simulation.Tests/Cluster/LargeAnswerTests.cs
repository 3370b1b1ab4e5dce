using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Cluster;

public sealed class LargeAnswerTests
{
    /// <summary>Lost acknowledgements of answers must not block others for ever.</summary>
    [Theory, InlineData(0), InlineData(0.2)]
    public void All_are_answered_though_few_may_be_in_flight(double loss)
    {
        using var cluster = new SimulatedCluster(seed: 30, new ClusterOptions
        {
            Clients = 2, StateMachine = () => new Journaled(), Settings = settings =>
                settings.WithMaxInflightAnswerBytes(300_000),
        });
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        cluster.SendUntilDone(new AddLine(new string('x', 40_000)));
        cluster.NetworkFaults = NetworkFaults.None with { Loss = loss };

        var reads = Enumerable.Range(0, 100)
            .Select(i => cluster.Query(new ReadLines(), client: 1 + (i % 2), timeout: 60.Seconds())).ToList();
        cluster.RunFor(40.Seconds());

        if (loss == 0) reads.ShouldAllBe(read => read.Result != null && read.Result.Outcome == OperationOutcome.Done);
        cluster.NetworkFaults = NetworkFaults.None;
        cluster.SendUntilDone(new ReadLines(), client: 1).Result!.Outcome.ShouldBe(OperationOutcome.Done);
        cluster.SendUntilDone(new ReadLines(), client: 2).Result!.Outcome.ShouldBe(OperationOutcome.Done);
    }
}
