using System.Text.Json.Nodes;
using AkkaRaft.Dashboard.Watching;
using AkkaRaft.Tests.Groups;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Dashboard.Tests.Watching;

public sealed class PollerTests
{
    [Fact]
    public async Task All_viewers_share_one_poll_a_second_and_polling_stops_without_viewers()
    {
        var time = new FakeTimeProvider();
        var looks = 0;
        var poller = new Poller(new GroupClients(() =>
        {
            Interlocked.Increment(ref looks);
            return [];
        }), time);

        var first = await Task.WhenAll(Enumerable.Range(0, 10)
            .Select(_ => poller.GetView(null, CancellationToken.None)));
        var second = first.Select(seen => poller.GetView(seen, CancellationToken.None)).ToList();
        await Eventually.Holds("the next look", () =>
        {
            time.Advance(TimeSpan.FromMilliseconds(100));
            return second.TrueForAll(view => view.IsCompleted);
        });

        first.Concat(await Task.WhenAll(second)).Distinct().Count().ShouldBe(2);
        looks.ShouldBe(2);

        await Eventually.Holds("rest", () =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return poller.IsQuiescent;
        });
        (await poller.GetView(null, CancellationToken.None)).ShouldNotBeSameAs(await second[0]);
    }

    [Fact]
    public async Task The_first_viewer_gets_the_traffic_from_before_the_page_was_opened()
    {
        await using var cluster = new LocalCluster(1, "history");
        var client = cluster.Start(1).Client;
        await client.Propose<long>(new Increase(1), TimeSpan.FromSeconds(60));
        var time = new FakeTimeProvider();
        var looks = 0;
        var poller = new Poller(new GroupClients(() =>
        {
            Interlocked.Increment(ref looks);
            return [client];
        }), time);
        using var stopping = new CancellationTokenSource();
        var keeping = poller.KeepHistory(stopping.Token);

        await Eventually.Holds("six looks", () =>
        {
            if (poller.IsQuiescent) time.Advance(TimeSpan.FromSeconds(10));
            return Volatile.Read(ref looks) >= 6;
        });

        await stopping.CancelAsync();
        await keeping;
        var first = await poller.GetView(null, CancellationToken.None);
        // A point is the difference of two polls: the viewer's own poll alone gives none.
        JsonNode.Parse(first.Full)![0]!["traffic"]!.AsArray().Count.ShouldBeGreaterThan(1);
    }
}
