using System.Net;
using System.Net.Sockets;
using System.Text;
using Akka.Dispatch;
using Akka.Remote.Transport;
using AkkaRaft.Dispatch;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Transport.Sockets;

/// <summary>Each test runs with both kinds of socket I/O: epoll on the worker pool, and the portable one.</summary>
public sealed class SocketTransportTests : IAsyncLifetime
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    readonly TlsSystems _systems = new();
    readonly List<TestTransport> _transports = [];
    readonly ActorSystem _system;
    readonly Lines _said;

    public SocketTransportTests() =>
        (_system, _said) = _systems.Start("""
            akka { loglevel = INFO, stdout-loglevel = OFF }
            akka.loggers = ["AkkaRaft.Tests.Transport.Lines+Writer, AkkaRaft.Tests"]
            akka.remote.flush-wait-on-shutdown = 5s
            """);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_transports.Select(transport => transport.Stop()));
        await _systems.DisposeAsync();
    }

    [Theory, InlineData("on"), InlineData("off")]
    public async Task Both_ends_exchange_frames_until_one_closes(string fewThreads)
    {
        var (here, there) = (await Start(fewThreads), await Start(fewThreads));
        var caller = await here.Call(there.Address);
        var called = await there.Next();

        caller.Write(1, 2, 3).ShouldBeTrue();
        called.Write(new byte[120_000]).ShouldBeTrue();
        await Eventually.Holds("both have heard", () => caller.Payloads.Count == 1 && called.Payloads.Count == 1);
        caller.Close();

        called.Payloads[0].ShouldBe([1, 2, 3]);
        caller.Payloads[0].Length.ShouldBe(120_000);
        await called.Ended.Task.WaitAsync(Patience);
        called.Write(4).ShouldBeFalse();
        caller.Write(4).ShouldBeFalse();
        called.Close();
        await caller.Ended.Task.WaitAsync(Patience);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Batched_frames_arrive_intact_and_in_order(bool closes)
    {
        var (here, there) = (await Start("on"), await Start("on"));
        var (caller, called) = (await here.Call(there.Address), await there.Next());
        byte[][] frames = [.. Enumerable.Range(1, 200)
            .Select(i => Enumerable.Repeat((byte)i, i % 70 == 0 ? 100_000 : i * 10).ToArray())];
        var busy = new WorkerPool("busy", threads: 1, Patience);

        busy.Execute(new ActionRunnable(() =>
        {
            for (var i = 0; i < 100; i++) busy.Execute(new ActionRunnable(() => { }));
            foreach (var frame in frames) caller.Write(frame);
            if (closes) caller.Close();
            busy.Shutdown();
        }));

        await Eventually.Holds("all have come", () => called.Payloads.Count == frames.Length);
        called.Payloads.Select(Convert.ToHexString).ShouldBe(frames.Select(Convert.ToHexString));
    }

    [Theory, InlineData("on"), InlineData("off")]
    public async Task Closing_sends_the_buffered_bytes_first(string fewThreads)
    {
        using var slow = new RawPeer();
        var here = await Start(fewThreads);
        var caller = await here.Call(slow.Port);
        using var peer = await slow.Accept();

        for (var i = 0; i < 80; i++) caller.Write(new byte[100_000]).ShouldBeTrue();
        caller.Close();
        caller.Write(1).ShouldBeFalse();

        (await RawPeer.CountToEnd(peer)).ShouldBe(80 * 100_004);
    }

    [Theory, InlineData("on"), InlineData("off")]
    public async Task Peer_that_reads_nothing_is_disconnected_with_a_warning(string fewThreads)
    {
        using var deaf = new RawPeer();
        var here = await Start(fewThreads, "stalled-after = 200ms");
        var caller = await here.Call(deaf.Port);
        using var peer = await deaf.Accept();

        for (var i = 0; i < 80; i++) caller.Write(new byte[100_000]);

        await caller.Ended.Task.WaitAsync(Patience);
        caller.Write(1).ShouldBeFalse();
        await _said.Has($"127.0.0.1:{deaf.Port}",
            "it has taken nothing for akka.remote.dot-netty.tcp.stalled-after = 200ms.");
    }

    [Theory, InlineData("on"), InlineData("off")]
    public async Task Peer_that_is_killed_while_bytes_are_buffered_is_detected(string fewThreads)
    {
        using var killed = new RawPeer();
        var here = await Start(fewThreads);
        var caller = await here.Call(killed.Port);
        var peer = await killed.Accept();
        for (var i = 0; i < 80; i++) caller.Write(new byte[100_000]).ShouldBeTrue();

        // As the system does for a killed process with bytes that it has not read.
        peer.Close(timeout: 0);

        await caller.Ended.Task.WaitAsync(Patience);
        caller.Write(1).ShouldBeFalse();
    }

    /// <summary>Its machine was switched off, and is back without the connection.</summary>
    [Theory, InlineData("on"), InlineData("off")]
    public async Task Peer_that_has_vanished_is_detected_with_the_next_message(string fewThreads)
    {
        using var gone = new RawPeer();
        var here = await Start(fewThreads);
        var caller = await here.Call(gone.Port);
        var peer = await gone.Accept();
        if (!RawPeer.TryVanish(peer)) return;

        caller.Write(1).ShouldBeTrue();

        await caller.Ended.Task.WaitAsync(Patience);
    }

    [Theory, InlineData("on"), InlineData("off")]
    public async Task Peer_with_another_protocol_is_disconnected_without_affecting_others(string fewThreads)
    {
        var here = await Start(fewThreads);
        using var browser = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await browser.ConnectAsync(IPAddress.Loopback, here.Port);
        await browser.SendAsync(Encoding.ASCII.GetBytes("GET / HTTP/1.1\r\n\r\n"));

        await (await here.Next()).Ended.Task.WaitAsync(Patience);

        await _said.Has("The connection with 127.0.0.1:", "it announces a frame of 542393671 bytes",
            "maximum-frame-size is 125KiB here");
        var other = await (await Start(fewThreads)).Call(here.Address);
        other.Write(1).ShouldBeTrue();
        var heard = await here.Next(1);
        await Eventually.Holds("the other one is heard", () => heard.Payloads.Count == 1);
    }

    [Theory, InlineData("on"), InlineData("off")]
    public async Task Failed_connect_throws_what_Akka_Remote_expects(string fewThreads)
    {
        var here = await Start(fewThreads, "connection-timeout = 200ms");
        var refused = await Should.ThrowAsync<InvalidAssociationException>(() => here.Call(FreePort.Next()));
        refused.Message.ShouldStartWith("Connection refused tcp://x@127.0.0.1:");
        refused.InnerException.ShouldBeNull("Akka.Remote would log its stack.");

        var unknown = await Should.ThrowAsync<InvalidAssociationException>(
            () => here.Call(new Address("tcp", "x", "no.such.invalid", 1)));
        unknown.Message.ShouldStartWith("Failed to associate with tcp://x@no.such.invalid:1: ");

        // Its backlog soon fills, and the operating system then drops new connections.
        using var busy = new RawPeer(backlog: 0);
        var late = await Should.ThrowAsync<InvalidAssociationException>(async () =>
        {
            while (true) await here.Call(busy.Port);
        });
        late.Message.ShouldEndWith("within akka.remote.dot-netty.tcp.connection-timeout = 200ms.");
    }

    [Theory, InlineData("on"), InlineData("off")]
    public async Task After_a_shutdown_nothing_is_received_and_no_thread_is_left(string fewThreads)
    {
        var (here, there) = (await Start(fewThreads), await Start(fewThreads));
        var caller = await here.Call(there.Address);
        var called = await there.Next();
        var reader = new TaskCompletionSource<Thread>();
        called.OnPayload = () => reader.TrySetResult(Thread.CurrentThread);
        caller.Write(1);
        var thread = await reader.Task.WaitAsync(Patience);
        thread.IsThreadPoolThread.ShouldBe(fewThreads == "off" || !OperatingSystem.IsLinux());

        await there.Stop();

        await caller.Ended.Task.WaitAsync(Patience);
        called.Ended.Task.IsCompleted.ShouldBeTrue();
        (await Should.ThrowAsync<InvalidAssociationException>(() => here.Call(there.Address)))
            .Message.ShouldStartWith("Connection refused");
        if (fewThreads == "on" && OperatingSystem.IsLinux())
            await Eventually.Holds("the thread has ended", () => !thread.IsAlive);
    }

    /// <summary>A writer also sends bytes that others left buffered, and no byte is sent twice.</summary>
    [Theory, InlineData("on"), InlineData("off"), Slow]
    public async Task Frames_written_while_the_buffer_drains_arrive_once_and_in_order(string fewThreads)
    {
        const int frames = 20_000, length = 3_000;
        using var slow = new RawPeer();
        var here = await Start(fewThreads, "send-buffer-size = 4096b");
        var caller = await here.Call(slow.Port);
        using var peer = await slow.Accept();

        var writing = Task.Run(() =>
        {
            var frame = new byte[length];
            for (var number = 0; number < frames; number++)
            {
                BitConverter.TryWriteBytes(frame, number);
                caller.Write(frame).ShouldBeTrue();
            }
        });

        var got = new byte[FrameReader.HeadBytes + length];
        using var stream = new NetworkStream(peer);
        for (var number = 0; number < frames; number++)
        {
            await stream.ReadExactlyAsync(got).AsTask().WaitAsync(Patience);
            (BitConverter.ToInt32(got), BitConverter.ToInt32(got, FrameReader.HeadBytes)).ShouldBe((length, number));
        }

        await writing;
    }

    [Theory, InlineData("on"), InlineData("off")]
    public async Task Listener_that_throws_loses_its_connection_and_nobody_else_does(string fewThreads)
    {
        var (here, there) = (await Start(fewThreads), await Start(fewThreads));
        there.OnPayload = () => throw new InvalidOperationException("it cannot take this");
        var caller = await here.Call(there.Address);

        caller.Write(1);

        await caller.Ended.Task.WaitAsync(Patience);
        await _said.Has("The connection with 127.0.0.1:", "it cannot take this");
        there.OnPayload = null;
        (await here.Call(there.Address)).Write(1);
        var heard = await there.Next(1);
        await Eventually.Holds("the other one is heard", () => heard.Payloads.Count == 1);
    }

    /// <summary>As a port scan or a load balancer's TCP probe does.</summary>
    [Theory, InlineData("on"), InlineData("off")]
    public async Task Peer_that_connects_and_closes_at_once_delays_no_other(string fewThreads)
    {
        var here = await Start(fewThreads);
        for (var i = 0; i < 50; i++)
        {
            using var passer = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await passer.ConnectAsync(IPAddress.Loopback, here.Port);
            passer.Close(timeout: 0);
        }

        (await (await Start(fewThreads)).Call(here.Address)).Write(7);

        await Eventually.Holds("who stays is heard",
            () => here.Incoming.Any(one => one.Payloads is [[7]]));
        _said.All.ShouldBeEmpty();
    }

    [Theory, InlineData("on"), InlineData("off")]
    public async Task Of_several_addresses_of_a_name_one_that_answers_is_taken(string fewThreads)
    {
        var there = await Start(fewThreads);
        var here = await Start(fewThreads, names: _ => Task.FromResult<IPAddress[]>(
            [IPAddress.Parse("169.254.0.1"), IPAddress.Parse("127.0.0.2"), IPAddress.Loopback]));

        var caller = await here.Call(new Address("tcp", "x", "two.places", there.Port));

        caller.Write(1);
        var heard = await there.Next();
        await Eventually.Holds("it is heard", () => heard.Payloads.Count == 1);
    }

    [Theory, InlineData("on"), InlineData("off")]
    public async Task Peer_that_reads_nothing_is_disconnected_even_after_the_ActorSystem_has_terminated(
        string fewThreads)
    {
        using var deaf = new RawPeer();
        var (system, _) = _systems.Start("akka { loglevel = OFF, stdout-loglevel = OFF }");
        var here = await TestTransport.Start(system, $"few-threads = {fewThreads}, max-waiting-bytes = 1MiB");
        _transports.Add(here);
        var (caller, other) = (await here.Call(deaf.Port), await here.Call(deaf.Port));
        await system.Terminate();

        while (caller.Write(new byte[100_000]))
        {
        }

        caller.Close();
        await caller.Ended.Task.WaitAsync(Patience);
        other.Close();
        await other.Ended.Task.WaitAsync(Patience);
    }

    async Task<TestTransport> Start(
        string fewThreads, string more = "", Func<string, Task<IPAddress[]>>? names = null)
    {
        var transport = await TestTransport.Start(_system, $"few-threads = {fewThreads}\n{more}", names);
        _transports.Add(transport);
        return transport;
    }
}
