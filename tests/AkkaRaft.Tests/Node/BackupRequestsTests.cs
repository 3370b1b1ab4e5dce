namespace AkkaRaft.Tests.Node;

public sealed class BackupRequestsTests(ITestOutputHelper output) : NodeTestKit(output)
{
    [Fact]
    public void A_polling_client_gets_keep_alives_during_a_long_snapshot()
    {
        var requests = new BackupRequests(Node(1), pieceBytes: 1024);

        for (var now = TimeSpan.Zero; now.TotalSeconds <= 1; now += TimeSpan.FromMilliseconds(100))
        {
            requests.Ask(new BackupRequest(Cluster, GroupName, 7), Client, now, TestActor);
            requests.OnTick(now, TestActor);
        }

        Client.ExpectMsg<BackupReply>().Outcome.ShouldBe(BackupOutcome.Working);
    }
}
