using System.Net;
using Akka.Remote.Transport;
using AkkaRaft.Sockets;
using AkkaRaft.Transport;
using Google.Protobuf;
using AkkaTransport = Akka.Remote.Transport.Transport;

namespace AkkaRaft.Tests.Transport.Sockets;

/// <summary>The transport without Akka.Remote over it.</summary>
internal sealed class TestTransport : IAssociationEventListener, IAsyncDisposable
{
    readonly AkkaTransport _transport;
    readonly List<TestConnection> _incoming = [];

    TestTransport(AkkaTransport transport) => _transport = transport;

    public Address Address { get; private set; } = Address.AllSystems;

    public int Port => Address.Port!.Value;

    public IReadOnlyList<TestConnection> Incoming
    {
        get
        {
            lock (_incoming) return [.. _incoming];
        }
    }

    /// <summary>For inbound connections; called on the reading thread.</summary>
    public Action? OnPayload { get; set; }

    public static async Task<TestTransport> Start(
        ActorSystem system, string hocon = "", Func<string, Task<IPAddress[]>>? names = null,
        bool hasTls = false, DescriptorReserve? reserve = null)
    {
        var config = ConfigurationFactory.ParseString(hocon)
            .WithFallback(ConfigurationFactory.ParseString("hostname = 127.0.0.1, port = 0, tcp-reuse-addr = off"));
        var sockets = new SocketTransport(system, config)
            { Names = names, Reserve = reserve ?? DescriptorReserve.OfProcess() };
        var test = new TestTransport(
            hasTls ? new TlsTransport(sockets, (ExtendedActorSystem)system) { Names = names } : sockets);
        (test.Address, var listener) = await test._transport.Listen();
        listener.SetResult(test);
        return test;
    }

    public async Task<TestConnection> Call(Address address) => new(await _transport.Associate(address));

    public Task<TestConnection> Call(int port) => Call(new Address("tcp", "x", "127.0.0.1", port));

    public async Task<TestConnection> Next(int place = 0)
    {
        await Eventually.Holds($"connection {place + 1}", () => Incoming.Count > place);
        return Incoming[place];
    }

    public void Notify(IAssociationEvent ev)
    {
        lock (_incoming) _incoming.Add(new TestConnection(((InboundAssociation)ev).Association, OnPayload));
    }

    public Task Stop() => _transport.Shutdown();

    public async ValueTask DisposeAsync() => await Stop();
}

/// <summary>One end of a connection.</summary>
internal sealed class TestConnection : IHandleEventListener
{
    readonly List<byte[]> _payloads = [];

    public TestConnection(AssociationHandle handle, Action? onPayload = null)
    {
        (Handle, OnPayload) = (handle, onPayload);
        handle.ReadHandlerSource.SetResult(this);
    }

    public AssociationHandle Handle { get; }

    public IReadOnlyList<byte[]> Payloads
    {
        get
        {
            lock (_payloads) return [.. _payloads];
        }
    }

    /// <summary>On the thread that has read it.</summary>
    public Action? OnPayload { get; set; }

    public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool Write(params byte[] payload) => Handle.Write(ByteString.CopyFrom(payload));

    public void Close() => Handle.Disassociate("the test says so", Akka.Event.NoLogger.Instance);

    public void Notify(IHandleEvent ev)
    {
        if (ev is Disassociated)
        {
            Ended.SetResult();
            return;
        }

        lock (_payloads) _payloads.Add(((InboundPayload)ev).Payload.ToByteArray());
        OnPayload?.Invoke();
    }
}
