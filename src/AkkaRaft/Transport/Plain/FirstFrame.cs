using Akka.Event;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace AkkaRaft.Transport;

/// <summary>Holds what an inbound connection receives, until its first frame has shown who must read it.</summary>
internal sealed class FirstFrame(AssociationHandle below, ILoggingAdapter log) : IHandleEventListener
{
    /// <summary>A peer waits for an answer to its first frame. This limits the memory of one that does not.</summary>
    const int MaxHeld = 16;

    /// <summary>The type of a TLS record with a handshake. It is no valid tag of Akka.Remote's protobuf.</summary>
    const byte TlsHandshakeRecord = 0x16;

    /// <summary>
    /// The answer to a peer that uses TLS where this side has none, or the reverse. It is Akka.Remote's DISASSOCIATE
    /// with an unknown field, so a system without the adapter sees an ordinary close.
    /// </summary>
    public static readonly ByteString Mismatch = ByteString.CopyFrom(0x12, 0x02, 0x08, 0x02, 0x78, 0x01);

    readonly Lock _gate = new();
    readonly List<IHandleEvent> _held = [];
    readonly TaskCompletionSource<bool?> _isTls = new(TaskCreationOptions.RunContinuationsAsynchronously);
    volatile IHandleEventListener? _reader;

    /// <summary>Whether the peer begins with TLS; null if it closes the connection and has sent nothing.</summary>
    public Task<bool?> IsTls => _isTls.Task;

    public void Notify(IHandleEvent ev)
    {
        if (_reader is null && TryHold(ev)) return;
        _reader!.Notify(ev);
    }

    /// <summary>Gives the reader all that has arrived, and all that follows.</summary>
    public void PassTo(IHandleEventListener reader)
    {
        lock (_gate)
        {
            _held.ForEach(reader.Notify);
            _held.Clear();
            _reader = reader;
        }
    }

    bool TryHold(IHandleEvent ev)
    {
        lock (_gate)
        {
            if (_reader is not null) return false;
            _isTls.TrySetResult(ev is InboundPayload first ? first.Payload.Span is [TlsHandshakeRecord, ..] : null);
            if (_held.Count < MaxHeld || ev is not InboundPayload)
            {
                _held.Add(ev);
                return true;
            }
        }

        below.Disassociate("it sends frames before its handshake is answered", log);
        return true;
    }
}
