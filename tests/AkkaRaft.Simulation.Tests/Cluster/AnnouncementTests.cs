namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>A leader announces a commit between heartbeats only for readers of a feed.</summary>
public sealed class AnnouncementTests
{
    const int Changes = 20;

    [Fact]
    public void A_reader_waits_for_no_heartbeat_and_only_one_at_a_follower_costs_a_round()
    {
        using var cluster = Started();
        List<long> messages = [];
        for (var leader = 1; leader <= 3; leader++)
        {
            cluster.TransferLeadership(leader);
            cluster.RunFor(10.Seconds());
            cluster.Leader.ShouldBe(leader);
            var sent = cluster.Counters.MessagesSent;
            for (var change = 0; change < Changes; change++)
            {
                var before = cluster.Counters.ChangesRead;
                cluster.SendUntilDone(new Note(IsPublished: true));
                cluster.RunFor(10.Milliseconds());
                cluster.Counters.ChangesRead.ShouldBe(before + 1);
            }

            messages.Add(cluster.Counters.MessagesSent - sent);
        }

        // The reader stays at one node. A round has four messages.
        messages.Sort();
        (messages[1] - messages[0]).ShouldBeGreaterThan(3 * Changes);
    }

    static SimulatedCluster Started()
    {
        var cluster = new SimulatedCluster(1, new ClusterOptions { Nodes = 3, StateMachine = () => new Notes() });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        cluster.SendUntilDone(new Note(IsPublished: true));
        return cluster;
    }

    public sealed record Note(bool IsPublished);

    public sealed class Notes : TableStateMachine
    {
        public Notes()
        {
            var feed = ChangeFeed<int>("notes");
            Command<Note>(note =>
            {
                if (note.IsPublished) feed.Publish(1);
            });
        }
    }
}
