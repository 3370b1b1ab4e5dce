using Akka.Dispatch;
using Akka.TestKit.Xunit2;
using AkkaRaft.Dispatch;
using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport;

public sealed class BundlerTests : TestKit
{
    static readonly Config s_config = ConfigurationFactory.ParseString("""
        akka.loglevel = OFF
        akka.actor.provider = remote
        akka.test.single-expect-default = 1m
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0, maximum-frame-size = 32000b }
        """).WithFallback(Raft.RemotingConfig()).WithFallback(Raft.DefaultConfig());

    // With a larger frame than the receiver takes.
    readonly ExtendedActorSystem _sending = (ExtendedActorSystem)ActorSystem.Create("sending",
        ConfigurationFactory.ParseString("akka.remote.dot-netty.tcp.maximum-frame-size = 1MiB").WithFallback(s_config));
    readonly IActorRef _sender;

    public BundlerTests(ITestOutputHelper output)
        : base(s_config, "receiving", output)
    {
        Raft.Get(Sys);
        Raft.Get(_sending);
        _sender = CreateTestProbe(_sending).Ref;
    }

    [Fact]
    public void A_busy_process_sends_one_bundle_for_all_its_messages_to_a_process()
    {
        var bundles = InPlaceOfReceiver();
        var other = CreateTestProbe();

        WhileBusy((TestActor, Append(1)), (other, Append(2)), (TestActor, Append(3)));

        bundles.ExpectMsg<MessageBundle>().Messages.Select(one => RoundOf(one.Message)).ShouldBe([1, 2, 3]);
    }

    [Fact]
    public void Messages_of_all_kinds_and_sizes_arrive_in_order_and_from_their_sender()
    {
        Bundler.Of(Sys);
        object[] messages = [.. Enumerable.Range(0, 300).Select(round => (round % 50) switch
        {
            7 => $"no message of AkkaRaft {round}",
            20 => Append(round, bytes: 30_000),
            _ => (object)Append(round, bytes: 10 * round),
        })];

        WhileBusy([.. messages.Select(message => (TestActor, message))]);

        foreach (var message in messages)
        {
            var arrived = ExpectMsg<object>();
            if (message is string) arrived.ShouldBe(message);
            else arrived.ShouldBeTheSameAs(message);
            LastSender.Path.ToSerializationFormat().ShouldBe(PathOf(_sender, _sending));
        }
    }

    [Fact]
    public void A_busy_node_bundles_its_messages_to_a_peer()
    {
        var header = Messages.Header;
        var me = new NodeIdentity(header.Cluster, header.Group, header.From, Messages.Storage, Messages.Voters);
        var links = new PeerLinks(me, new PeerAdmission(me, "memory"), header.FromAddress, 1, RaftSettings.Create(Sys),
            _ => Remote(TestActor), _sending.Log, _ => { }) { Bundler = Bundler.Of(_sending) };
        links.Follow(Messages.Voters, TimeSpan.Zero);
        var bundles = InPlaceOfReceiver();

        WhileBusy(() =>
        {
            foreach (var round in (int[])[1, 2])
                links.Send(header.To, Append(round).Message, TimeSpan.Zero, _sender);
        });

        bundles.ExpectMsg<MessageBundle>().Messages.Select(one => RoundOf(one.Message)).ShouldBe([1, 2]);
    }

    [Fact]
    public void An_idle_process_sends_each_message_at_once()
    {
        foreach (var round in (int[])[1, 2])
            Bundler.Of(_sending).Tell(Remote(TestActor), Append(round), _sender);

        ReceiveN(2).Select(RoundOf).ShouldBe([1, 2]);
    }

    /// <summary>Nodes tick while they write their last snapshots, which can take longer than remoting lasts.</summary>
    [Fact]
    public async Task A_message_after_the_end_of_remoting_is_dropped_without_an_error()
    {
        var (bundler, peer) = (Bundler.Of(_sending), Remote(TestActor));
        await ((Akka.Remote.IRemoteActorRefProvider)_sending.Provider).Transport.Shutdown();
        _sending.EventStream.Subscribe(TestActor, typeof(Akka.Event.Error));

        bundler.Tell(peer, Append(1), _sender);

        TestActor.Tell("no error");
        await ExpectMsgAsync("no error");
    }

    [Fact]
    public void A_message_for_a_stopped_actor_does_not_affect_the_rest_of_its_bundle()
    {
        Bundler.Of(Sys);
        var gone = Sys.ActorOf(Props.Empty);
        Watch(gone);
        Sys.Stop(gone);
        ExpectTerminated(gone);

        WhileBusy((gone, Append(1)), (TestActor, Append(2)));

        RoundOf(ExpectMsg<PeerMessage>()).ShouldBe(2);
    }

    [Fact]
    public void An_unreadable_message_does_not_affect_the_rest_of_its_bundle()
    {
        var written = (AkkaRaft.Serialization.Proto.MessageBundle)BundleFormat.Write(
            new MessageBundle([new("/a", "b", Append(1)), new("/a", "b", Append(2))]));
        written.Messages[0].Manifest = "??";

        var read = BundleFormat.Read(written).Messages;

        read[0].Message.ShouldBeOfType<UnreadableMessage>().Manifest.ShouldBe("??");
        RoundOf(read[1].Message).ShouldBe(2);
    }

    [Fact]
    public void The_bound_of_each_sample_message_holds()
    {
        foreach (var message in Messages.Wire.Values.Where(one => BundleFormat.MostBytesOf(one) is not null))
            WireMessages.Of(message).Write(message).Length.ShouldBeLessThan(BundleFormat.MostBytesOf(message)!.Value);
    }

    protected override void AfterAll()
    {
        Shutdown(_sending);
        base.AfterAll();
    }

    static PeerMessage Append(int round, int bytes = 1) =>
        Messages.Peer(new AppendEntries(Messages.Header.From, new Term(7), round, EntryId.Zero,
            [new CommandEntry(Messages.Id(1, 1), Messages.Time, new Payload(1, "T", new byte[bytes]))], LogIndex.Zero));

    static long RoundOf(object message) => ((AppendEntries)((PeerMessage)message).Message).Round;

    static string PathOf(IActorRef actor, ActorSystem system) =>
        actor.Path.ToSerializationFormatWithAddress(((ExtendedActorSystem)system).Provider.DefaultAddress);

    IActorRef Remote(IActorRef actor) => _sending.Provider.ResolveActorRef(PathOf(actor, Sys));

    Akka.TestKit.TestProbe InPlaceOfReceiver()
    {
        var (probe, provider) = (CreateTestProbe(), ((ExtendedActorSystem)Sys).Provider);
        provider.RegisterTempActor((IInternalActorRef)probe.Ref, new BundleReceiver(provider).Path);
        return probe;
    }

    void WhileBusy(params (IActorRef To, object Message)[] messages) => WhileBusy(() =>
    {
        foreach (var (to, message) in messages) Bundler.Of(_sending).Tell(Remote(to), message, _sender);
    });

    /// <summary>Sends from the only thread of a dispatcher, with other work queued behind.</summary>
    static void WhileBusy(Action send)
    {
        var threads = new WorkerPool("busy", threads: 1, patience: TimeSpan.FromHours(1));
        threads.Execute(new ActionRunnable(() =>
        {
            for (var i = 0; i < 10; i++) threads.Execute(new ActionRunnable(() => { }));
            send();
            threads.Shutdown();
        }));
    }
}
