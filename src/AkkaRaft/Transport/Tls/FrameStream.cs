using System.Threading.Channels;
using Akka.Event;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace AkkaRaft.Transport;

/// <summary>Presents the frames of an Akka.Remote association as the stream that TLS runs over.</summary>
internal sealed class FrameStream(AssociationHandle below, ILoggingAdapter log) : Stream, IHandleEventListener
{
    /// <summary>Fits any peer's frame limit, which Akka.Remote requires to be at least 32,000 bytes.</summary>
    const int LargestFrame = 30_000;

    /// <summary>Limits the memory that an unauthenticated peer can use.</summary>
    const int LargestHandshake = 256 * 1024;

    // The thread that has read a frame also decrypts it and hands it to Akka.Remote, which saves a wakeup.
    readonly Channel<ByteString> _received = Channel.CreateUnbounded<ByteString>(new UnboundedChannelOptions
        { SingleReader = true, AllowSynchronousContinuations = true });

    readonly RecordCutter _records = new();

    ReadOnlyMemory<byte> _rest;
    long _receivedInHandshake;
    volatile bool _authenticated;
    volatile IOException? _aborted;

    /// <summary>The event that ended the association; null if it is open, or this side ended it.</summary>
    public Disassociated? End { get; private set; }

    /// <summary>Why the association ended, for error messages.</summary>
    public string? Why { get; private set; }

    /// <summary>Whether the peer has answered that it has no TLS.</summary>
    public bool IsPeerPlain { get; private set; }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Lifts the limit on received bytes.</summary>
    public void Trust() => _authenticated = true;

    /// <summary>Closes the association; a pending read throws with the reason.</summary>
    public void Abort(string why)
    {
        Why ??= why;
        _aborted = new IOException(why);
        _received.Writer.TryComplete();
        below.Disassociate(why, log);
    }

    public void Notify(IHandleEvent ev)
    {
        switch (ev)
        {
            case InboundPayload { Payload: var payload } when !_authenticated && payload == FirstFrame.Mismatch:
                IsPeerPlain = true;
                Abort("it has no TLS");
                break;
            case InboundPayload { Payload: var payload }:
                if (!_authenticated && Interlocked.Add(ref _receivedInHandshake, payload.Length) > LargestHandshake)
                    Abort($"more than {LargestHandshake} bytes came before the handshake was done");
                else _received.Writer.TryWrite(payload);
                break;
            case Disassociated end:
                End = end;
                Why ??= "it closed the connection";
                _received.Writer.TryComplete();
                break;
            default:
                // An error of the underlying transport, which also ends the stream.
                _received.Writer.TryComplete();
                break;
        }
    }

    /// <summary>Completes when a read would return at once, with bytes or with the end.</summary>
    /// <remarks>
    /// It is much cheaper to wait here than inside <see cref="System.Net.Security.SslStream"/>. That is safe because no
    /// read passes the end of a record: TLS never holds back a second one, for which nobody would ask.
    /// </remarks>
    public ValueTask<bool> WhenReadable() =>
        _rest.IsEmpty ? _received.Reader.WaitToReadAsync() : ValueTask.FromResult(true);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        HasBytes() ? ValueTask.FromResult(Take(buffer.Span)) : ReadLater(buffer, cancellationToken);

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException("Nothing here may block a thread until a peer sends.");

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            var count = Math.Min(buffer.Length, LargestFrame);
            // An encrypted record cannot be retried, so TlsHandle applies backpressure before it encrypts.
            var isTaken = below is SocketHandle socket
                ? socket.Write(buffer[..count], evenIfFull: true)
                : below.Write(ByteString.CopyFrom(buffer[..count]));
            if (!isTaken) throw new IOException("the connection is closed");
            buffer = buffer[count..];
        }
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken)
    {
        Write(buffer.AsSpan(offset, count));
        return Task.CompletedTask;
    }

    public override void Flush()
    {
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    async ValueTask<int> ReadLater(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        while (!HasBytes())
        {
            var isOpen = await _received.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false);
            // The thread that reads the sockets must not run a handshake, which reads files and signs. And the one
            // that reports the end may hold the socket's lock, for which a writer waits while it holds that of TLS.
            if (!isOpen || !_authenticated)
                await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            if (!isOpen) return _aborted is { } aborted ? throw aborted : 0;
        }

        return Take(buffer.Span);
    }

    bool HasBytes()
    {
        while (_rest.IsEmpty && _received.Reader.TryRead(out var next)) _rest = next.Memory;
        return !_rest.IsEmpty;
    }

    int Take(Span<byte> buffer)
    {
        var count = _records.Take(_rest.Span[..Math.Min(buffer.Length, _rest.Length)]);
        _rest.Span[..count].CopyTo(buffer);
        _rest = _rest[count..];
        return count;
    }
}
