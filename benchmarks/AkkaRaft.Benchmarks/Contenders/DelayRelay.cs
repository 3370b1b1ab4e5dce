using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Benchmarks.Contenders;

/// <summary>
/// Adds network delay on loopback, without privileges. It listens on each node's public port, and forwards to the one
/// that the node binds. Each direction delays its bytes by <paramref name="oneWay"/>, and keeps reading meanwhile.
/// </summary>
internal sealed class DelayRelay(TimeSpan oneWay) : IDisposable
{
    // Beyond this many, the sender gets backpressure, as from TCP's window.
    const int ChunksInFlight = 256;
    const int ChunkBytes = 64 * 1024;

    readonly ConcurrentBag<TcpListener> _listeners = [];

    /// <returns>The port that the node must bind.</returns>
    public int Add(int publicPort)
    {
        var (listener, bound) = (new TcpListener(IPAddress.Loopback, publicPort), FreePorts.InARow(1));
        _listeners.Add(listener);
        listener.Start();
        _ = Accept(listener, bound);
        return bound;
    }

    /// <summary>A connection ends with the process at either end.</summary>
    public void Dispose()
    {
        foreach (var listener in _listeners) listener.Dispose();
    }

    // Blocking calls on threads of their own, since .NET's timers are coarser than the delay.
    static Task OnThread(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    [DllImport("libc", EntryPoint = "usleep")]
    static extern int Sleep(uint microseconds);

    async Task Accept(TcpListener listener, int bound)
    {
        while (true) _ = Forward(await listener.AcceptSocketAsync(), bound);
    }

    async Task Forward(Socket caller, int bound)
    {
        using var called = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using (caller)
        {
            called.Connect(IPAddress.Loopback, bound);
            caller.NoDelay = called.NoDelay = true;
            await Task.WhenAny(Copy(caller, called), Copy(called, caller));
        }
    }

    async Task Copy(Socket from, Socket to)
    {
        using var chunks = new BlockingCollection<(long Arrived, byte[] Bytes)>(ChunksInFlight);
        _ = OnThread(() =>
        {
            try
            {
                var buffer = new byte[ChunkBytes];
                while (from.Receive(buffer) is > 0 and var count)
                    chunks.Add((Stopwatch.GetTimestamp(), buffer[..count]));
            }
            finally
            {
                chunks.CompleteAdding();
            }
        });
        await OnThread(() =>
        {
            try
            {
                foreach (var (arrived, bytes) in chunks.GetConsumingEnumerable())
                {
                    while ((oneWay - Stopwatch.GetElapsedTime(arrived)).TotalMicroseconds is >= 1 and var left)
                        _ = Sleep((uint)left);
                    to.Send(bytes);
                }
            }
            finally
            {
                // Releases a receiver that is blocked on the full queue.
                chunks.CompleteAdding();
            }
        });
    }
}

internal static class DelayRelayExtensions
{
    /// <summary>Call it once for each port. Without a relay a node binds its public port.</summary>
    public static int PortToBind(this DelayRelay? relay, int publicPort) => relay?.Add(publicPort) ?? publicPort;
}
