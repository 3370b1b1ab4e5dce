using System.Net;
using System.Net.Sockets;

namespace AkkaRaft.TestSupport;

/// <summary>
/// Forwards TCP connections to a loopback port. It can pause like a process, be slow, or forget its connections like a
/// firewall. To put it before a node, make its port the node's <c>public-port</c>.
/// </summary>
internal sealed class PausableLink : IDisposable
{
    const int SlicesPerSecond = 20;

    readonly TcpListener _listener;
    readonly CancellationTokenSource _disposed = new();
    volatile TaskCompletionSource? _pause;
    int _connections;
    volatile int _forgotten;
    long _forwarded;

    /// <param name="target">The port that it forwards to.</param>
    /// <param name="port">The port that it listens on; 0 for a free one.</param>
    public PausableLink(int target, int port = 0)
    {
        _listener = new TcpListener(IPAddress.Loopback, port);
        _listener.Start();
        _ = Accept(target, _disposed.Token);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>How many connections it has accepted.</summary>
    public int Connections => Volatile.Read(ref _connections);

    /// <summary>How many bytes it has passed on, in both directions.</summary>
    public long Forwarded => Interlocked.Read(ref _forwarded);

    /// <summary>Limits each direction of each connection.</summary>
    public int? BytesPerSecond { get; init; }

    /// <summary>Passes nothing on, and soon reads nothing.</summary>
    public void Pause() => _pause = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Resume() => _pause?.TrySetResult();

    /// <summary>The present connections stay open, but carry nothing more, not even a close. New ones work.</summary>
    public void Forget() => _forgotten = Connections;

    public void Dispose()
    {
        _disposed.Cancel();
        _listener.Dispose();
        Resume();
    }

    async Task Accept(int target, CancellationToken disposed)
    {
        while (true)
        {
            var caller = await _listener.AcceptTcpClientAsync(disposed);
            _ = Forward(caller, Interlocked.Increment(ref _connections), target, disposed);
        }
    }

    async Task Forward(TcpClient caller, int number, int target, CancellationToken disposed)
    {
        using var called = new TcpClient(AddressFamily.InterNetwork);
        using (caller)
        {
            if (_pause is { } pause) await pause.Task;
            await called.ConnectAsync(IPAddress.Loopback, target, disposed);
            caller.NoDelay = called.NoDelay = true;
            Task[] copies =
            [
                Copy(caller.Client, called.Client, number, disposed),
                Copy(called.Client, caller.Client, number, disposed),
            ];
            if ((await Task.WhenAny(copies)).IsCompletedSuccessfully) await Task.WhenAll(copies);
            else if (number <= _forgotten) await Task.Delay(Timeout.Infinite, disposed);
        }
    }

    async Task Copy(Socket from, Socket to, int number, CancellationToken disposed)
    {
        var buffer = new byte[BytesPerSecond / SlicesPerSecond ?? 64 * 1024];
        while (true)
        {
            var count = await from.ReceiveAsync(buffer, disposed);
            if (_pause is { } pause) await pause.Task;
            if (BytesPerSecond is { } rate) await Task.Delay(TimeSpan.FromSeconds((double)count / rate), disposed);
            if (number <= _forgotten) await Task.Delay(Timeout.Infinite, disposed);
            if (count == 0) break;
            for (var sent = 0; sent < count;) sent += await to.SendAsync(buffer.AsMemory(sent..count), disposed);
            Interlocked.Add(ref _forwarded, count);
        }

        to.Shutdown(SocketShutdown.Send);
    }
}
