using System.Net;
using System.Net.Sockets;

namespace AkkaRaft.Tests.Transport.Sockets;

/// <summary>A plain listener that knows nothing of Akka.</summary>
internal sealed class RawPeer : IDisposable
{
    readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public RawPeer(int backlog = 10)
    {
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen(backlog);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndPoint!).Port;

    public Task<Socket> Accept() => _listener.AcceptAsync();

    /// <summary>Counts the bytes received until the other side closes its end.</summary>
    public static async Task<long> CountToEnd(Socket socket)
    {
        var (buffer, all) = (new byte[64 * 1024], 0L);
        while (await socket.ReceiveAsync(buffer) is > 0 and var count) all += count;
        return all;
    }

    /// <summary>Closes a socket without notifying the other side. Needs Linux and root.</summary>
    public static bool TryVanish(Socket socket)
    {
        const int tcp = 6, repair = 19;
        if (!OperatingSystem.IsLinux()) return false;
        try
        {
            socket.SetRawSocketOption(tcp, repair, BitConverter.GetBytes(1));
            socket.Dispose();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    public void Dispose() => _listener.Dispose();
}
