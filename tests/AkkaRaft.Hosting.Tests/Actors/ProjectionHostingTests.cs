using System.Threading.Channels;
using Akka;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting.Tests.Groups;
using Microsoft.AspNetCore.Hosting;

namespace AkkaRaft.Hosting.Tests.Actors;

/// <summary>The way from the machine to an entity, and back through its events, to a watcher.</summary>
public sealed class ProjectionHostingTests : HostedTest
{
    [Theory, InlineData(true), InlineData(false)]
    public async Task An_entitys_reply_and_its_events_reach_the_tables_and_a_watcher(bool isByTag)
    {
        var sales = await Start(akka => ShopExample.Declare(
            isByTag ? ShopExample.ProjectTag(akka) : ShopExample.ProjectQuery(akka)));
        using var stop = new CancellationTokenSource(HostedApp.Patience);
        var counts = Channel.CreateUnbounded<int>();
        var following = ShopExample.Follow(sales, count => counts.Writer.TryWrite(count), stop.Token);
        (await counts.Reader.ReadAsync(stop.Token)).ShouldBe(0);

        foreach (var order in (string[])["a", "b", "c"]) await sales.Propose(new Buy(order, "tea"));

        await counts.Reader.ReadAllAsync(stop.Token).FirstAsync(count => count == 2, stop.Token);
        (await sales.Watch(new StateOf("c"), stop.Token).FirstAsync(state => state != "open")).ShouldBe("canceled");
        (await sales.Query(new StateOf("b"))).ShouldBe("sold");
        await stop.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(following);
    }

    [Theory, Slow]
    [InlineData("mapping", "offset 2 has no valid command: FormatException")]
    [InlineData("backward", "must not decrease"), InlineData("current", "Use a live query")]
    [InlineData("time", "whose offsets are a Sequence")]
    public async Task A_faulty_source_or_mapping_is_held_after_the_events_before_it(string fault, string error)
    {
        Offset second = fault == "time" ? Offset.NoOffset() : Offset.Sequence(fault == "backward" ? 0 : 2);
        EventEnvelope[] events = [Envelope(Offset.Sequence(1), "tea"), Envelope(second, fault)];
        var sales = await Start(akka => ShopExample.Declare(akka).WithRaftProjection<Sales>("sales",
            (_, _) => Source.From(events), envelope => (string)envelope.Event == "mapping"
                ? throw new FormatException()
                : new CountSale((string)envelope.Event)));
        var group = await sales.GetGroup();

        var status = await Eventually.Holds("it is held", () => group.GetStatus(), status => status.Holds.Count > 0);

        status.Holds.ShouldHaveSingleItem().Reason.ShouldContain(error);
        (await sales.Query(new SalesOf("tea"))).ShouldBe(1);
    }

    [Fact]
    public async Task A_projection_that_could_not_run_stops_the_host()
    {
        static Source<EventEnvelope, NotUsed> Never(ActorSystem system, Offset from) => Source.Never<EventEnvelope>();

        var twice = Should.Throw<ArgumentException>(() => new AkkaConfigurationBuilder(new ServiceCollection(), "twice")
            .WithRaftProjection<Sales>("sales", Never, _ => null).WithRaftProjection<Sales>("sales", Never, _ => null));
        var noNode = await Should.ThrowAsync<InvalidOperationException>(
            Start(akka => akka.WithRaft<Tally>().WithRaftProjection<Sales>("sales", Never, _ => null)));
        var noJournal = await Should.ThrowAsync<InvalidOperationException>(
            Start(akka => ShopExample.ProjectTag(akka.WithRaft<Sales>())));

        twice.Message.ShouldContain("two projections named \"sales\"");
        noNode.Message.ShouldContain("WithRaft<Sales>");
        noJournal.Message.ShouldContain("WithRaftPersistence");
    }

    [Fact]
    public async Task A_live_endpoint_sends_each_answer_and_ends_when_its_host_stops()
    {
        var url = $"http://127.0.0.1:{FreePort.Next()}";
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls(url);
        builder.Services.AddRoutingCore().AddRaft();
        builder.Services.AddAkka("story", akka => ShopExample.Declare(akka)).UseInMemoryRaft();
        await using var app = builder.Build();
        app.UseRaft();
        ShopExample.Map(app);
        await app.StartAsync();
        using var http = new HttpClient { Timeout = HostedApp.Patience };
        await using var stream = await http.GetStreamAsync(new Uri($"{url}/sales/tea/live"));
        await using var events = System.Net.ServerSentEvents.SseParser.Create(stream).EnumerateAsync()
            .GetAsyncEnumerator();

        (await events.MoveNextAsync(), events.Current.Data).ShouldBe((true, "0"));
        await app.Services.GetRequiredService<IRaft<Sales>>().Propose(new CountSale("tea"));
        (await events.MoveNextAsync(), events.Current.Data).ShouldBe((true, "1"));

        // The host would wait 30 s for a request that does not end.
        await app.StopAsync().WaitAsync(TimeSpan.FromSeconds(25));
    }

    static EventEnvelope Envelope(Offset offset, string product) => new(offset, "products", 1, product, 0, []);

    async Task<IRaft<Sales>> Start(Action<AkkaConfigurationBuilder> akka) =>
        (await App.Start(akka, all => all.Services.UseInMemoryRaft())).Services.GetRequiredService<IRaft<Sales>>();
}
