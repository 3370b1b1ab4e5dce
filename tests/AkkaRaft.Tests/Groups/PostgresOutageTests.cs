using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Groups;

public sealed class PostgresOutageTests(PostgresServer server) : IClassFixture<PostgresServer>
{
    static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);
    static readonly int[] s_nodes = [1, 2, 3];

    [FactWith(Needs.PostgreSql), Slow]
    public async Task Nodes_serve_again_by_themselves_and_have_all_that_was_acknowledged()
    {
        var connection = server.ConnectionString(server.CreateDatabase());
        await using var cluster = new LocalCluster(3, more: PostgresConf.Shipped(connection));
        foreach (var node in s_nodes) cluster.Start(node);
        (await cluster.Groups[1].Propose<long>(new Increase(1), s_patience)).ShouldBe(1);
        using var end = new CancellationTokenSource();
        var writes = Task.WhenAll(s_nodes.Select(node => Write(cluster.Groups[node], end.Token)));

        await Outage(cluster, seconds: 5);
        await Outage(cluster, seconds: 30);

        await end.CancelAsync();
        var counts = await writes;
        var sum = await cluster.Groups[1].Query<long>(new HowMany(), timeout: s_patience);
        var least = 3 + counts.Sum(count => count.Acknowledged);
        sum.ShouldBeInRange(least, least + counts.Sum(count => count.Unknown));
        foreach (var node in s_nodes)
        {
            var local = new ReadOptions { From = ReadFrom.LocalNode };
            await Eventually.Holds($"node {node} has it all", async () =>
                (await cluster.Groups[node].Query<long>(new HowMany(), local, s_patience)) == sum, s_patience);
        }
    }

    async Task Outage(LocalCluster cluster, int seconds)
    {
        server.Down();
        await Eventually.Holds($"all have been without their journals for {seconds} s", async () =>
        {
            var told = await Task.WhenAll(s_nodes.Select(node => cluster.Groups[node].GetStatus()));
            return told.All(status => status.Journal.FailingFor >= TimeSpan.FromSeconds(seconds));
        }, s_patience + TimeSpan.FromSeconds(seconds));
        server.Up();
        await cluster.Groups[1].Propose<long>(new Increase(1), s_patience);
    }

    static async Task<(int Acknowledged, int Unknown)> Write(RaftGroup group, CancellationToken end)
    {
        var (acknowledged, unknown) = (0, 0);
        while (!end.IsCancellationRequested)
        {
            try
            {
                await group.Propose<long>(new Increase(1), TimeSpan.FromSeconds(2));
                acknowledged++;
            }
            catch (RaftException failed)
            {
                if (!failed.IsSurelyNotApplied) unknown++;
            }
        }

        return (acknowledged, unknown);
    }
}
