using static AkkaRaft.Simulation.Tests.Cluster.TablesOnDiskTests;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Reads that fail at random for a while, on a disk that loses nothing.</summary>
public sealed class ReadErrorTests
{
    [Fact]
    public void An_unreadable_vote_only_delays_the_repair_of_a_log()
    {
        using var cluster = Started(1, nodes: 3);
        cluster.RunUntil(Conditions.Converged);
        cluster.Crash(1);
        var data = cluster.AllNodes[0].Disk.Data;
        cluster.Corrupt(1, NodeFile.Log, Corruption.Deletion).ShouldBeTrue();

        cluster.Restart(1);
        data.Group(cluster.World.GroupId).ReadErrorProbability = 1;
        cluster.RunFor(5.Seconds());
        data.Group(cluster.World.GroupId).ReadErrorProbability = 0;

        cluster.AllNodes[0].Host.ShouldNotBeNull("the node still runs");
        cluster.RunUntil(Conditions.Converged);
    }

    /// <summary>After write faults the file that names the newest segment may be missing.</summary>
    [Fact]
    public void An_unreadable_newest_segment_is_not_deleted_as_unused()
    {
        using var cluster = Started(1, nodes: 1);
        cluster.Crash(1);
        cluster.Restart(1);
        cluster.SendUntilDone(new Store(1));
        cluster.Crash(1);
        var log = cluster.AllNodes[0].Disk.Data.Log;
        var name = SegmentLayout.NameOf(SegmentWitness.In(log)[^1].Segment);
        foreach (var witness in log.List().Where(other => SegmentLayout.NumberOf(other) is null)) log.Lose(witness);
        var (file, bytes) = (log.Find(name)!, log.Find(name)!.Bytes.ToArray());
        for (var block = 0; block < bytes.Length / SegmentLayout.Block; block++)
            file.Corrupt(block, Corruption.ReadError, cluster.World.Random);

        cluster.Restart(1);
        cluster.RunFor(5.Seconds());
        file.Write(bytes, 0);

        log.List().ShouldContain(name);
        cluster.SendUntilDone(new CountAll()).Result!.Output.ShouldBe(2);
    }

    [Slow]
    [Theory, InlineData(1, 0.2, true), InlineData(5, 0.2, true), InlineData(20, 0.2, false), InlineData(8, 0.7, false)]
    public void The_only_voter_outlasts_read_errors_after_write_faults(uint seed, double share, bool hasShortWrites)
    {
        using var cluster = Started(seed, nodes: 1);
        var node = cluster.AllNodes[0];
        var (log, files) = (node.Disk.Data.Log, node.Disk.Data.Group(cluster.World.GroupId));
        log.HasShortWrites = hasShortWrites;
        for (var round = 1; round <= 4; round++)
        {
            foreach (var (writes, renames, reads) in new[] { (0.4, 0, 0), (0.2, 0.5, share), (0, 0, 0) })
            {
                (log.FailProbability, files.FailProbability) = (writes, renames);
                log.ReadErrorProbability = files.ReadErrorProbability = reads;
                for (var step = 0; step < 10; step++)
                {
                    cluster.Send(new Store(round));
                    cluster.RunFor(300.Milliseconds());
                }
            }

            node.Host.ShouldNotBeNull("the node still runs");
            cluster.SendUntilDone(new Store(round));
            cluster.SendUntilDone(new CountAll()).Result!.Output.ShouldBe(round + 1);
        }
    }

    static SimulatedCluster Started(ulong seed, int nodes)
    {
        var cluster = new SimulatedCluster(seed, new ClusterOptions
        {
            Nodes = nodes,
            StateMachine = () => new Shelf(),
            Settings = settings => settings.WithJournalMaxRestarts(int.MaxValue)
                .WithJournalRestartBackoffMax(200.Milliseconds()),
        });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        cluster.SendUntilDone(new Store(0));
        return cluster;
    }
}
