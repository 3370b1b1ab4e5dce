using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Akka.Remote.Transport;

namespace AkkaRaft.Transport;

/// <summary>The sockets of any system, read by the threads of .NET.</summary>
internal sealed class RuntimeIo : ISocketIo
{
    const int BufferBytes = 64 * 1024;

    /// <inheritdoc />
    public Task Connect(Socket socket, IPEndPoint to, TimeSpan timeout) => socket.ConnectAsync(to).WaitAsync(timeout);

    /// <inheritdoc />
    public void Open(SocketHandle handle)
    {
    }

    /// <inheritdoc />
    public void Read(SocketHandle handle) => _ = Receive(handle);

    /// <inheritdoc />
    public void Send(SocketHandle handle) => _ = SendWaiting(handle);

    /// <inheritdoc />
    public void Close(SocketHandle handle)
    {
    }

    /// <inheritdoc />
    public void Dispose()
    {
    }

    static async Task Receive(SocketHandle handle)
    {
        try
        {
            while (true)
            {
                // Without bytes it says that some have come, and holds no buffer meanwhile.
                await handle.Socket.ReceiveAsync(Memory<byte>.Empty, SocketFlags.None).ConfigureAwait(false);
                var buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
                handle.Receive(buffer, untilEmpty: true);
                ArrayPool<byte>.Shared.Return(buffer);
            }
        }
        catch (ObjectDisposedException)
        {
        }
        catch (SocketException)
        {
            handle.End(DisassociateInfo.Shutdown);
        }
    }

    static async Task SendWaiting(SocketHandle handle)
    {
        try
        {
            for (var next = handle.NextWaiting(); next.Length > 0;)
                next = handle.Sent(await handle.Socket.SendAsync(next, SocketFlags.None).ConfigureAwait(false));
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            // Who reads finds out.
        }
    }
}
