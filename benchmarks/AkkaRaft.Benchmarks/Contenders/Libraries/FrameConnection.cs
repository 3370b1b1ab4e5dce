using System.Buffers;
using System.Buffers.Binary;
using System.Net.Sockets;

namespace AkkaRaft.Benchmarks.Contenders.Libraries;

internal enum ValueRequest : byte
{
    /// <summary>Four bytes of key, then the value.</summary>
    Write,

    Read,

    Status,
}

internal enum ValueAnswer : byte
{
    Done,

    /// <summary>The outcome may also be unknown: the node is not the leader, or has just been deposed.</summary>
    NotDone,
}

internal enum NodeStanding : byte
{
    Lost,

    Follows,

    Leads,
}

/// <summary><paramref name="body"/> is valid only during the call.</summary>
internal delegate void FrameHandler(int id, byte kind, ReadOnlySpan<byte> body);

/// <summary>A connection of frames: length, id, kind and body. Frames that are waiting are sent as one batch.</summary>
internal sealed class FrameConnection : IDisposable
{
    const int Header = 2 * sizeof(int) + 1;

    readonly Socket _socket;
    readonly Lock _gate = new();
    ArrayBufferWriter<byte> _batched = new(64 * 1024);
    ArrayBufferWriter<byte> _leaving = new(64 * 1024);
    bool _sending;

    public FrameConnection(Socket socket)
    {
        socket.NoDelay = true;
        _socket = socket;
    }

    /// <summary><see cref="Receive"/> notices a broken connection.</summary>
    public void Send(int id, byte kind, ReadOnlySpan<byte> body, int? key = null)
    {
        var length = body.Length + (key is null ? 0 : sizeof(int));
        lock (_gate)
        {
            var header = _batched.GetSpan(Header + sizeof(int));
            BinaryPrimitives.WriteInt32LittleEndian(header, length);
            BinaryPrimitives.WriteInt32LittleEndian(header[sizeof(int)..], id);
            header[2 * sizeof(int)] = kind;
            if (key is { } number) BinaryPrimitives.WriteInt32LittleEndian(header[Header..], number);
            _batched.Advance(Header + length - body.Length);
            _batched.Write(body);
            if (_sending) return;
            _sending = true;
        }

        // Send on the thread pool, so that the frames of callers that resume together are batched.
        ThreadPool.UnsafeQueueUserWorkItem(static connection => _ = connection.SendBatch(), this, preferLocal: false);
    }

    public async Task Receive(FrameHandler handler)
    {
        var buffer = new byte[64 * 1024];
        var filled = 0;
        try
        {
            while (await _socket.ReceiveAsync(buffer.AsMemory(filled)).ConfigureAwait(false) is var count and > 0)
            {
                filled += count;
                var used = HandOn(buffer.AsSpan(0, filled), handler);
                buffer.AsSpan(used, filled - used).CopyTo(buffer);
                filled -= used;
                if (filled == buffer.Length) Array.Resize(ref buffer, 2 * buffer.Length);
            }
        }
        catch (Exception problem) when (problem is SocketException or ObjectDisposedException)
        {
        }
    }

    public void Dispose() => _socket.Dispose();

    static int HandOn(ReadOnlySpan<byte> bytes, FrameHandler handler)
    {
        var used = 0;
        while (bytes.Length - used >= Header)
        {
            var frame = bytes[used..];
            var length = BinaryPrimitives.ReadInt32LittleEndian(frame);
            if (frame.Length < Header + length) break;
            handler(BinaryPrimitives.ReadInt32LittleEndian(frame[sizeof(int)..]), frame[2 * sizeof(int)],
                frame.Slice(Header, length));
            used += Header + length;
        }

        return used;
    }

    async Task SendBatch()
    {
        try
        {
            while (true)
            {
                lock (_gate)
                {
                    if (_batched.WrittenCount == 0)
                    {
                        _sending = false;
                        return;
                    }

                    (_batched, _leaving) = (_leaving, _batched);
                }

                for (var rest = _leaving.WrittenMemory; !rest.IsEmpty; rest =
                    rest[await _socket.SendAsync(rest).ConfigureAwait(false)..])
                {
                }

                _leaving.ResetWrittenCount();
            }
        }
        catch (Exception problem) when (problem is SocketException or ObjectDisposedException)
        {
            _socket.Dispose();
        }
    }
}
