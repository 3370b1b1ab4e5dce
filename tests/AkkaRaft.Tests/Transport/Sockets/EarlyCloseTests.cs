using Akka.Remote.Transport;
using AkkaRaft.Transport;
using AkkaTransport = Akka.Remote.Transport.Transport;

namespace AkkaRaft.Tests.Transport.Sockets;

/// <summary>A peer that is stopping accepts a connection, and closes it before Akka's handshake is written.</summary>
public sealed class EarlyCloseTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Akka_Remote_connects_again_without_waiting_for_its_handshake_timeout()
    {
        using var peer = new RawPeer();
        await using var systems = new TlsSystems();
        var (system, _) = systems.Start($$"""
            {{TlsSystems.Remoting(0)}}
            akka.remote { handshake-timeout = 90s, adapters.closing = "{{typeof(Provider)}},AkkaRaft.Tests" }
            akka.remote.dot-netty.tcp { connection-timeout = 90s, applied-adapters = [closing] }
            """);
        var guardian = system.ActorSelection($"{system.Provider.DefaultAddress.WithPort(peer.Port)}/user");
        var connections = Task.WhenAll(peer.Accept(), peer.Accept());

        await Eventually.Holds("a second connection", () =>
        {
            guardian.Tell("hello");
            return connections.IsCompleted;
        });

        foreach (var connection in await connections) connection.Dispose();
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_closed_connection_accepts_the_handshake_and_nothing_else(bool hasTls)
    {
        await using var systems = new TlsSystems();
        var (system, _) = systems.Start(systems.Hocon(systems.Authority.Issue("good")));
        await using var here = await TestTransport.Start(system, hasTls: hasTls);
        await using var there = await TestTransport.Start(system, hasTls: hasTls);
        var caller = await here.Call(there.Address);
        (await there.Next()).Close();
        await caller.Ended.Task.WaitAsync(Patience);

        caller.Write(1).ShouldBeTrue();
        caller.Write(2).ShouldBeFalse();
    }

    public sealed class Provider : ITransportAdapterProvider
    {
        public AkkaTransport Create(AkkaTransport wrappedTransport, ExtendedActorSystem system) =>
            new Closing(wrappedTransport);
    }

    /// <summary>Closes each outbound connection before Akka.Remote gets it.</summary>
    sealed class Closing(AkkaTransport below) : AbstractTransportAdapter(below), IAssociationEventListener
    {
        protected override SchemeAugmenter SchemeAugmenter { get; } = new("closing");

        public void Notify(IAssociationEvent ev) => throw new NotSupportedException("Nobody connects to this system.");

        protected override Task<IAssociationEventListener> InterceptListen(Address listenAddress,
            Task<IAssociationEventListener> listenerTask) => Task.FromResult<IAssociationEventListener>(this);

        protected override void InterceptAssociate(Address remoteAddress,
            TaskCompletionSource<AssociationHandle> statusPromise) =>
            _ = Connect(remoteAddress).ContinueWith(statusPromise.SetFromTask, TaskScheduler.Default);

        async Task<AssociationHandle> Connect(Address remote)
        {
            var handle = (SocketHandle)await WrappedTransport.Associate(remote);
            handle.End(DisassociateInfo.Shutdown);
            return handle;
        }
    }
}
