using System.Net;
using System.Net.Sockets;

namespace AkkaRaft.Samples.ClusterLauncher.Processes;

/// <summary>Hands out free TCP ports of 127.0.0.1 in turn, so that a stopped node keeps its own.</summary>
/// <remarks>
/// A port stays free until its node listens, so another process could find the same one. Therefore each block of ports
/// belongs to the process that holds the UDP port of the block's first number, which disturbs no TCP listener.
/// </remarks>
internal sealed class PortRange(int lowest, int length) : IDisposable
{
    const int Block = 100;

    readonly Lock _gate = new();
    readonly Dictionary<int, Socket> _claims = [];

    // Different for each process, so that few of them meet the closing connections of an earlier one.
    int _next = (int)(unchecked((uint)Environment.ProcessId * 2_654_435_761) % length);

    /// <returns>The first of the ports; null if the range has no such row.</returns>
    public int? InARow(int count)
    {
        lock (_gate)
        {
            for (var tried = 0; tried < length; tried += count)
            {
                var first = _next + count > length ? 0 : _next;
                _next = first + count;
                if (Enumerable.Range(lowest + first, count).All(port => Owns(port) && IsFree(port)))
                    return lowest + first;
            }

            return null;
        }
    }

    /// <remarks>It does not listen, because a child process that is just starting would keep the listener.</remarks>
    public static bool IsFree(int port)
    {
        using var probe = Bind(SocketType.Stream, ProtocolType.Tcp, port);
        return probe is not null;
    }

    public void Dispose()
    {
        foreach (var claim in _claims.Values) claim.Dispose();
    }

    bool Owns(int port)
    {
        var first = port - (port % Block);
        return _claims.ContainsKey(first)
            || (Bind(SocketType.Dgram, ProtocolType.Udp, first) is { } claim && _claims.TryAdd(first, claim));
    }

    static Socket? Bind(SocketType type, ProtocolType protocol, int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, type, protocol);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }
}
