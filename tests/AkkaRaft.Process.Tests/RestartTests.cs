namespace AkkaRaft.Process.Tests;

[Slow]
public sealed class RestartTests(ITestOutputHelper output) : ClusterTest(output)
{
    const int Clients = 8;

    [Fact]
    public Task Restarted_nodes_catch_up_and_a_kill_of_the_whole_cluster_under_load_loses_nothing() =>
        WithCluster(3, async cluster =>
    {
        await cluster.Start(Patience);
        await using var session = DriveSession.Start(cluster, Clients);
        var book = new WriteBook();

        await AFollowerCatchesUp(cluster, session, book, killed: true);
        await AFollowerCatchesUp(cluster, session, book, killed: false);
        await AllAreKilled(cluster, session, book);
    });

    /// <summary>Raft 5.3.</summary>
    static async Task AFollowerCatchesUp(HashmapCluster cluster, DriveSession session, WriteBook book, bool killed)
    {
        var leader = await Write(session, book, 200);
        var follower = cluster.Nodes.First(n => n.Id != leader);

        if (killed) await follower.Kill();
        else (await follower.Stop()).ShouldBe(0);
        await Write(session, book, 300);
        follower.Start();
        await follower.WhenReady(Patience);
        await Write(session, book, 200);

        await using var client = Statuses.Client(cluster);
        var status = await Statuses.WhenAllAgree(client, cluster);
        status.LastEntry.Index.Value.ShouldBeGreaterThanOrEqualTo(book.Acknowledged);
        await book.Verify(session);
    }

    /// <summary>Raft 5.2, figure 2.</summary>
    static async Task AllAreKilled(HashmapCluster cluster, DriveSession session, WriteBook book)
    {
        var before = book.Acknowledged;
        book.Round++;
        using var end = new CancellationTokenSource();
        var load = session.Load(book.Next, book.Note, end.Token);
        await Eventually.Holds("500 acknowledged writes", () => book.Acknowledged >= before + 500);

        await Task.WhenAll(cluster.Nodes.Select(n => n.Kill()));
        await end.CancelAsync();
        await load;
        await cluster.Start(Patience);

        await Write(session, book, 100);
        await using var client = Statuses.Client(cluster);
        await Statuses.WhenAllAgree(client, cluster);
        await book.Verify(session);
    }

    static async Task<string> Write(DriveSession session, WriteBook book, int count)
    {
        book.Round++;
        var operations = await Task.WhenAll(Enumerable.Range(0, count).Select(_ => session.Send(book.Next)));
        foreach (var operation in operations) book.Note(operation);
        return operations.Last(o => o.Answer.IsOk).Answer.Leader!;
    }
}
