using System.Net;
using System.Net.Sockets;

namespace AkkaRaft.TestSupport;

/// <summary>Forwards TCP connections to a loopback port. While it is paused it reads nothing, like a paused peer.
/// </summary>
internal sealed class PausableLink : IDisposable
{
    readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    readonly CancellationTokenSource _disposed = new();
    volatile TaskCompletionSource? _pause;

    public PausableLink(int target)
    {
        _listener.Start();
        _ = Accept(target, _disposed.Token);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Pause() => _pause = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Resume() => _pause?.TrySetResult();

    public void Dispose()
    {
        _disposed.Cancel();
        _listener.Dispose();
        Resume();
    }

    async Task Accept(int target, CancellationToken disposed)
    {
        while (true) _ = Forward(await _listener.AcceptTcpClientAsync(disposed), target, disposed);
    }

    async Task Forward(TcpClient caller, int target, CancellationToken disposed)
    {
        using var called = new TcpClient(AddressFamily.InterNetwork);
        using (caller)
        {
            await called.ConnectAsync(IPAddress.Loopback, target, disposed);
            caller.NoDelay = called.NoDelay = true;
            await Task.WhenAny(Copy(caller, called, disposed), Copy(called, caller, disposed));
        }
    }

    async Task Copy(TcpClient from, TcpClient to, CancellationToken disposed)
    {
        var buffer = new byte[64 * 1024];
        while (await from.GetStream().ReadAsync(buffer, disposed) is > 0 and var count)
        {
            if (_pause is { } pause) await pause.Task;
            await to.GetStream().WriteAsync(buffer.AsMemory(0, count), disposed);
        }
    }
}
