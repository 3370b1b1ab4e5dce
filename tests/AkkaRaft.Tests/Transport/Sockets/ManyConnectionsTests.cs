using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace AkkaRaft.Tests.Transport.Sockets;

public sealed class ManyConnectionsTests
{
    static readonly byte[] Frame = [1, 0, 0, 0, 7];

    [Fact]
    public async Task Few_threads_read_hundreds_of_connections()
    {
        using var system = ActorSystem.Create("many", "akka { loglevel = OFF, stdout-loglevel = OFF }");
        await using var here = await TestTransport.Start(system);
        var readers = new ConcurrentDictionary<Thread, bool>();
        here.OnPayload = () => readers.TryAdd(Thread.CurrentThread, true);

        var callers = Enumerable.Range(0, 500).Select(_ => new Socket(SocketType.Stream, ProtocolType.Tcp)).ToList();
        foreach (var caller in callers)
        {
            await caller.ConnectAsync(IPAddress.Loopback, here.Port);
            await caller.SendAsync(Frame);
        }

        await Eventually.Holds("all are heard",
            () => here.Incoming.Count == callers.Count && here.Incoming.All(one => one.Payloads.Count == 1));
        if (OperatingSystem.IsLinux()) readers.Count.ShouldBe(1);
        foreach (var caller in callers) caller.Dispose();
        await Eventually.Holds("their ends are noticed", () => here.Incoming.All(one => one.Ended.Task.IsCompleted));
    }
}
