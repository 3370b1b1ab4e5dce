using System.Net.Sockets;
using AkkaRaft.Sockets;

namespace AkkaRaft.Transport;

/// <summary>
/// Closes a connection to another node that is dead while a new one would work, as after a firewall or NAT has lost its
/// state. Akka.Remote then dials again with the next message.
/// </summary>
/// <remarks>
/// A close drops the queued messages, so silence alone is not enough. It takes three signs:
/// <list type="number">
/// <item>No byte has arrived for longer than the interval of Akka.Remote's heartbeats, which both ends send on every
/// connection. So neither an idle group nor a large message on a slow link counts.</item>
/// <item>The peer's process serves a new connection. A paused or unreachable process does not.</item>
/// <item>The old connection stays silent for a while after that.</item>
/// </list>
/// Both ends watch, because Akka.Remote keeps writing to an old connection when the peer opens a new one.
/// </remarks>
internal sealed class SilenceWatch(SocketTransport transport, SocketHandle handle, string host, int port)
{
    /// <summary>How late a heartbeat may be.</summary>
    static readonly TimeSpan Jitter = TimeSpan.FromMilliseconds(500);

    static readonly TimeSpan ShortestGrace = TimeSpan.FromSeconds(1);
    static readonly TimeSpan LongestGrace = TimeSpan.FromSeconds(5);

    static long s_replaced;

    /// <summary>How many connections all transports of this process have closed for their silence.</summary>
    public static long Replaced => Interlocked.Read(ref s_replaced);

    TimeSpan Overdue => transport.HeartbeatInterval + Jitter;

    /// <summary>An application that has raised <c>stalled-after</c> values its queued messages more.</summary>
    TimeSpan Grace => TimeSpan.FromTicks(
        Math.Clamp(transport.Settings.StalledAfter.Ticks / 20, ShortestGrace.Ticks, LongestGrace.Ticks));

    /// <summary>Watches a connection from Akka.Remote's handshake on. Before it, there are no heartbeats.</summary>
    public void Check()
    {
        if (handle.Closed.Task.IsCompleted) return;
        var heardAt = handle.ReceivedAt;
        var left = Overdue - transport.Since(heardAt);
        if (left > TimeSpan.Zero) transport.After(left, Check);
        else if (PeerAddresses.Of(transport.System).Contains(host, port)) _ = Probe(heardAt);
        else transport.After(Overdue, Check);
    }

    async Task Probe(long heardAt)
    {
        if (!await IsServed().ConfigureAwait(false))
        {
            transport.After(Overdue, Check);
            return;
        }

        // A late answer means that the network or a process was out until now. TCP has backed off meanwhile, and may
        // need as long again to resend.
        var silence = transport.Since(heardAt);
        transport.After(silence > Overdue + Grace ? silence : Grace, () =>
        {
            if (handle.IsSilentSince(heardAt)) Replace(heardAt);
            else Check();
        });
    }

    void Replace(long heardAt)
    {
        Interlocked.Increment(ref s_replaced);
        handle.Abort($"node {host}:{port} answers on a new connection, but has sent nothing on this one for "
            + $"{transport.Since(heardAt).TotalSeconds:0} s. A firewall or NAT between the nodes has probably "
            + "forgotten it. The node is dialed again.", kind: nameof(SilenceWatch));
    }

    // The operating system accepts a connection even for a paused process. But only a process that runs reads the end
    // of the stream, and closes its side. That holds for every release and transport, with TLS too.
    async Task<bool> IsServed()
    {
        using var timeout = new CancellationTokenSource(transport.Settings.ConnectTimeout, transport.Time);
        try
        {
            foreach (var endpoint in await transport.Resolve(host, port).ConfigureAwait(false))
            {
                using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                try
                {
                    await socket.ConnectAsync(SocketAddresses.ConnectTarget(endpoint), timeout.Token)
                        .ConfigureAwait(false);
                    socket.Shutdown(SocketShutdown.Send);
                    return await socket.ReceiveAsync(new byte[1], timeout.Token).ConfigureAwait(false) == 0;
                }
                catch (SocketException)
                {
                    // Try the next address.
                }
            }
        }
        catch (Exception failed) when (failed is SocketException or OperationCanceledException)
        {
            // No evidence, so the connection stays.
        }

        return false;
    }
}
