using System.Buffers;
using System.Net.Security;
using Akka.Event;
using Akka.Remote.Transport;
using Google.Protobuf;
using AkkaTransport = Akka.Remote.Transport.Transport;

namespace AkkaRaft.Transport;

/// <summary>An authenticated TLS association. Each payload is prefixed with its length.</summary>
internal sealed class TlsHandle(
    AssociationHandle below, FrameStream frames, SslStream tls, AkkaTransport transport, ILoggingAdapter log)
    : AssociationHandle(below.LocalAddress.WithProtocol(transport.SchemeIdentifier),
        below.RemoteAddress.WithProtocol(transport.SchemeIdentifier)), IGuardedConnection, IHandleEventListener
{
    const int LengthBytes = FrameReader.HeadBytes;

    /// <summary>The most that one TLS record holds, so that one read leaves nothing behind.</summary>
    const int RecordBytes = 16 * 1024;

    readonly Lock _writing = new();
    readonly ShutdownNotice _shutdownNotice = new(transport.System);
    bool _broken;
    bool _hasReceived;
    volatile bool _hasWritten;
    ConnectionGuard? _guard;
    IHandleEventListener? _listener;

    bool IsFull => below is SocketHandle { IsFull: true };

    // A denied frame counts as sent, or Akka.Remote would retry it. So does the handshake: see SocketHandle.Write.
    public override bool Write(ByteString payload)
    {
        if (IsFull) return false;
        var isHandshake = !_hasWritten;
        _hasWritten = true;
        return _guard!.Outbound(payload) is not { } admitted || Send(admitted) || isHandshake;
    }

    public void Reply(ByteString frame)
    {
        if (!IsFull && frame.Length <= transport.MaximumPayloadBytes) Send(frame);
    }

    public void Close(string why) => frames.Abort(why);

    bool Send(ByteString payload)
    {
        _shutdownNotice.Observe(payload);
        var length = payload.Length + LengthBytes;
        var buffer = ArrayPool<byte>.Shared.Rent(length);
        try
        {
            FrameReader.WriteHead(buffer, payload.Length, bigEndian: true);
            payload.Span.CopyTo(buffer.AsSpan(LengthBytes));
            lock (_writing)
            {
                if (_broken) return false;
                tls.Write(buffer, 0, length);
            }

            return true;
        }
        catch (Exception closed) when (closed is IOException or ObjectDisposedException or InvalidOperationException)
        {
            // Part of the payload may have been sent, so the rest of the stream would be unreadable.
            lock (_writing) _broken = true;
            // Akka.Remote treats false as backpressure, and would retry forever.
            below.Disassociate("a TLS record could not be sent", log);
            return false;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    [Obsolete("Use the method that states reasons to make sure disassociation reasons are logged.")]
    public override void Disassociate()
    {
        _shutdownNotice.SendIfDue(this);
        below.Disassociate("the association over it was ended", log);
    }

    /// <summary>Delivers inbound payloads to the listener until the stream ends. Call it once, first.</summary>
    public async Task Pump(ConnectionGuard guard, MisnamedSystems? ofOutbound)
    {
        _guard = guard;
        var listener = await ReadHandlerSource.Task.ConfigureAwait(false);
        _listener = ofOutbound is null ? listener : new MisnamedSystems.Listener(ofOutbound, RemoteAddress, listener);
        var payloads = new FrameReader((int)transport.MaximumPayloadBytes, bigEndian: true);
        var record = new byte[RecordBytes];
        try
        {
            while (true)
            {
                await frames.WhenReadable().ConfigureAwait(false);
                var count = await tls.ReadAsync(record).ConfigureAwait(false);
                if (count == 0) break;
                payloads.Read(record.AsSpan(0, count), this);
            }
        }
        catch (Exception ended) when (ended is IOException or ObjectDisposedException or InvalidDataException)
        {
        }
        finally
        {
            guard.OnEnded();
            lock (_writing) _broken = true;
            below.Disassociate("its TLS stream has ended", log);
            _listener.Notify(frames.End ?? new Disassociated(DisassociateInfo.Unknown));
            await tls.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Called by <see cref="Pump"/> with each decrypted payload.</summary>
    public void Notify(IHandleEvent ev)
    {
        if (_guard!.Inbound(((InboundPayload)ev).Payload) is not { } admitted) return;
        if (!_hasReceived) (below as SocketHandle)?.OnHandshake(admitted);
        _hasReceived = true;
        _listener!.Notify(new InboundPayload(admitted));
    }
}
