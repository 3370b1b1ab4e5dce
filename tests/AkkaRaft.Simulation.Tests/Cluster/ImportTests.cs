using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Cluster;

public sealed class ImportTests
{
    const int Limit = 100_000;

    [Fact, Slow]
    public void Snapshots_keep_up_with_an_import_that_outruns_their_rate()
    {
        using var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            StateMachine = () => new Documents(),
            Settings = settings => settings.WithSnapshotMaxLogBytes(Limit).WithSnapshotBytes(Limit / 12)
                .WithSnapshotTrailingBytes(Limit / 12).WithSnapshotStoreChunkBytes(4096).WithSnapshotWriteRate(100),
        });
        cluster.Start();
        cluster.RunUntil(LeaderElected);

        var random = new Random(1);
        for (var number = 1; number <= 500; number++)
        {
            cluster.SendUntilDone(new Import(number, random.GetHexString(1000))).Result!.Output.ShouldBe(true);
            foreach (var log in cluster.World.Nodes.Select(node => node.View.State!.Log))
            {
                log.Slice(log.Base.Index.Next, log.Last.Index, int.MaxValue, long.MaxValue).Sum(entry => entry.Size)
                    .ShouldBeLessThanOrEqualTo(Limit);
            }
        }

        cluster.RunUntil(Converged);
    }

    public sealed record Import(int Number, string Text) : IRaftCommand<bool>;

    public sealed class Documents : TransactionalStateMachine
    {
        public Documents()
        {
            var documents = Table<int, string>("documents");
            Command((Import import) => documents.TryAdd(import.Number, import.Text));
        }
    }
}
