using Akka.Event;

namespace AkkaRaft.Tests.Client;

/// <summary>A client whose group does not answer.</summary>
public sealed class FeedOutageTests(ITestOutputHelper output) : ClientTestKit(output)
{
    [Fact]
    public void Only_a_present_majority_of_foreign_nodes_means_that_the_cluster_is_gone()
    {
        var client = NewClient();

        Search(1, 1).IsOtherCluster.ShouldBeFalse();
        Search(1, 2).IsOtherCluster.ShouldBeTrue();
        Search(3).IsOtherCluster.ShouldBeFalse();

        NotLeaderException Search(params int[] foreign)
        {
            var found = client.FindLeader(Timeout);
            foreach (var node in foreign)
                Tell(new LeaderReply(Id(node), LeaderHint.Nobody(), "other") { IsOtherCluster = true }, node);
            Pass(Timeout);
            return FailureOf<NotLeaderException>(found);
        }
    }

    [Fact]
    public async Task A_reader_logs_a_long_outage_and_keeps_waiting()
    {
        var log = CreateTestProbe();
        Sys.EventStream.Subscribe(log, typeof(Warning));
        using var stop = new CancellationTokenSource();
        var reading = NewClient().Changes<string>("sales").FirstAsync(stop.Token).AsTask();

        await Eventually.Holds("a warning", () =>
        {
            Pass(Timeout);
            return log.HasMessages;
        });

        $"{(await log.ExpectMsgAsync<Warning>()).Message}".ShouldContain("feed \"sales\"");
        reading.IsCompleted.ShouldBeFalse();
        await stop.CancelAsync();
    }
}
