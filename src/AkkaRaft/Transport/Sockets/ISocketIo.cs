using System.Net;
using System.Net.Sockets;

namespace AkkaRaft.Transport;

/// <summary>Tells connections when bytes have come, or can go.</summary>
internal interface ISocketIo : IDisposable
{
    /// <exception cref="SocketException">Nobody answers there.</exception>
    /// <exception cref="TimeoutException">Nobody has answered in time.</exception>
    Task Connect(Socket socket, IPEndPoint to, TimeSpan timeout);

    /// <summary>The first call for a connection.</summary>
    void Open(SocketHandle handle);

    /// <summary>From now on it takes what comes.</summary>
    void Read(SocketHandle handle);

    /// <summary>Something waits, because the socket did not take it.</summary>
    void Send(SocketHandle handle);

    /// <summary>The last call, before its socket is closed.</summary>
    void Close(SocketHandle handle);
}
