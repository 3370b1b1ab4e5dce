namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Answers and results with 1 MiB of data need no setting.</summary>
public sealed class DefaultAnswerSizeTests
{
    static readonly byte[] Noise = NewNoise();

    int _queries;

    public sealed record Page(byte[] Bytes);

    public sealed record Print(int Length) : IRaftCommand<Page>;

    public sealed record Show : IRaftQuery<Page>;

    public sealed class Printer : TransactionalStateMachine
    {
        public Printer(Action onQuery)
        {
            Command((Print c) => new Page(Noise[..c.Length]));
            Query((Show _) =>
            {
                onQuery();
                return new Page(Noise);
            });
        }
    }

    [Fact, Slow]
    public void They_reach_a_remote_client_and_one_in_any_node()
    {
        using var cluster = Start(settings => settings);
        for (var node = 0; node <= 3; node++)
        {
            if (node > 0) cluster.MoveClient(1, node);
            ShouldArrive(cluster, cluster.Propose(new Print(Noise.Length)));
            ShouldArrive(cluster, cluster.Query(new Show()));
            ShouldArrive(cluster, cluster.Query(new Show(), read: new(ReadConsistency.Linearizable, Node: 2)));
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_session_keeps_such_a_result_for_a_retry(bool fromSnapshot)
    {
        using var cluster = Start(settings => fromSnapshot ? settings.WithSnapshotEntries(2) : settings);

        ShouldArrive(cluster, LostReply.Propose(cluster, new Print(Noise.Length), new Print(0), fromSnapshot));
    }

    [Theory, InlineData(false), InlineData(true), Slow]
    public void A_query_runs_again_if_its_node_is_lost_during_the_download(bool crashes)
    {
        using var cluster = Start(settings => settings);
        cluster.SendUntilDone(new Print(0));
        var began = cluster.Now;
        ShouldArrive(cluster, cluster.Query(new Show()));
        var query = cluster.Query(new Show());
        cluster.RunFor((cluster.Now - began) / 2);
        (_queries, query.Result).ShouldBe((2, null));

        if (crashes) cluster.CrashLeader();
        else cluster.Pause(cluster.Leader!.Value);

        ShouldArrive(cluster, query);
    }

    [Fact]
    public void Callers_in_the_leaders_process_do_not_compete_for_the_memory_of_downloads()
    {
        using var cluster = Start(settings => settings.WithMaxInflightAnswerBytes(300_000));
        cluster.MoveClientToLeader(1);
        cluster.MoveClientToLeader(2);

        SimulatedOperation[] queries = [cluster.Query(new Show(), client: 1), cluster.Query(new Show(), client: 2)];

        foreach (var query in queries) ShouldArrive(cluster, query);
    }

    SimulatedCluster Start(Func<RaftSettings, RaftSettings> settings)
    {
        var options = new ClusterOptions { StateMachine = () => new Printer(() => _queries++), Settings = settings };
        var cluster = new SimulatedCluster(seed: 2, options with { Clients = 2 });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        return cluster;
    }

    static void ShouldArrive(SimulatedCluster cluster, SimulatedOperation operation)
    {
        cluster.RunUntil(operation.Ended);
        operation.Result!.Error.ShouldBeNull();
        operation.Result.Output.ShouldBeOfType<Page>().Bytes.AsSpan().SequenceEqual(Noise).ShouldBeTrue();
    }

    // Random, because an answer that can be compressed is sent in that form.
    static byte[] NewNoise()
    {
        var bytes = new byte[1 << 20];
        new Random(1).NextBytes(bytes);
        return bytes;
    }
}
