using System.Net;
using System.Net.Sockets;

namespace AkkaRaft.Transport;

/// <summary>Notifies connections when their sockets are readable or writable.</summary>
internal interface ISocketIo : IDisposable
{
    /// <exception cref="SocketException">The connection failed.</exception>
    /// <exception cref="TimeoutException">The connection was not established in time.</exception>
    Task Connect(Socket socket, IPEndPoint to, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>Registers a new connection.</summary>
    void Open(SocketHandle handle);

    /// <summary>Starts reading from the connection.</summary>
    void Read(SocketHandle handle);

    /// <summary>Starts sending the bytes that the socket did not accept at once.</summary>
    void Send(SocketHandle handle);

    /// <summary>Unregisters a connection, before its socket is closed.</summary>
    void Close(SocketHandle handle);
}
