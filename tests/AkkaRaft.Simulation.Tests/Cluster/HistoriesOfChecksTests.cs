namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>After a recovery a check sees each history by itself.</summary>
public sealed class HistoriesOfChecksTests
{
    [Fact]
    public void What_is_lost_is_not_a_fault_of_the_next_history_and_what_was_kept_stays()
    {
        using var cluster = Founded();
        cluster.SendUntilDone(new AddLine("kept"), client: 1);
        cluster.RunUntil(Conditions.Converged);
        cluster.Partition([1, 2], [3]);
        cluster.SendUntilDone(new AddLine("lost"), client: 1);
        cluster.SendUntilDone(new ReadLines(), client: 1);

        cluster.RecoverFrom(3);
        cluster.Heal();
        cluster.RunUntil(Conditions.Leads(3));
        cluster.SendUntilDone(new AddLine("since"), client: 1);
        var read = (string)cluster.SendUntilDone(new ReadLines(), client: 1).Result!.Output!;
        read.ShouldContain("kept");
        read.ShouldNotContain("lost");

        var seen = Seen(cluster);
        seen.Count.ShouldBe(2);
        Lines(seen[0]).ShouldBe(["kept", "lost"]);
        Lines(seen[1]).ShouldBe(["kept", "since"]);
        seen[0].Operations.Count(operation => operation.IsQuery).ShouldBe(1);
        seen[1].Operations.Count(operation => operation.IsQuery).ShouldBe(1);
    }

    [Fact]
    public void A_check_that_fails_in_one_history_fails_the_run()
    {
        using var cluster = Founded();
        cluster.SendUntilDone(new AddLine("kept"), client: 1);
        cluster.RecoverFrom(1);
        cluster.RunUntil(Conditions.LeaderElected);
        cluster.SendUntilDone(new AddLine("since"), client: 1);

        Should.Throw<SimulationFailedException>(() => cluster.Check(history =>
            Lines(history).Contains("since") ? Verdict.Failed("it is there") : Verdict.Passed));
    }

    /// <summary>Two old nodes together would serve clients.</summary>
    [Fact]
    public void Of_those_left_behind_one_at_a_time_comes_back_with_its_data()
    {
        using var cluster = Founded();
        cluster.RecoverFrom(2);
        cluster.Start();
        cluster.RunUntil(new Condition("node 1 takes part", c => c.StatusOf(1) is not null));
        cluster.StatusOf(3).ShouldBeNull();

        cluster.MendRecoveries();
        cluster.RunUntil(Conditions.Converged);
        cluster.StatusOf(cluster.Leader!.Value)!.Configuration!.Voters.Count().ShouldBe(3);
        cluster.Counters.Recoveries.ShouldBe(1);
    }

    static SimulatedCluster Founded()
    {
        var cluster = new SimulatedCluster(1, new ClusterOptions { Nodes = 3, StateMachine = () => new Journaled() });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        cluster.RunFor(2.Seconds());
        return cluster;
    }

    static List<History> Seen(SimulatedCluster cluster)
    {
        var seen = new List<History>();
        cluster.Check(history =>
        {
            seen.Add(history);
            return Verdict.Passed;
        });
        return seen;
    }

    static IEnumerable<string> Lines(History history) =>
        history.Operations.Where(operation => operation.Outcome == OperationOutcome.Done)
            .Select(operation => operation.Input).OfType<AddLine>().Select(line => line.Text);
}
