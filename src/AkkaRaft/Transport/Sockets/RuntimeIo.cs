using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Akka.Remote.Transport;

namespace AkkaRaft.Transport;

/// <summary>Portable socket I/O, on .NET's thread pool.</summary>
internal sealed class RuntimeIo : ISocketIo
{
    const int BufferBytes = 64 * 1024;

    public Task Connect(Socket socket, IPEndPoint to, TimeSpan timeout, CancellationToken cancellation) =>
        socket.ConnectAsync(to, CancellationToken.None).AsTask().WaitAsync(timeout, cancellation);

    public void Open(SocketHandle handle)
    {
    }

    public void Read(SocketHandle handle) => _ = Receive(handle);

    public void Send(SocketHandle handle) => _ = SendUnsent(handle);

    public void Close(SocketHandle handle)
    {
    }

    public void Dispose()
    {
    }

    static async Task Receive(SocketHandle handle)
    {
        try
        {
            while (true)
            {
                // A zero-byte read waits for data without holding a buffer.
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

    static async Task SendUnsent(SocketHandle handle)
    {
        try
        {
            for (var next = handle.NextUnsent(); next.Length > 0;)
                next = handle.Sent(await handle.Socket.SendAsync(next, SocketFlags.None).ConfigureAwait(false));
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            // The reader detects the closed connection.
        }
    }
}
