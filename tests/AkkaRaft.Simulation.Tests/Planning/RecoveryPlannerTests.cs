using AkkaRaft.TestKit.Planning;

namespace AkkaRaft.Simulation.Tests.Planning;

public sealed class RecoveryPlannerTests
{
    static readonly TimeSpan Duration = TimeSpan.FromSeconds(10);

    [Fact]
    public void A_lost_node_comes_back_empty_and_is_added()
    {
        var twice = 0;
        for (var seed = 1UL; seed <= 200; seed++)
        {
            var episodes = new RecoveryPlanner(new SimulationRandom(seed, "recoveries"), 3, Duration).Plan().ToList();
            if (episodes.Count == 2) twice++;
            foreach (var episode in episodes)
            {
                var recovery = episode.Single(action => action.Recovers);
                foreach (var lost in new[] { 1, 2, 3 }.Where(node => node != recovery.Nodes[0]))
                {
                    var anew = episode.Single(action => action.Code == $"cluster.StartAnew({lost});");
                    anew.At.ShouldBeGreaterThan(recovery.At);
                    episode.Last(action => action.Code == $"cluster.AddMember({lost});").At.ShouldBeGreaterThan(
                        anew.At);
                }

                episode.Select(action => action.At).ShouldBeInOrder();
                episode[0].At.ShouldBeGreaterThanOrEqualTo(TimeSpan.Zero);
            }
        }

        twice.ShouldBeInRange(40, 120);
    }

    [Fact]
    public void A_single_node_has_no_survivor() =>
        new RecoveryPlanner(new SimulationRandom(1, "recoveries"), 1, Duration).Plan().ShouldBeEmpty();

    /// <summary>Keeps the meaning of other profiles' seeds.</summary>
    [Fact]
    public void Recoveries_leave_the_other_faults_as_they_are()
    {
        var with = Faults.All.With(Faults.All.Kinds | FaultKinds.Recovery);
        for (var seed = 1UL; seed <= 40; seed++)
        {
            var expected = Plan(seed, Faults.All);
            var all = Plan(seed, with);
            all.Take(expected.Count).ShouldBe(expected);
            all.Count.ShouldBeGreaterThan(expected.Count);
        }

        static List<(TimeSpan, string)> Plan(ulong seed, Faults faults) =>
            [.. new FaultPlanner(seed, faults, 3, 2, Duration).Plan().Select(action => (action.At, action.Code))];
    }
}
