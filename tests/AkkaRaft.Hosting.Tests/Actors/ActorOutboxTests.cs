using System.Collections.Concurrent;
using System.Collections.ObjectModel;
using System.Threading.Channels;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using AkkaRaft.Hosting.Tests.Groups;

namespace AkkaRaft.Hosting.Tests.Actors;

public sealed class ActorOutboxTests : HostedTest
{
    readonly Channel<(object Message, IActorRef Sender, string Name)> _received =
        Channel.CreateUnbounded<(object, IActorRef, string)>();

    [Fact]
    public async Task A_timer_and_an_outbox_remind_an_actor()
    {
        var (idle, reminded) = (new ObservableCollection<string>(), new ConcurrentQueue<string>());
        idle.CollectionChanged += (_, _) => reminded.Enqueue(idle[^1]);

        var raft = await Remind(akka => ReminderExample.Configure(akka, idle));

        await Eventually.Holds("it is reminded", () => reminded.Contains("c1"));
        await AllAreAcknowledged(raft);
    }

    [Fact]
    public async Task A_failure_or_an_exception_is_retried_with_the_same_key_until_another_reply_comes()
    {
        var raft = await Remind(akka => akka
            .WithRaft<Reminders>(options => options.OutboxBackoffMin = TimeSpan.FromMilliseconds(1))
            .WithRaftOutbox<CartIsIdle, Carts>((reminder, context) => new Once(context.IdempotencyKey, reminder))
            .WithActors(Register));

        var seen = new List<object>();
        foreach (var reply in (object[])[new Status.Failure(new IOException()), new IOException(), "done"])
        {
            var (message, sender, _) = await Next();
            seen.Add(message);
            sender.Tell(reply);
        }

        seen.Distinct().ShouldHaveSingleItem().ShouldBeOfType<Once>().Message.ShouldBe(new CartIsIdle("c1"));
        await AllAreAcknowledged(raft);
    }

    [Fact, Slow]
    public async Task An_actor_that_never_replies_is_named_in_the_failure()
    {
        var raft = await Remind(akka => akka
            .WithRaft<Reminders>(options =>
                (options.OutboxTimeout, options.OutboxMaxAttempts) = (TimeSpan.FromSeconds(1), 1))
            .WithRaftOutbox<CartIsIdle, Carts>().WithActors(Register));
        var client = await raft.GetClient();

        // On a busy machine, the node's own timeout can come first.
        await Eventually.Holds("the failure says what to do", async () =>
        {
            if (await client.ListOutbox().ToListAsync() is not [{ Error: { } error }]) return false;
            if (error.Contains("/user/carts") && error.Contains("must reply to Sender")) return true;
            await client.RetryOutbox(RaftSelection.Failed);
            return false;
        });
    }

    [Fact]
    public async Task Hundreds_of_messages_without_a_reply_do_not_hold_up_the_others()
    {
        var raft = await Remind(akka => akka
            .WithRaft<Reminders>(options => options.OutboxTimeout = TimeSpan.FromHours(1))
            .WithRaftOutbox<CartIsIdle, Carts>().WithActors(Register));

        await Task.WhenAll(Enumerable.Range(2, 499).Select(cart => raft.Propose(new CartIsIdle($"c{cart}"))));

        HashSet<object> reached = [];
        while (reached.Count < 500) reached.Add((await Next()).Message);
        reached.ShouldContain(new CartIsIdle("c500"));
    }

    [Fact]
    public async Task A_message_waits_for_an_actor_that_is_registered_after_the_node_leads()
    {
        await App.Start(akka => akka.WithRaft<Reminders>(options => options.OutboxMaxAttempts = 1)
            .WithRaftOutbox<CartIsIdle, Carts>()
            .WithActors(async (system, registry, resolver) =>
            {
                var raft = resolver.GetService<IRaft<Reminders>>();
                await raft.Propose(new CartIsIdle("c1"));
                await raft.Propose(new RemindIn(TimeSpan.FromDays(1), "c2"));
                Register(system, registry);
            }), all => all.Services.UseInMemoryRaft());

        (await Next()).Message.ShouldBe(new CartIsIdle("c1"));
    }

    [Fact, Slow]
    public async Task A_shard_region_passes_the_message_to_its_entity()
    {
        var raft = await Remind(akka => akka
            .WithClustering().AddHocon("akka.cluster.sharding.retry-interval = 200ms", HoconAddMode.Prepend)
            .WithActors((system, _) => Akka.Cluster.Cluster.Get(system).Join(
                Akka.Cluster.Cluster.Get(system).SelfAddress))
            .WithRaft<Reminders>()
            .WithRaftOutbox<CartIsIdle, Carts>((reminder, context) =>
                new ShardingEnvelope(reminder.Cart, new Once(context.IdempotencyKey, reminder)))
            .WithShardRegion<Carts>("carts", _ => Props.Create<Recorder>(_received.Writer),
                HashCodeMessageExtractor.Create(4, _ => null), new ShardOptions()));

        var (message, sender, entity) = await Next();
        sender.Tell("done");

        (entity, message.ShouldBeOfType<Once>().Message).ShouldBe(("c1", new CartIsIdle("c1")));
        await AllAreAcknowledged(raft);
    }

    [Fact]
    public async Task A_host_without_the_actor_does_not_start() =>
        (await Should.ThrowAsync<InvalidOperationException>(() => Remind(akka =>
            akka.WithRaft<Reminders>().WithRaftOutbox<CartIsIdle, Recorder>().WithActors(Register))))
        .Message.ShouldContain("registry.Register<Recorder>(actor)");

    [Fact]
    public async Task An_outbox_has_one_receiver()
    {
        var twice = Should.Throw<InvalidOperationException>(() => new AkkaConfigurationBuilder(new ServiceCollection(),
            "twice").WithRaftOutbox<CartIsIdle, Carts>().WithRaftOutbox<CartIsIdle, Recorder>());
        var withService = await Should.ThrowAsync<InvalidOperationException>(() => App.Start(
            akka => akka.WithRaft<Reminders>().WithRaftOutbox<CartIsIdle, Carts>().WithActors(Register),
            all => all.Services.AddScoped<IOutboxHandler<CartIsIdle>>(_ => null!).UseInMemoryRaft()));

        twice.Message.ShouldContain("two receivers");
        withService.Message.ShouldContain("two receivers: the service IOutboxHandler<CartIsIdle>");
    }

    static async Task AllAreAcknowledged(IRaft<Reminders> raft)
    {
        var client = await raft.GetClient();
        await Eventually.Holds("the outbox is empty", async () => !await client.ListOutbox().AnyAsync());
    }

    async Task<IRaft<Reminders>> Remind(Action<AkkaConfigurationBuilder> akka)
    {
        var host = await App.Start(akka, all => all.Services.UseInMemoryRaft());
        var raft = host.Services.GetRequiredService<IRaft<Reminders>>();
        await raft.Propose(new RemindIn(TimeSpan.FromMilliseconds(10), "c1"));
        return raft;
    }

    void Register(ActorSystem system, IActorRegistry registry) =>
        registry.Register<Carts>(system.ActorOf(Props.Create<Recorder>(_received.Writer), "carts"));

    Task<(object Message, IActorRef Sender, string Name)> Next() =>
        _received.Reader.ReadAsync().AsTask().WaitAsync(HostedApp.Patience);

    public sealed record Once(string Id, CartIsIdle Message);

    public sealed class Recorder(ChannelWriter<(object, IActorRef, string)> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.TryWrite((message, Sender, Self.Path.Name));
    }
}
