using System.Collections.Concurrent;
using Akka.Event;
using Akka.Remote;
using AkkaRaft.Protocol;

namespace AkkaRaft.Tests.Groups;

/// <summary>Akka's dead letters stay for the application's own messages.</summary>
public sealed class DeadLettersTests : IAsyncLifetime
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    readonly LocalCluster _cluster = new(3);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    /// <summary>Node 3 is down; node 1 blocks node 2, which then stops.</summary>
    [Fact]
    public async Task Messages_to_an_unreachable_peer_are_not_dead_letters()
    {
        await _cluster.StartAll<Tally>();
        await _cluster.Lead(1);
        await _cluster.Stop(3);
        (await _cluster.Groups[1].Propose<long>(new Increase(1), Patience)).ShouldBe(1);
        var system = _cluster.SystemOf(1);
        var (letters, suppressed) = (new ConcurrentQueue<DeadLetter>(), new ConcurrentQueue<SuppressedDeadLetter>());
        var listener = system.ActorOf(Props.Create(() => new Listener(letters, suppressed)));
        system.EventStream.Subscribe(listener, typeof(DeadLetter));
        system.EventStream.Subscribe(listener, typeof(SuppressedDeadLetter));

        await IsSuppressedFor(3);
        var provider = (IRemoteActorRefProvider)((ExtendedActorSystem)system).Provider;
        provider.Quarantine(AddressOf(2), AddressUidExtension.Uid(_cluster.SystemOf(2)));
        await IsSuppressedFor(2);
        await _cluster.Stop(2);
        suppressed.Clear();
        await IsSuppressedFor(2);

        system.ActorSelection($"{AddressOf(2)}/user/orders").Tell("of the application");
        await Eventually.Holds("the application's dead letter is told",
            () => letters.Any(letter => letter.Message is "of the application"), Patience);
        // The transport has its own dead letters: frames that arrived while the connection was closing.
        letters.Where(letter => letter.Message is IRaftWireMessage).ShouldBeEmpty();

        Task IsSuppressedFor(int node) => Eventually.Holds(
            $"node 1 has said something to node {node}, and nobody was there", () =>
            suppressed.Any(letter => To(letter.Message) == new NodeId($"{node}")), Patience);
    }

    Address AddressOf(int node) => Address.Parse($"akka.tcp://{_cluster.SystemOf(1).Name}@{_cluster.AddressOf(node)}");

    static NodeId? To(object message) => message switch
    {
        PeerMessage sent => sent.Header.To,
        Handshake handshake => handshake.Header.To,
        _ => null,
    };

    sealed class Listener : ReceiveActor
    {
        public Listener(ConcurrentQueue<DeadLetter> letters, ConcurrentQueue<SuppressedDeadLetter> suppressed)
        {
            Receive<DeadLetter>(letters.Enqueue);
            Receive<SuppressedDeadLetter>(suppressed.Enqueue);
        }
    }
}
