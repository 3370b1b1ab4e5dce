using System.Net;
using System.Net.Sockets;
using AkkaRaft.Sockets;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport.Sockets;

/// <summary>More bytes than a peer reads, and more connections than the process can hold.</summary>
public sealed class OverloadTests : IAsyncLifetime
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    readonly TlsSystems _systems = new();
    readonly ActorSystem _system;
    readonly Lines _log;

    public OverloadTests() => (_system, _log) = _systems.Start(_systems.Hocon(_systems.Authority.Issue("both")));

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _systems.DisposeAsync();

    [Theory]
    [InlineData("on", false), InlineData("off", false), InlineData("on", true), InlineData("off", true)]
    public async Task A_full_buffer_refuses_writes_and_loses_nothing(string fewThreads, bool hasTls)
    {
        // The buffer is smaller than one payload.
        var hocon = $"few-threads = {fewThreads}, max-waiting-bytes = 50000b, stalled-after = 1h";
        await using var there = await TestTransport.Start(_system, hocon, hasTls: hasTls);
        await using var here = await TestTransport.Start(_system, hocon, hasTls: hasTls);
        using var link = new PausableLink(there.Port);
        var (caller, called) = (await here.Call(there.Address.WithPort(link.Port)), await there.Next());
        link.Pause();

        var accepted = 0;
        while (accepted < 1000 && caller.Write(Numbered(accepted))) accepted++;

        accepted.ShouldBeInRange(1, 999, "the buffer is bounded");
        link.Resume();
        await Eventually.Holds("the refused payload is accepted", () => caller.Write(Numbered(accepted)));
        await Eventually.Holds("all have arrived", () => called.Payloads.Count > accepted);
        called.Payloads.Select(payload => BitConverter.ToInt32(payload)).ShouldBe(Enumerable.Range(0, accepted + 1));
        caller.Ended.Task.IsCompleted.ShouldBeFalse();
        caller.Close();
        called.Close();
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Idle_connections_give_way_to_peers_when_descriptors_run_out(bool hasTls)
    {
        await using var there = await TestTransport.Start(_system, hasTls: hasTls, reserve: new DescriptorReserve(0));
        await using var here = await TestTransport.Start(_system, hasTls: hasTls);
        var (peer, heard) = (await here.Call(there.Address), await there.Next());
        peer.Write(1);
        await Eventually.Holds("the peer is heard", () => heard.Payloads.Count == 1);

        // With the peer, one more than it accepts.
        var idle = Enumerable.Range(0, SocketTransport.FewConnections)
            .Select(_ => new Socket(SocketType.Stream, ProtocolType.Tcp)).ToList();
        foreach (var socket in idle) await socket.ConnectAsync(IPAddress.Loopback, there.Port);

        await _log.Has("A connection was refused", "ulimit -n");
        foreach (var socket in idle)
        {
            using (socket) (await RawPeer.CountToEnd(socket).WaitAsync(Patience)).ShouldBe(0);
        }

        peer.Write(2);
        (await here.Call(there.Address)).Write(3);
        await Eventually.Holds("the old peer and a new one are heard",
            () => heard.Payloads is [[1], [2]] && there.Incoming.Any(one => one.Payloads is [[3]]));
    }

    [Fact]
    public void The_reserve_is_the_top_of_the_limit_on_open_files()
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);

        new DescriptorReserve(socket.Handle + 1).Contains(socket).ShouldBeTrue();
        new DescriptorReserve(2 * socket.Handle).Contains(socket).ShouldBeFalse();
        (new DescriptorReserve(400).Size, new DescriptorReserve(1 << 20).Size).ShouldBe((100, 1024));
        if (OperatingSystem.IsLinux())
        {
            File.ReadAllText("/proc/self/limits")
                .ShouldMatch($"Max open files +{DescriptorReserve.OfProcess().Limit} ");
        }
    }

    static byte[] Numbered(int number) => [.. BitConverter.GetBytes(number), .. new byte[100_000]];
}
